package io.althing.node.request;

import io.althing.store.memory.HeapShare;
import io.althing.store.memory.MemoryPool;
import io.althing.store.memory.MemoryPools;
import io.althing.store.share.FairQueue;
import java.util.ArrayDeque;
import java.util.function.LongSupplier;

/// Throttles *bulk writes*, such as messages and large values, at the leader. Every other command
/// must wait behind the bulk writes that are already in connections, journals and apply queues. So
/// the leader keeps only a small amount of them in the log unapplied, and holds the other batches
/// back.
///
/// Users get equal shares by cost, however many members they send through. All methods except
/// [#isHolding] are used on the core thread only.
public final class BulkAdmission {
    private record Held(long cost, Runnable propose) {}

    private record Admitted(long index, long cost) {}

    private final LongSupplier lastIndex;

    /// The pool for the batches that wait here. When it is full, batches are proposed without
    /// waiting, and Raft refuses what it cannot take.
    private final MemoryPool memory;

    private final FairQueue<Held> held = new FairQueue<>();
    private final ArrayDeque<Admitted> inFlight = new ArrayDeque<>();
    private long inFlightCost;

    /// The total cost of the waiting batches. It is written on the core thread, and read on any
    /// thread.
    private volatile long heldCost;

    /// Creates the admission with no batches.
    ///
    /// @param lastIndex returns the index of the last entry in this member's log
    public BulkAdmission(LongSupplier lastIndex, MemoryPools pools) {
        this.lastIndex = lastIndex;
        this.memory = pools.get(HeapShare.BULK);
        memory.measure(() -> heldCost);
    }

    /// Queues a batch, which [#admit] proposes when its turn comes.
    ///
    /// @param user a number that is the same for all batches of one user
    public void add(int user, byte[] payload, Runnable propose) {
        long cost = WriteRequest.costOf(CommandBatch.count(payload), payload.length);
        held.add(user, cost, new Held(cost, propose));
        long before = heldCost;
        heldCost = before + cost;
    }

    /// Proposes batches, as far as the limit allows.
    ///
    /// @param isShared whether several users write to the cluster
    public void admit(boolean isShared) {
        while (!held.isEmpty()
                && (inFlightCost < WritePolicy.bulkInLogCostMax(isShared) || heldCost > memory.bytesMax())) {
            Held next = held.remove();
            long before = heldCost;
            heldCost = before - next.cost;
            long index = lastIndex.getAsLong();
            next.propose.run();
            if (lastIndex.getAsLong() > index) {
                inFlight.add(new Admitted(lastIndex.getAsLong(), next.cost));
                inFlightCost += next.cost;
            }
        }
    }

    /// Releases the cost of the admitted batches up to `index`, which this member has now applied.
    public void applied(long index) {
        while (!inFlight.isEmpty() && inFlight.element().index <= index) {
            inFlightCost -= inFlight.remove().cost;
        }
    }

    /// Drops all batches, because this member's role has changed. The senders of held batches
    /// notice the loss when they apply an entry of a later term, and then send them again.
    public void clear() {
        held.clear();
        heldCost = 0;
        inFlight.clear();
        inFlightCost = 0;
    }

    /// Returns whether any batch is being held back. Thread-safe.
    public boolean isHolding() {
        return heldCost > 0;
    }
}
