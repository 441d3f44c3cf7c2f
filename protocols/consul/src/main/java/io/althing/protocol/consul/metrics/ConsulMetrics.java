package io.althing.protocol.consul.metrics;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.althing.node.metrics.Histogram;
import io.althing.platform.metrics.PrometheusText;
import java.lang.management.ManagementFactory;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/// One reading of metrics, in both formats of `/v1/agent/metrics`. Times are in milliseconds.
public final class ConsulMetrics {
    private static final double MILLIS = 1_000;
    private static final List<Double> QUANTILES = List.of(0.5, 0.9, 0.99);

    private final PrometheusText text = new PrometheusText();
    private final JsonArray gauges = new JsonArray();
    private final JsonArray counters = new JsonArray();
    private final JsonArray samples = new JsonArray();

    /// Begins with the metrics of this process.
    ///
    /// @param host Consul's JSON has it in the names of these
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

    /// @param name without `consul.`
    /// @param labels names and values in turn
    public void gauge(String name, String help, long value, String... labels) {
        gauge("consul.", name, help, value, labels);
    }

    private void gauge(String prefix, String name, String help, long value, String... labels) {
        text.gauge(flat(name), help).sample(value, labels);
        entry(gauges, prefix + name, labels).addProperty("Value", value);
    }

    /// @param count since the start
    void counter(String name, String help, long count) {
        text.counter(flat(name), help).sample(count);
        JsonObject entry = entry(counters, "consul." + name);
        entry.addProperty("Count", count);
        entry.addProperty("Sum", count);
    }

    /// @param all seconds since the start
    /// @param recent those that the quantiles are of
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
        // The form of Go's times.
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
