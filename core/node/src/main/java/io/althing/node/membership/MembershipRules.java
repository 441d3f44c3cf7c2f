package io.althing.node.membership;

import io.althing.node.Outcome.Reason;
import io.althing.raft.membership.Configuration;
import io.althing.raft.membership.MemberId;
import io.althing.store.cluster.MemberRecord;
import io.althing.store.cluster.MemberRecord.VotingStatus;
import io.althing.store.cluster.MembershipState;
import io.althing.store.command.MembershipChange;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Checks whether a membership change would leave the cluster without a majority: the same rules as
/// etcd's, based on what this member knows. Pure.
final class MembershipRules {
    private final MembershipState membershipState;
    private final Configuration configuration;
    private final @Nullable Duration connectedMin;
    private final ToLongFunction<MemberId> connectedNanos;

    /// Creates the rules for one state of the cluster.
    ///
    /// @param connectedMin see [MemberOptions]
    /// @param connectedNanos returns how long a member has been connected, or a negative number if
    ///     it is not connected
    MembershipRules(
            MembershipState membershipState,
            Configuration configuration,
            @Nullable Duration connectedMin,
            ToLongFunction<MemberId> connectedNanos) {
        this.membershipState = membershipState;
        this.configuration = configuration;
        this.connectedMin = connectedMin;
        this.connectedNanos = connectedNanos;
    }

    /// Returns the reason for a refusal, or null if the change is allowed.
    @Nullable
    Reason refusal(MembershipChange command) {
        return switch (command) {
            case MembershipChange.Add add -> connectedMin == null ? null : refusalOfAddition(add, connectedMin);
            case MembershipChange.Remove(var id) -> refusalOfRemoval(id);
            case MembershipChange.Promote(var id) -> refusalOfPromotion(id);
            case MembershipChange.Replace(var id, var _, var peerUrls) -> refusalOfReplacement(id, peerUrls);
            case MembershipChange.Publish _, MembershipChange.Update _, MembershipChange.CancelPromotion _ -> null;
        };
    }

    private List<MemberRecord> voters() {
        return membershipState.members().values().stream()
                .filter(member -> member.votingStatus() == VotingStatus.VOTER)
                .filter(member -> membershipState.member(member.id()) != null)
                .toList();
    }

    private static int majority(int voters) {
        return voters / 2 + 1;
    }

    /// Checks that the connected voters would still be a majority with one more voter. The new
    /// member is assumed to be down, and this check applies even if it is added as a learner.
    private @Nullable Reason refusalOfAddition(MembershipChange.Add add, Duration connectedMin) {
        List<MemberRecord> present = voters();
        if (present.size() == 1) {
            // Always allow the second member. A majority of two includes the new member, so the check below could
            // never pass.
            return null;
        }
        int majority = majority(present.size() + 1);
        if (!add.isLearner() && hasStarted(present) < majority) {
            return Reason.NOT_ENOUGH_STARTED;
        }
        return connected(present, connectedMin) < majority ? Reason.UNHEALTHY : null;
    }

    private @Nullable Reason refusalOfRemoval(long id) {
        MemberRecord member = membershipState.member(id);
        if (member == null || !configuration.isVoter(new MemberId(id))) {
            return null;
        }
        List<MemberRecord> present = voters();
        List<MemberRecord> rest =
                present.stream().filter(each -> each.id() != id).toList();
        // Even with the checks switched off, one started voter must remain. Otherwise the cluster could not even
        // add a member.
        int majority = connectedMin == null ? 1 : majority(rest.size());
        if (hasStarted(rest) < majority) {
            return Reason.NOT_ENOUGH_STARTED;
        }
        if (connectedMin == null) {
            return null;
        }
        // Removing a member that is down does not reduce the number of connected members.
        long connected = isConnected(member, Duration.ZERO)
                ? connected(present, connectedMin) - 1
                : connected(rest, Duration.ZERO);
        return connected < majority ? Reason.UNHEALTHY : null;
    }

    /// Refuses to replace a voter unless a majority of the voters is connected, which is needed to
    /// add the replacement. A member that waits for its promotion is not needed for that.
    ///
    /// The old member does not count if it has to stop before its replacement can use its address.
    private @Nullable Reason refusalOfReplacement(long id, List<String> peerUrls) {
        List<MemberRecord> present = voters().stream()
                .filter(each -> configuration.isVoter(new MemberId(each.id())))
                .toList();
        boolean isVoter = present.stream().anyMatch(each -> each.id() == id);
        List<MemberRecord> staying = present.stream()
                .filter(each -> each.id() != id || Collections.disjoint(each.peerUrls(), peerUrls))
                .toList();
        boolean isHealthy = connected(staying, Duration.ZERO) >= majority(present.size());
        return isVoter && !isHealthy ? Reason.UNHEALTHY : null;
    }

    private @Nullable Reason refusalOfPromotion(long id) {
        MemberRecord member = membershipState.member(id);
        if (member == null) {
            return null;
        }
        if (configuration.isVoter(new MemberId(id))) {
            return Reason.NOT_A_LEARNER;
        }
        if (connectedMin == null) {
            return null;
        }
        // Count the new voter towards the majority: it is promoted only once it has caught up, so it has started
        // and is connected.
        List<MemberRecord> others =
                voters().stream().filter(each -> each.id() != id).toList();
        int missing = majority(others.size() + 1) - 1;
        if (hasStarted(others) < missing) {
            return Reason.NOT_ENOUGH_STARTED;
        }
        return connected(others, Duration.ZERO) < missing ? Reason.UNHEALTHY : null;
    }

    private static long hasStarted(List<MemberRecord> members) {
        return members.stream().filter(MemberRecord::hasStarted).count();
    }

    private long connected(List<MemberRecord> members, Duration atLeast) {
        return members.stream().filter(member -> isConnected(member, atLeast)).count();
    }

    private boolean isConnected(MemberRecord member, Duration atLeast) {
        return connectedNanos.applyAsLong(new MemberId(member.id())) >= atLeast.toNanos();
    }
}
