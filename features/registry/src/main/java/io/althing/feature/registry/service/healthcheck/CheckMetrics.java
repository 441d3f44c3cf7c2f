package io.althing.feature.registry.service.healthcheck;

import io.althing.platform.metrics.MetricsSource;
import io.althing.platform.metrics.PrometheusText;
import java.util.concurrent.atomic.LongAdder;

/// The metrics of the health checks that [MemberChecks] runs on this member. Thread-safe.
public final class CheckMetrics implements MetricsSource {
    final LongAdder runs = new LongAdder();
    volatile int checks;

    @Override
    public void writeMetrics(PrometheusText out) {
        out.gauge("althing_health_checks", "Health checks that this member runs.")
                .sample(checks);
        out.counter("althing_health_check_runs_total", "Runs of health checks by this member.")
                .sample(runs.sum());
    }
}
