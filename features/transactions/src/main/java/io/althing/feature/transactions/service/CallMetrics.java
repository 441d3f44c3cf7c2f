package io.althing.feature.transactions.service;

import io.althing.feature.transactions.state.model.CallOutcome;
import io.althing.node.metrics.Histogram;
import io.althing.platform.metrics.MetricsSource;
import io.althing.platform.metrics.PrometheusText;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;

/// Counts the calls that this member has made to participants. Any thread.
final class CallMetrics implements MetricsSource {
    private static final double FIRST_BOUND_SECONDS = 0.001;
    private static final int BOUNDS = 16;

    private final Map<CallOutcome.Kind, LongAdder> outcomes = new ConcurrentSkipListMap<>();
    private final Histogram seconds = Histogram.doubling(FIRST_BOUND_SECONDS, BOUNDS);
    private final LongAdder underWay = new LongAdder();

    CallMetrics() {
        for (CallOutcome.Kind each : CallOutcome.Kind.values()) {
            outcomes.put(each, new LongAdder());
        }
    }

    void begin() {
        underWay.increment();
    }

    void end(CallOutcome.Kind kind, long nanos) {
        underWay.decrement();
        outcomes.computeIfAbsent(kind, _ -> new LongAdder()).increment();
        seconds.observe(nanos);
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
