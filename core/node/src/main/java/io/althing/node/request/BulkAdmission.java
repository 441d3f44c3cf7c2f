package io.althing.node.request;

import io.althing.node.metrics.NodeMetrics;
import io.althing.store.data.Limit;
import java.util.ArrayDeque;
import java.util.function.LongSupplier;

/// Holds back the bulk batches of all members at the leader, so that the log has little bulk that is
/// not applied yet. Every other command has to wait for that much, in connections, journals and apply
/// queues. Users take turns by cost, through however many members they send.
///
/// All methods but [#isHolding] are for the core thread.
public final class BulkAdmission {
    /// The last batch may exceed it.
    @Limit(
            of = "messages and large values in the log that are not applied yet, each counted with 2 KiB more",
            unit = Limit.Unit.BYTES,
            beyond = "further ones wait for their turn; from half of it while several users write")
    private static final long IN_FLIGHT_COST_MAX = 384 << 10;

    /// Members limit their open batches. So this is reached only if the log stalls, and they give
    /// batches up and send others. Beyond it batches are proposed, and consensus refuses what is too much.
    private static final long HELD_COST_MAX = 64 << 20;

    private record Held(long cost, Runnable propose) {}

    private record Admitted(long index, long cost) {}

    private final LongSupplier lastIndex;
    private final FairQueue<Held> held = new FairQueue<>();
    private final ArrayDeque<Admitted> inFlight = new ArrayDeque<>();
    private long inFlightCost;

    /// Written on the core thread, read on any.
    private volatile long heldCost;

    /// @param lastIndex of this member's log
    public BulkAdmission(LongSupplier lastIndex, NodeMetrics nodeMetrics) {
        this.lastIndex = lastIndex;
        nodeMetrics.budget("bulk", () -> heldCost, HELD_COST_MAX);
    }

    /// Adds a batch, which [#admit] proposes when it is its turn.
    ///
    /// @param user the same number for all batches of a user
    public void add(int user, byte[] payload, Runnable propose) {
        long cost = WriteRequest.costOf(CommandBatch.count(payload), payload.length);
        held.add(user, cost, new Held(cost, propose));
        long before = heldCost;
        heldCost = before + cost;
    }

    /// Several users get half as much. Floods then wait here, where users take turns, and not for the
    /// processors of members and clients, where the one with more connections gets more.
    static long inFlightCostMax(boolean isShared) {
        return isShared ? IN_FLIGHT_COST_MAX / 2 : IN_FLIGHT_COST_MAX;
    }

    /// Proposes batches, as far as the limit allows.
    ///
    /// @param isShared whether several users write to the cluster
    public void admit(boolean isShared) {
        while (!held.isEmpty() && (inFlightCost < inFlightCostMax(isShared) || heldCost > HELD_COST_MAX)) {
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

    /// Everything up to `index` is applied here.
    public void applied(long index) {
        while (!inFlight.isEmpty() && inFlight.element().index <= index) {
            inFlightCost -= inFlight.remove().cost;
        }
    }

    /// The leadership of this member has ended. The senders of held batches learn that they are lost
    /// when they apply an entry of a later term.
    public void clear() {
        held.clear();
        heldCost = 0;
        inFlight.clear();
        inFlightCost = 0;
    }

    /// Whether batches wait for entries to be applied.
    public boolean isHolding() {
        return heldCost > 0;
    }
}
