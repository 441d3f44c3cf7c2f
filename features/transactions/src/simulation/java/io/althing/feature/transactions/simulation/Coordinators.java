package io.althing.feature.transactions.simulation;

import io.althing.feature.transactions.state.TransactionOperation;
import io.althing.feature.transactions.state.TransactionReader;
import io.althing.feature.transactions.state.TransactionReader.CallKey;
import io.althing.feature.transactions.state.TransactionsModule;
import io.althing.feature.transactions.state.model.CallOutcome;
import io.althing.feature.transactions.state.model.DueCall;
import io.althing.simulation.cluster.SimScheduler;
import io.althing.simulation.run.TraceListener.TraceKind;
import io.althing.store.StoreView;
import io.althing.store.data.Bytes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/// Makes the calls that are due on each member that considers itself the leader. Requests and answers
/// are lost, delayed and repeated.
final class Coordinators {
    private static final long SECOND = 1_000_000_000L;
    private static final long TICK_NANOS = SECOND / 20;
    private static final long IDLE_TICK_NANOS = SECOND / 2;
    private static final int CALLS_MAX = 20;
    private static final int REPORTS_MAX = 10;
    private static final int CLIENT = 400;

    private final SimScheduler scheduler;
    private final TransactionMembers members;
    private final Participants participants;
    private final RandomGenerator random;
    private final SortedMap<Long, Coordinator> coordinators = new TreeMap<>();

    /// The share of calls with each fault.
    double faults;

    Coordinators(SimScheduler simScheduler, TransactionMembers members, Participants participants) {
        this.scheduler = simScheduler;
        this.members = members;
        this.participants = participants;
        this.random = simScheduler.randomness().of("coordinators", 0);
    }

    void run() {
        boolean isBusy = false;
        for (var leader : members.leaders().entrySet()) {
            isBusy |= coordinators
                    .computeIfAbsent(leader.getKey(), Coordinator::new)
                    .run(leader.getValue());
        }
        scheduler.after(isBusy ? TICK_NANOS : IDLE_TICK_NANOS, this::run);
    }

    private final class Coordinator {
        private final Set<CallKey> underWay = new HashSet<>();
        private final List<TransactionOperation> reports = new ArrayList<>();
        private final long member;
        private boolean isRunningDue;

        Coordinator(long member) {
            this.member = member;
        }

        /// Returns whether anything is under way.
        boolean run(StoreView store) {
            var reader = new TransactionReader(store.keys(TransactionsModule.NUMBER));
            long nowMillis = members.nowMillis(member);
            if (!isRunningDue && reader.isRunDue(nowMillis, 0)) {
                isRunningDue = true;
                members.write(CLIENT, List.of(new TransactionOperation.RunDue(0)), _ -> isRunningDue = false);
            }
            for (DueCall call : reader.due(nowMillis, CALLS_MAX, (_, key) -> underWay.contains(key))) {
                underWay.add(new CallKey(call.transaction(), call.branch()));
                call(call);
            }
            if (!reports.isEmpty()) {
                var sent = List.copyOf(reports.subList(0, Math.min(REPORTS_MAX, reports.size())));
                reports.subList(0, sent.size()).clear();
                // A report that is lost leaves the call due, so it is made again.
                members.write(CLIENT, sent, _ -> sent.forEach(this::forget));
            }
            return isRunningDue || !underWay.isEmpty();
        }

        private void forget(TransactionOperation report) {
            if (report instanceof TransactionOperation.ReportCall call) {
                underWay.remove(new CallKey(call.transaction(), call.branch()));
            }
        }

        private void call(DueCall call) {
            long travelNanos = random.nextLong(SECOND / 50);
            double fault = random.nextDouble() / Math.max(1e-9, faults);
            if (fault < 1) {
                // The request is lost, or arrives after it was given up.
                if (random.nextBoolean()) {
                    scheduler.after(random.nextLong(5 * SECOND), () -> execute(call));
                }
                scheduler.after(SECOND, () -> report(call, CallOutcome.Kind.FAILED));
                return;
            }
            scheduler.after(travelNanos, () -> {
                var kind = execute(call);
                if (fault < 2) {
                    scheduler.after(random.nextLong(3 * SECOND), () -> execute(call));
                }
                boolean isAnswerLost = fault >= 2 && fault < 3;
                scheduler.after(
                        isAnswerLost ? SECOND : travelNanos,
                        () -> report(call, isAnswerLost ? CallOutcome.Kind.FAILED : kind));
            });
        }

        private CallOutcome.Kind execute(DueCall call) {
            var kind = participants.execute(call);
            if (scheduler.isTraced()) {
                String branch = call.branch().isEmpty() ? "the sender" : call.branch();
                String direction = call.direction().name().toLowerCase(Locale.ROOT);
                scheduler.traceDetail(
                        TraceKind.CLIENT,
                        "m" + member,
                        "calls " + branch + " of " + call.transaction() + " (" + direction + "): " + kind);
            }
            return kind;
        }

        private void report(DueCall call, CallOutcome.Kind kind) {
            reports.add(new TransactionOperation.ReportCall(
                    call.transaction(),
                    call.branch(),
                    call.direction(),
                    call.attempt(),
                    new CallOutcome(kind, "", Bytes.EMPTY)));
        }
    }
}
