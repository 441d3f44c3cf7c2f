package io.althing.protocol.consul.metrics;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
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
    private final JsonArray gauges = new JsonArray();
    private final JsonArray counters = new JsonArray();
    private final JsonArray samples = new JsonArray();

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

    private static JsonObject entry(JsonArray list, String name, String... labels) {
        var labelled = new JsonObject();
        for (int i = 0; i < labels.length; i += 2) {
            labelled.addProperty(labels[i], labels[i + 1]);
        }
        var entry = new JsonObject();
        entry.addProperty("Name", name);
        entry.add("Labels", labelled);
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
        entry(gauges, prefix + name, labels).addProperty("Value", value);
    }

    /// Adds a counter.
    ///
    /// @param count the total since the process started
    void counter(String name, String help, long count) {
        text.counter(flat(name), help).sample(count);
        JsonObject entry = entry(counters, "consul." + name);
        entry.addProperty("Count", count);
        entry.addProperty("Sum", count);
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
            JsonObject entry = entry(samples, "consul." + name);
            entry.addProperty("Count", recent.count());
            entry.addProperty("Sum", recent.sum() * MILLIS);
            entry.addProperty("Mean", recent.sum() * MILLIS / recent.count());
            entry.addProperty("Min", recent.quantile(0) * MILLIS);
            entry.addProperty("Max", recent.quantile(1) * MILLIS);
        }
    }

    public String prometheus() {
        return text.toString();
    }

    public JsonObject json() {
        var json = new JsonObject();
        // Format the time as Go does.
        json.addProperty(
                "Timestamp",
                Instant.now()
                        .truncatedTo(ChronoUnit.SECONDS)
                        .toString()
                        .replace('T', ' ')
                        .replace("Z", " +0000 UTC"));
        json.add("Gauges", gauges);
        json.add("Points", new JsonArray());
        json.add("Counters", counters);
        json.add("Samples", samples);
        return json;
    }
}
