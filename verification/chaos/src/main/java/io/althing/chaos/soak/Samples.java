package io.althing.chaos.soak;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// The samples of a soak test, by measure and source. A source is a member, the cluster, or all
/// clients together. Not thread-safe.
final class Samples {
    record Sample(double seconds, double value) {}

    private final Map<Measure, Map<String, List<Sample>>> series = new EnumMap<>(Measure.class);

    void add(Measure measure, String source, double seconds, double value) {
        series.computeIfAbsent(measure, _ -> new TreeMap<>())
                .computeIfAbsent(source, _ -> new ArrayList<>())
                .add(new Sample(seconds, value));
    }

    /// Returns the samples of each source, the oldest first.
    Map<String, List<Sample>> of(Measure measure) {
        return series.getOrDefault(measure, Map.of());
    }

    String csv() {
        var text = new StringBuilder("measure,unit,source,seconds,value\n");
        series.forEach((measure, sources) -> sources.forEach((source, samples) -> {
            for (Sample each : samples) {
                text.append(String.format(
                        Locale.ROOT,
                        "%s,%s,%s,%.0f,%.2f\n",
                        measure.label(),
                        measure.unit,
                        source,
                        each.seconds(),
                        each.value()));
            }
        }));
        return text.toString();
    }
}
