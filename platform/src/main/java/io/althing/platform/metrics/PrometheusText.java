package io.althing.platform.metrics;

import io.althing.node.metrics.Histogram;
import java.util.Arrays;

/// Builds a page in the text format of Prometheus, version 0.0.4. Call [#gauge], [#counter] or
/// [#histogram] to begin a metric family, and then `sample` for each of its values. Not
/// thread-safe.
///
/// Begin the name of a metric with `althing_`, followed by the protocol's name if the metric
/// belongs to one protocol. Use seconds and bytes as units.
public final class PrometheusText {
    private final StringBuilder out = new StringBuilder(16 << 10);
    private String family = "";

    public PrometheusText gauge(String name, String help) {
        return begin(name, help, "gauge");
    }

    public PrometheusText counter(String name, String help) {
        return begin(name, help, "counter");
    }

    public PrometheusText histogram(String name, String help) {
        return begin(name, help, "histogram");
    }

    /// Begins a summary. Write its samples with the label `quantile`, and end it with [#totals].
    public PrometheusText summary(String name, String help) {
        return begin(name, help, "summary");
    }

    public PrometheusText totals(double sum, long count) {
        return line("_sum", sum).line("_count", (double) count);
    }

    private PrometheusText begin(String name, String help, String type) {
        family = name;
        out.append("# HELP ").append(name).append(' ').append(help).append('\n');
        out.append("# TYPE ").append(name).append(' ').append(type).append('\n');
        return this;
    }

    /// Writes one value of the current metric family.
    ///
    /// @param labels alternating names and values of the labels
    public PrometheusText sample(double value, String... labels) {
        return line("", value, labels);
    }

    /// Writes a whole number. Prometheus stores all values as doubles.
    public PrometheusText sample(long value, String... labels) {
        return sample((double) value, labels);
    }

    /// Writes one histogram of the current metric family.
    ///
    /// @param labels alternating names and values of the labels
    public PrometheusText sample(Histogram histogram, String... labels) {
        Histogram.Values values = histogram.values();
        String[] more = Arrays.copyOf(labels, labels.length + 2);
        more[labels.length] = "le";
        for (int i = 0; i < values.cumulative().length; i++) {
            more[labels.length + 1] = number(values.bounds()[i]);
            line("_bucket", (double) values.cumulative()[i], more);
        }
        return line("_sum", values.sum(), labels).line("_count", (double) values.count(), labels);
    }

    private PrometheusText line(String suffix, double value, String... labels) {
        out.append(family).append(suffix);
        for (int i = 0; i < labels.length; i += 2) {
            out.append(i == 0 ? '{' : ',').append(labels[i]).append("=\"");
            out.append(escaped(labels[i + 1])).append('"');
        }
        out.append(labels.length > 0 ? "} " : " ").append(number(value)).append('\n');
        return this;
    }

    private static String escaped(String value) {
        return value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
    }

    /// Formats a number. Whole numbers are written without a decimal point.
    private static String number(double value) {
        if (Double.isInfinite(value)) {
            return value > 0 ? "+Inf" : "-Inf";
        }
        return value == Math.rint(value) && Math.abs(value) < 1e15
                ? Long.toString((long) value)
                : Double.toString(value);
    }

    @Override
    public String toString() {
        return out.toString();
    }
}
