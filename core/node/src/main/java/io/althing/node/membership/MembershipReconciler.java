package io.althing.node.membership;

import io.althing.node.condition.Warmth;
import io.althing.node.membership.ReconfigurationPlanner.Step;
import io.althing.raft.Raft;
import io.althing.raft.RaftInput;
import io.althing.raft.RaftRole;
import io.althing.store.cluster.MembershipState;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// On the leader, changes the Raft configuration step by step until it matches the intended
/// membership in the store. A new leader continues where the previous one stopped. Used on the core
/// thread only.
public final class MembershipReconciler {
    /// The proposal id for changes whose result is ignored. If Raft refuses a change, a later tick
    /// tries again.
    private static final long NO_PROPOSAL_ID = 0;

    private final Raft raft;
    private final Supplier<MembershipState> membership;
    private final Warmth warmth;
    private final Consumer<RaftInput> step;
    private final long transferNanos;
    private long commitIndexBefore = Long.MAX_VALUE;
    private long nextTransferNanos = Long.MIN_VALUE;

    /// Creates the reconciler.
    ///
    /// @param transferNanos how long one attempt to transfer leadership may take
    public MembershipReconciler(
            Raft raft,
            Supplier<MembershipState> membership,
            Warmth warmth,
            Consumer<RaftInput> step,
            long transferNanos) {
        this.raft = raft;
        this.membership = membership;
        this.warmth = warmth;
        this.step = step;
        this.transferNanos = transferNanos;
    }

    /// Takes the next step, if one is due. A member counts as caught up if it has everything that
    /// was committed at the previous call.
    public void tick(long nowNanos) {
        Raft.RaftStatus status = raft.status();
        MembershipState wanted = membership.get();
        if (status.role() != RaftRole.LEADER || ReconfigurationPlanner.isReached(status.configuration(), wanted)) {
            commitIndexBefore = Long.MAX_VALUE;
            return;
        }
        Step next = ReconfigurationPlanner.next(
                status.self(), status.configuration(), wanted, raft.progress(), commitIndexBefore, warmth::isPeerWarm);
        commitIndexBefore = status.commitIndex();
        switch (next) {
            case Step.Nothing _ -> {}
            case Step.Change(var target) -> step.accept(new RaftInput.ChangeConfiguration(NO_PROPOSAL_ID, target));
            case Step.TransferLeadership(var to) -> {
                if (nextTransferNanos == Long.MIN_VALUE || nextTransferNanos - nowNanos <= 0) {
                    nextTransferNanos = nowNanos + transferNanos;
                    step.accept(new RaftInput.TransferLeadership(to));
                }
            }
        }
    }
}
