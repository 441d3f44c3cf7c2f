package io.althing.node.membership;

import io.althing.node.Outcome;
import io.althing.raft.membership.MemberId;
import io.althing.store.StoreView;
import io.althing.store.cluster.MemberRecord;
import io.althing.store.cluster.MembershipState;
import io.althing.store.command.CommandResult;
import io.althing.store.command.MembershipChange;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Handles the request of a member that has found its own files damaged. The cluster removes that
/// member, and adds a new one with the same addresses and a new id.
///
/// The request must name the id of the damaged data directory. It is refused while the old member
/// is connected, because only an operator may replace a running member. May be used from any
/// thread.
public final class MemberReplacements {
    private static final System.Logger LOG = System.getLogger(MemberReplacements.class.getName());

    private final Supplier<StoreView> store;
    private final ClusterMembership clusterMembership;
    private final MembershipChanges changes;
    private final LongSupplier nanoTime;
    private final LongSupplier freshId;

    public MemberReplacements(
            Supplier<StoreView> store,
            ClusterMembership clusterMembership,
            MembershipChanges changes,
            LongSupplier nanoTime,
            LongSupplier freshId) {
        this.store = store;
        this.clusterMembership = clusterMembership;
        this.changes = changes;
        this.nanoTime = nanoTime;
        this.freshId = freshId;
    }

    public void request(MemberId lost, UUID directory, Consumer<String> answer) {
        MembershipState membershipState = store.get().membership();
        MemberRecord member = membershipState.member(lost.value());
        if (member == null || !member.directory().equals(directory.toString())) {
            answer.accept("no member " + lost + " has the data directory " + directory);
            return;
        }
        MemberRecord successor = membershipState.replacementOf(lost.value());
        if (successor != null) {
            boolean isSameRequest =
                    !successor.hasStarted() && successor.peerUrls().equals(member.peerUrls());
            answer.accept(
                    isSameRequest ? "" : "member " + member.name() + " is being replaced by another member already");
        } else if (clusterMembership.isConnected(lost)) {
            answer.accept("member " + member.name() + " is running");
        } else {
            replace(member, answer);
        }
    }

    private void replace(MemberRecord member, Consumer<String> answer) {
        LOG.log(
                System.Logger.Level.WARNING,
                "event=readmission member={0} old_id={1} note=\"its files are damaged; a new member replaces it\"",
                member.name(),
                Long.toHexString(member.id()));
        MembershipChange replace = new MembershipChange.Replace(member.id(), freshId.getAsLong(), member.peerUrls());
        changes.request(
                null,
                replace,
                nanoTime.getAsLong(),
                outcome -> answer.accept(
                        switch (outcome) {
                            case Outcome.Answered<CommandResult>(CommandResult.Failed(var _, var failure)) ->
                                "the cluster refuses: " + failure;
                            case Outcome.Answered<CommandResult> _ -> "";
                            case Outcome.Unavailable<CommandResult>(var reason, var _, var _) ->
                                "the cluster cannot add the new member now: " + reason;
                        }));
    }
}
