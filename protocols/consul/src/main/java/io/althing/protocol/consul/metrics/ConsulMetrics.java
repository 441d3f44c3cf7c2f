package io.althing.protocol.consul.metrics;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.format.json.JsonTrees;
import io.althing.node.metrics.Histogram;
import io.althing.platform.metrics.PrometheusText;
import java.lang.management.ManagementFactory;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/// Collects one set of metric values, and renders it in both formats of `/v1/agent/metrics`: JSON
/// and Prometheus. Times are in milliseconds.
public final class ConsulMetrics {
    private static final double MILLIS = 1_000;
    private static final List<Double> QUANTILES = List.of(0.5, 0.9, 0.99);

    private final PrometheusText text = new PrometheusText();
    private final ArrayNode gauges = JsonTrees.array();
    private final ArrayNode counters = JsonTrees.array();
    private final ArrayNode samples = JsonTrees.array();

    /// Creates a set that already has the memory and garbage collection metrics of this process.
    ///
    /// @param host the host name, which Consul's JSON includes in the names of these metrics
    public ConsulMetrics(String host) {
        Runtime runtime = Runtime.getRuntime();
        var collectors = ManagementFactory.getGarbageCollectorMXBeans();
        String prefix = "consul." + host + ".";
        gauge(prefix, "runtime.alloc_bytes", "Heap in use.", runtime.totalMemory() - runtime.freeMemory());
        gauge(prefix, "runtime.sys_bytes", "Size of the heap.", runtime.totalMemory());
        gauge(
                prefix,
                "runtime.total_gc_runs",
                "Garbage collections.",
                collectors.stream().mapToLong(each -> each.getCollectionCount()).sum());
        gauge(
                prefix,
                "runtime.total_gc_pause_ns",
                "Time of garbage collections.",
                collectors.stream()
                        .mapToLong(each -> each.getCollectionTime() * 1_000_000)
                        .sum());
    }

    private static String flat(String name) {
        return "consul_" + name.replace('.', '_');
    }

    private static ObjectNode entry(ArrayNode list, String name, String... labels) {
        var labelled = JsonTrees.object();
        for (int i = 0; i < labels.length; i += 2) {
            labelled.put(labels[i], labels[i + 1]);
        }
        var entry = JsonTrees.object().put("Name", name);
        entry.set("Labels", labelled);
        list.add(entry);
        return entry;
    }

    /// Adds a gauge.
    ///
    /// @param name the name without the prefix `consul.`
    /// @param labels alternating label names and values
    public void gauge(String name, String help, long value, String... labels) {
        gauge("consul.", name, help, value, labels);
    }

    private void gauge(String prefix, String name, String help, long value, String... labels) {
        text.gauge(flat(name), help).sample(value, labels);
        entry(gauges, prefix + name, labels).put("Value", value);
    }

    /// Adds a counter.
    ///
    /// @param count the total since the process started
    void counter(String name, String help, long count) {
        text.counter(flat(name), help).sample(count);
        ObjectNode entry = entry(counters, "consul." + name);
        entry.put("Count", count);
        entry.put("Sum", count);
    }

    /// Adds a timer.
    ///
    /// @param all the durations in seconds since the process started
    /// @param recent the recent durations, from which the quantiles are computed
    void timer(String name, String help, Histogram.Values all, Histogram.Values recent) {
        text.summary(flat(name), help);
        for (double quantile : QUANTILES) {
            text.sample(recent.quantile(quantile) * MILLIS, "quantile", Double.toString(quantile));
        }
        text.totals(all.sum() * MILLIS, all.count());
        if (recent.count() > 0) {
            ObjectNode entry = entry(samples, "consul." + name);
            entry.put("Count", recent.count());
            entry.put("Sum", recent.sum() * MILLIS);
            entry.put("Mean", recent.sum() * MILLIS / recent.count());
            entry.put("Min", recent.quantile(0) * MILLIS);
            entry.put("Max", recent.quantile(1) * MILLIS);
        }
    }

    public String prometheus() {
        return text.toString();
    }

    public ObjectNode json() {
        var json = JsonTrees.object();
        // Format the time as Go does.
        json.put(
                "Timestamp",
                Instant.now()
                        .truncatedTo(ChronoUnit.SECONDS)
                        .toString()
                        .replace('T', ' ')
                        .replace("Z", " +0000 UTC"));
        json.set("Gauges", gauges);
        json.set("Points", JsonTrees.array());
        json.set("Counters", counters);
        json.set("Samples", samples);
        return json;
    }
}
