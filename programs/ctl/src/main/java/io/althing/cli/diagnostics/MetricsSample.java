package io.althing.cli.diagnostics;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The metrics of a member at one moment, parsed from Prometheus' text format. Each key is a metric
/// name with its labels. A missing metric counts as 0, because some metrics appear only with their
/// first event.
///
/// @param isPartial whether the member has left out the samples that need a permission
/// @param declared the names of the metrics that the member declares, also of those without samples
public record MetricsSample(Map<String, Double> all, boolean isPartial, Set<String> declared) {
    /// The first line of a page that lacks the samples that need a permission.
    public static final String PARTIAL_NOTE =
            "# Samples that name topics, groups or users need a login with READ on althing/metrics.\n";

    private static final Pattern LINE = Pattern.compile("(\\w+)(?:\\{(.*)})? (\\S+)");

    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"((?:[^\"\\\\]++|\\\\.)*+)\"");

    static final MetricsSample NONE = new MetricsSample(Map.of(), false, Set.of());

    public MetricsSample {
        all = Map.copyOf(all);
        declared = Set.copyOf(declared);
    }

    public static MetricsSample read(String page) {
        Map<String, Double> all = new TreeMap<>();
        page.lines().filter(line -> !line.startsWith("#")).forEach(line -> {
            Matcher parts = LINE.matcher(line);
            if (parts.matches()) {
                String labels = parts.group(2) == null ? "" : parts.group(2);
                all.put(parts.group(1) + "{" + labels + "}", number(parts.group(3)));
            }
        });
        Set<String> declared = page.lines()
                .filter(line -> line.startsWith("# TYPE "))
                .map(line -> line.split(" ", -1)[2])
                .collect(Collectors.toSet());
        return new MetricsSample(all, page.startsWith(PARTIAL_NOTE), declared);
    }

    private static double number(String text) {
        return text.equals("+Inf") ? Double.POSITIVE_INFINITY : Double.parseDouble(text);
    }

    boolean has(String name) {
        return all.keySet().stream().anyMatch(key -> key.startsWith(name + "{"));
    }

    /// Returns whether the member reports this metric with the value 0, and does not merely lack
    /// it.
    boolean isZero(String name) {
        return has(name) && sum(name) == 0;
    }

    /// Returns the sum of all metrics with this name, whatever their labels.
    public double sum(String name) {
        return with(name, "").values().stream().mapToDouble(Double::doubleValue).sum();
    }

    /// Returns the samples of a metric that have the given label, such as `queue="writes"`. An
    /// empty `label` matches all samples. Each key of the result is the full label text of a
    /// sample.
    Map<String, Double> with(String name, String label) {
        Map<String, Double> found = new TreeMap<>();
        all.forEach((key, value) -> {
            if (key.startsWith(name + "{") && key.contains(label)) {
                found.put(key.substring(name.length() + 1, key.length() - 1), value);
            }
        });
        return found;
    }

    /// Returns the value of a label in the first sample of a metric, or an empty string if there is
    /// none.
    public String label(String name, String label) {
        return with(name, "").keySet().stream()
                .map(labels -> valueOf(labels, label))
                .findFirst()
                .orElse("");
    }

    /// Extracts the value of one label from a label text that [#with] has returned. Returns an
    /// empty string if the label is missing.
    static String valueOf(String labels, String label) {
        return LABEL.matcher(labels)
                .results()
                .filter(each -> each.group(1).equals(label))
                .map(each -> each.group(2).replaceAll("\\\\([\"\\\\])", "$1"))
                .findFirst()
                .orElse("");
    }

    /// Returns how much each metric has grown since `before`. A metric that has decreased, for
    /// example because the member restarted, gets 0.
    MetricsSample since(MetricsSample before) {
        Map<String, Double> differences = new TreeMap<>();
        all.forEach((key, value) -> differences.put(key, Math.max(value - before.all.getOrDefault(key, 0.0), 0)));
        return new MetricsSample(differences, isPartial, declared);
    }

    /// Returns a quantile of a histogram, rounded up to the bound of a bucket. Returns empty if the
    /// histogram has no values.
    ///
    /// @param share the quantile as a fraction, such as 0.99
    OptionalDouble quantile(String histogram, String label, double share) {
        List<double[]> buckets = new ArrayList<>();
        with(histogram + "_bucket", label).forEach((labels, count) -> {
            Matcher bound = Pattern.compile("le=\"([^\"]+)\"").matcher(labels);
            if (bound.find()) {
                buckets.add(new double[] {number(bound.group(1)), count});
            }
        });
        buckets.sort((one, other) -> Double.compare(one[0], other[0]));
        double total = buckets.isEmpty() ? 0 : buckets.getLast()[1];
        for (double[] each : buckets) {
            if (total > 0 && each[1] >= share * total) {
                return OptionalDouble.of(each[0]);
            }
        }
        return OptionalDouble.empty();
    }

    /// Returns the number of values in a histogram.
    long count(String histogram, String label) {
        return (long) with(histogram + "_count", label).values().stream()
                .mapToDouble(Double::doubleValue)
                .sum();
    }

    /// Formats a number of seconds for display, such as `12.5 ms` or `3.0 s`.
    static String time(double seconds) {
        if (Double.isInfinite(seconds)) {
            return "above the measured range";
        }
        return seconds < 1
                ? String.format(Locale.ROOT, "%.1f ms", seconds * 1000)
                : String.format(Locale.ROOT, "%.1f s", seconds);
    }
}
