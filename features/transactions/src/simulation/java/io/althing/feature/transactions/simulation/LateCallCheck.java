package io.althing.feature.transactions.simulation;

import io.althing.feature.transactions.service.TransactionCoordinator;
import io.althing.feature.transactions.state.model.DueCall;
import io.althing.feature.transactions.state.model.Transaction;
import io.althing.simulation.check.Checks;
import io.althing.simulation.cluster.SimCluster;
import io.althing.simulation.cluster.SimMember;
import io.althing.simulation.cluster.SimScheduler;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Checks that no pass of a coordinator calls a participant for a transaction that had ended before
/// the pass began. A deposed leader could make such a call long after the work was undone, when the
/// participant may already have deleted its barrier.
///
/// A pass that began earlier may make the call, and any call may arrive late. Confirming leadership
/// guarantees only that the state includes everything that was committed when the confirmation was
/// requested.
final class LateCallCheck {
    private static final long LOOK_NANOS = 100_000_000L;

    private final SimScheduler scheduler;
    private final SimCluster cluster;

    /// Transactions that were proposed, and have not been seen to end.
    private final Set<String> open = new TreeSet<>();

    /// For each ended transaction, a time at which a member had applied its end, so that the end
    /// was committed by then.
    private final Map<String, Long> endedNanos = new TreeMap<>();

    private boolean isLooking;

    LateCallCheck(SimScheduler scheduler, SimCluster cluster) {
        this.scheduler = scheduler;
        this.cluster = cluster;
    }

    void follow(String transaction) {
        if (!endedNanos.containsKey(transaction) && open.add(transaction) && !isLooking) {
            isLooking = true;
            look();
        }
    }

    private void look() {
        cluster.leader().map(ClusterTransactions::reader).ifPresent(reader -> {
            for (String id : open) {
                if (reader.find(id) instanceof Transaction found
                        && found.state().isOver()) {
                    endedNanos.put(id, scheduler.nowNanos());
                }
            }
            open.removeIf(endedNanos::containsKey);
        });
        scheduler.after(LOOK_NANOS, this::look);
    }

    /// Checks a call that a member is starting now.
    ///
    /// @throws AssertionError if the call's transaction had ended before the member's current pass
    ///     began
    void check(SimMember member, DueCall call) {
        long passNanos = member.passBeganNanos(TransactionCoordinator.CALLS.name());
        long lateNanos = passNanos - endedNanos.getOrDefault(call.transaction(), passNanos);
        Checks.require(
                lateNanos <= 0,
                () -> "member " + member.id + " calls " + SimulatedCalls.describe(call) + " in a pass that began "
                        + lateNanos / 1_000_000 + " ms after the transaction had ended");
    }
}
