package io.althing.client.coordination;

import io.althing.api.v1.ResourceState;
import io.althing.client.kv.Bytes;
import java.util.List;

/// The holders and waiters of a lock, a semaphore or an election.
///
/// @param revision the store's revision at which this state was read
/// @param permits the size of a semaphore
/// @param holdersTotal the number of holders, including those not listed
/// @param waitingTotal the number of waiters, including those not listed
/// @param waiting the waiters, in the order in which they will be served
public record LockState(
        long revision, int permits, int holdersTotal, int waitingTotal, List<Holder> holders, List<Waiter> waiting) {
    public LockState {
        holders = List.copyOf(holders);
        waiting = List.copyOf(waiting);
    }

    /// A holder.
    ///
    /// @param token its fencing token
    /// @param isAlone whether it holds the resource exclusively
    /// @param value published by the leader of an election
    public record Holder(long session, String owner, long token, boolean isAlone, Bytes value) {}

    /// A request that waits for the resource.
    public record Waiter(long session, String owner, int priority) {}

    static LockState of(ResourceState wire) {
        return new LockState(
                wire.getRevision(),
                wire.getPermits(),
                wire.getHoldersTotal(),
                wire.getWaitingTotal(),
                wire.getHoldersList().stream()
                        .map(each -> new Holder(
                                each.getClaimant().getSession(),
                                each.getClaimant().getOwner(),
                                each.getToken(),
                                each.getAlone() > 0,
                                Bytes.of(each.getValue())))
                        .toList(),
                wire.getWaitingList().stream()
                        .map(each -> new Waiter(
                                each.getClaimant().getSession(),
                                each.getClaimant().getOwner(),
                                each.getPriority()))
                        .toList());
    }
}
