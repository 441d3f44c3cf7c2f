package io.althing.feature.transactions.simulation;

import io.althing.feature.transactions.service.CallOutcomes;
import io.althing.feature.transactions.state.model.CallOutcome;
import io.althing.feature.transactions.state.model.DueCall;
import io.althing.simulation.cluster.SimScheduler;
import io.althing.simulation.run.TraceListener.TraceKind;
import io.althing.store.data.Bytes;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/// The network between coordinators and participants. Requests and answers are lost, delayed and
/// repeated, and participants are down for a while.
final class SimulatedCalls {
    private static final long SECOND = 1_000_000_000L;

    private final SimScheduler scheduler;
    private final Function<DueCall, CallOutcome.Kind> participants;
    private final RandomGenerator random;
    private final Map<String, Long> downUntilNanos = new TreeMap<>();

    /// The probability of each kind of fault for a call.
    double faults;

    SimulatedCalls(SimScheduler scheduler, Function<DueCall, CallOutcome.Kind> participants) {
        this.scheduler = scheduler;
        this.participants = participants;
        this.random = scheduler.randomness().of("calls", 0);
    }

    /// Carries a call to its participant. The returned future never completes if the request or its
    /// answer is lost.
    CompletableFuture<CallOutcome> call(long member, DueCall call) {
        var outcome = new CompletableFuture<CallOutcome>();
        long travelNanos = random.nextLong(SECOND / 50);
        double fault = random.nextDouble() / Math.max(1e-9, faults);
        if (fault >= 3 && fault < 3.5) {
            downUntilNanos.put(call.call().participant(), scheduler.nowNanos() + random.nextLong(2 * SECOND));
        }
        if (scheduler.nowNanos() < downUntilNanos.getOrDefault(call.call().participant(), 0L)) {
            scheduler.after(travelNanos, () -> outcome.complete(CallOutcomes.failed("connection refused")));
        } else if (fault < 1) {
            // The request is lost, or arrives after it was given up.
            if (random.nextBoolean()) {
                scheduler.after(random.nextLong(5 * SECOND), () -> execute(member, call));
            }
        } else {
            scheduler.after(travelNanos, () -> {
                var answer = new CallOutcome(execute(member, call), "", Bytes.EMPTY);
                if (fault < 2) {
                    scheduler.after(random.nextLong(3 * SECOND), () -> execute(member, call));
                }
                if (fault < 2 || fault >= 3) {
                    scheduler.after(travelNanos, () -> outcome.complete(answer));
                }
            });
        }
        return outcome;
    }

    private CallOutcome.Kind execute(long member, DueCall call) {
        var kind = participants.apply(call);
        if (scheduler.isTraced()) {
            scheduler.traceDetail(TraceKind.CLIENT, "m" + member, "calls " + describe(call) + ": " + kind);
        }
        return kind;
    }

    static String describe(DueCall call) {
        return (call.branch().isEmpty() ? "the sender" : call.branch()) + " of " + call.transaction() + " ("
                + call.direction().name().toLowerCase(Locale.ROOT) + ")";
    }
}
