package io.althing.feature.kubernetes.controller;

import io.althing.platform.metrics.MetricsSource;
import io.althing.platform.metrics.PrometheusText;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;

/// The metrics of the reconcilers at this member. The counters continue across terms. Thread-safe.
public final class ReconcilerMetrics implements MetricsSource {
    /// The metrics of one reconciler.
    static final class Counts {
        final LongAdder reconciles = new LongAdder();
        final LongAdder failures = new LongAdder();
        volatile int waiting;
    }

    final LongAdder droppedEvents = new LongAdder();
    volatile int cachedObjects;
    private final Map<String, Counts> byName = new ConcurrentSkipListMap<>();

    Counts of(String name) {
        return byName.computeIfAbsent(name, _ -> new Counts());
    }

    @Override
    public void writeMetrics(PrometheusText out) {
        out.counter(
                "althing_kubernetes_reconciles_total", "Times that a Kubernetes controller has examined an object.");
        byName.forEach((name, counts) -> out.sample(counts.reconciles.sum(), "controller", name));
        out.counter(
                "althing_kubernetes_reconcile_failures_total",
                "Reconciles that have failed, other than by a conflict.");
        byName.forEach((name, counts) -> out.sample(counts.failures.sum(), "controller", name));
        out.gauge("althing_kubernetes_reconcile_queue_depth", "Objects that wait for a Kubernetes controller.");
        byName.forEach((name, counts) -> out.sample(counts.waiting, "controller", name));
        out.gauge("althing_kubernetes_cached_objects", "Objects in the cache of the controllers at the leader.")
                .sample(cachedObjects);
        out.counter(
                        "althing_kubernetes_events_dropped_total",
                        "Events of controllers that were not written, to avoid a flood.")
                .sample(droppedEvents.sum());
    }
}
