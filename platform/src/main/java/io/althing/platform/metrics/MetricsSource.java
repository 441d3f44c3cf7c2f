package io.althing.platform.metrics;

/// A component that contributes metrics to the page `/metrics`.
@FunctionalInterface
public interface MetricsSource {
    /// Writes the current metrics. Begin each metric family only once, and write all of its samples
    /// together. Several threads may call this method at the same time, and it must not block.
    void writeMetrics(PrometheusText out);
}
