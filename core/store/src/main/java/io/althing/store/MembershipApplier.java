package io.althing.store;

import io.althing.store.cluster.MemberRecord;
import io.althing.store.cluster.MemberRecord.VotingStatus;
import io.althing.store.cluster.MembershipState;
import io.althing.store.command.CommandResult.Failure;
import io.althing.store.command.MembershipChange;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Applies the commands that add, remove, replace, promote and update cluster members.
final class MembershipApplier {
    private final PendingState pendingState;

    MembershipApplier(PendingState pendingState) {
        this.pendingState = pendingState;
    }

    /// Applies a change. Returns the reason if the change is refused, or null if it succeeds.
    @Nullable
    Failure apply(MembershipChange command) {
        MembershipState now = pendingState.membership();
        return switch (command) {
            case MembershipChange.Publish publish -> publish(now, publish);
            case MembershipChange.Add add -> add(now, add);
            case MembershipChange.Replace replace -> replace(now, replace);
            case MembershipChange.Remove(var id) -> onMember(now, id, member -> now.without(id));
            case MembershipChange.Update(var id, var peerUrls) ->
                now.member(id) != null && now.isPeerUrlInUse(peerUrls, id)
                        ? Failure.PEER_URLS_EXIST
                        : onMember(now, id, member -> now.withPeerUrls(member, peerUrls));
            case MembershipChange.Promote(var id) ->
                onMember(now, id, member -> now.withVotingStatus(member, VotingStatus.VOTER));
            case MembershipChange.CancelPromotion(var id) ->
                onMember(now, id, member -> now.withVotingStatus(member, VotingStatus.LEARNER));
        };
    }

    private @Nullable Failure onMember(MembershipState now, long id, Function<MemberRecord, MembershipState> change) {
        MemberRecord member = now.member(id);
        return member == null ? Failure.MEMBER_NOT_FOUND : done(change.apply(member));
    }

    private @Nullable Failure done(MembershipState next) {
        pendingState.membership(next);
        return null;
    }

    /// Stores the name and the other data that a member publishes about itself. The command is
    /// ignored if the member has been removed.
    private @Nullable Failure publish(MembershipState now, MembershipChange.Publish publish) {
        if (now.removed().contains(publish.id())) {
            return null;
        }
        MemberRecord known = now.member(publish.id());
        MemberRecord member =
                known == null ? MemberRecord.notStarted(publish.id(), publish.peerUrls(), VotingStatus.VOTER) : known;
        // The peer URLs stay unchanged, because only operators change them.
        return done(now.with(new MemberRecord(
                member.id(),
                publish.name(),
                member.peerUrls(),
                publish.clientUrls(),
                publish.directory(),
                member.votingStatus(),
                member.replaces(),
                publish.featureLevel(),
                publish.modules(),
                publish.auditRetentionMillis())));
    }

    private @Nullable Failure replace(MembershipState now, MembershipChange.Replace replace) {
        MemberRecord member = now.member(replace.id());
        if (member == null) {
            return Failure.MEMBER_NOT_FOUND;
        }
        if (now.replacementOf(replace.id()) != null) {
            return Failure.MEMBER_BEING_REPLACED;
        }
        if (isKnown(now, replace.replacement())) {
            return Failure.MEMBER_ID_EXISTS;
        }
        if (now.isPeerUrlInUse(replace.peerUrls(), replace.id())) {
            return Failure.PEER_URLS_EXIST;
        }
        return done(now.with(member.replacement(replace.replacement(), replace.peerUrls())));
    }

    private static boolean isKnown(MembershipState now, long id) {
        return now.members().containsKey(id) || now.removed().contains(id);
    }

    private @Nullable Failure add(MembershipState now, MembershipChange.Add add) {
        if (isKnown(now, add.id())) {
            return Failure.MEMBER_ID_EXISTS;
        }
        if (now.isPeerUrlInUse(add.peerUrls(), add.id())) {
            return Failure.PEER_URLS_EXIST;
        }
        if (add.isLearner() && now.learners() >= add.learnersMax()) {
            return Failure.TOO_MANY_LEARNERS;
        }
        VotingStatus votingStatus = add.isLearner() ? VotingStatus.LEARNER : VotingStatus.VOTER;
        return done(now.with(MemberRecord.notStarted(add.id(), add.peerUrls(), votingStatus)));
    }

    /// Forgets the members that have left the Raft configuration, and their alarms.
    static void configured(PendingState pendingState, Set<Long> takingPart) {
        pendingState.membership(pendingState.membership().afterConfigurationChange(takingPart));
        AlarmPolicy.clearForRemovedMembers(pendingState);
    }
}
