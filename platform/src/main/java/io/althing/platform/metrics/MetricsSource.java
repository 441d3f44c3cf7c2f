package io.althing.platform.metrics;

/// Writes its metrics to the page `/metrics`.
@FunctionalInterface
public interface MetricsSource {
    /// Begins each metric family once and writes all of its samples. Any thread, and several at the
    /// same time; does not block.
    void writeMetrics(PrometheusText out);
}
