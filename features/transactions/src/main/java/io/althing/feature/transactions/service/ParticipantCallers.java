package io.althing.feature.transactions.service;

import io.althing.feature.transactions.state.model.CallOutcome;
import io.althing.feature.transactions.state.model.DueCall;
import io.althing.node.metrics.Histogram;
import io.althing.platform.ProtocolContext;
import io.althing.platform.concurrent.Background;
import io.althing.platform.metrics.MetricsSource;
import io.althing.platform.metrics.PrometheusText;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/// Dispatches each call to the [ParticipantCaller] for the scheme of its target, and records
/// metrics about the calls. All protocols of a member share one instance. Thread-safe.
public final class ParticipantCallers implements ParticipantCaller, MetricsSource {
    private static final double FIRST_BOUND_SECONDS = 0.001;
    private static final int BOUNDS = 16;

    private final Map<String, ParticipantCaller> byScheme = new ConcurrentHashMap<>();
    private final Map<CallOutcome.Kind, LongAdder> outcomes = new EnumMap<>(CallOutcome.Kind.class);
    private final Histogram seconds = Histogram.doubling(FIRST_BOUND_SECONDS, BOUNDS);
    private final LongAdder underWay = new LongAdder();

    private ParticipantCallers() {
        for (CallOutcome.Kind each : CallOutcome.Kind.values()) {
            outcomes.put(each, new LongAdder());
        }
    }

    /// Returns this member's instance.
    public static ParticipantCallers of(ProtocolContext context) {
        return context.shared(ParticipantCallers.class, _ -> new ParticipantCallers());
    }

    /// Registers the caller for one kind of target.
    ///
    /// @param scheme the prefix of its targets, such as `seata:` or `http://`
    public void register(String scheme, ParticipantCaller caller) {
        byScheme.put(scheme, caller);
    }

    @Override
    public CompletableFuture<CallOutcome> call(DueCall due) {
        underWay.increment();
        long beginNanos = System.nanoTime();
        var call = start(due);
        Background.logFailure(call.whenComplete((outcome, failure) -> {
            underWay.decrement();
            Objects.requireNonNull(outcomes.get(failure == null ? outcome.kind() : CallOutcome.Kind.FAILED))
                    .increment();
            seconds.observe(System.nanoTime() - beginNanos);
        }));
        return call;
    }

    private CompletableFuture<CallOutcome> start(DueCall due) {
        String scheme = scheme(due.call().target());
        var caller = byScheme.get(scheme);
        if (caller == null) {
            return CompletableFuture.completedFuture(CallOutcomes.unreachable(
                    "this member cannot call " + scheme + " participants: is their protocol turned on?"));
        }
        try {
            return caller.call(due);
        } catch (RuntimeException e) {
            // One call that cannot be made must not keep the others from being made.
            return CompletableFuture.failedFuture(e);
        }
    }

    /// Returns the scheme of a target, for example `http://` for an HTTP URL and `worker:` for
    /// `worker:NAME`.
    private static String scheme(String target) {
        int end = target.indexOf(':') + 1;
        return target.startsWith("//", end) ? target.substring(0, end + 2) : target.substring(0, end);
    }

    @Override
    public boolean isAwaited(DueCall due) {
        var caller = byScheme.get(scheme(due.call().target()));
        return caller == null || caller.isAwaited(due);
    }

    @Override
    public void flush() {
        byScheme.values().forEach(ParticipantCaller::flush);
    }

    @Override
    public void setCoordinating(boolean isCoordinating) {
        byScheme.values().forEach(caller -> caller.setCoordinating(isCoordinating));
    }

    @Override
    public void deleteOldUndoLogs() {
        byScheme.values().forEach(ParticipantCaller::deleteOldUndoLogs);
    }

    @Override
    public void writeMetrics(PrometheusText out) {
        out.counter("althing_transactions_calls_total", "Calls of this member to participants, by outcome.");
        outcomes.forEach(
                (kind, count) -> out.sample(count.sum(), "outcome", kind.name().toLowerCase(Locale.ROOT)));
        out.histogram("althing_transactions_call_seconds", "Time that calls to participants take.")
                .sample(seconds);
        out.gauge("althing_transactions_calls_under_way", "Calls to participants that have no outcome yet.")
                .sample(underWay.sum());
    }
}
