package io.althing.platform.metrics;

import io.althing.store.auth.Caller;
/// A component that contributes metrics to the page `/metrics`.

@FunctionalInterface
public interface MetricsSource {
    /// Writes the current metrics. Begin each metric family only once, and write all of its samples
    /// together. Several threads may call this method at the same time, and it must not block.
    void writeMetrics(PrometheusText out);

    /// Writes the metrics about the data that a user of a team may read, from which `ctl doctor`
    /// and the console derive that user's warnings. For that user, each of these families replaces
    /// the family of the same name from [#writeMetrics]. This method may read from the disk.
    default void writeMetricsFor(Caller caller, PrometheusText out) {}
}
