package io.althing.build;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Formats build times, either as a short list of the slowest test classes or as a complete
/// Markdown page.
record BuildTimesReport(BuildTimes buildTimes, Duration total) {
    private static final int SLOWEST = 10;

    private static List<Map.Entry<String, Duration>> slowestFirst(Map<String, Duration> durations) {
        return durations.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .toList();
    }

    private static double seconds(Duration duration) {
        return duration.toMillis() / 1e3;
    }

    private Duration sumOfClasses() {
        return buildTimes.classes().values().stream().reduce(Duration.ZERO, Duration::plus);
    }

    /// Returns the slowest classes with their share of the total; empty if none ran.
    String slowest() {
        if (buildTimes.classes().isEmpty()) {
            return "";
        }
        double all = seconds(sumOfClasses());
        StringBuilder text = new StringBuilder("Slowest of %d test classes, and their share of %.0f s in all:%n"
                .formatted(buildTimes.classes().size(), all));
        slowestFirst(buildTimes.classes()).stream()
                .limit(SLOWEST)
                .forEach(each -> text.append("%7.1f s %5.1f %%  %s%n"
                        .formatted(seconds(each.getValue()), 100 * seconds(each.getValue()) / all, each.getKey())));
        return text.toString();
    }

    /// Writes a Markdown page with tables for the whole run, Maven's goals and the test classes.
    void writeTo(Path file) throws IOException {
        StringBuilder page = new StringBuilder();
        Map<String, Duration> parts =
                new HashMap<>(Map.of("whole run", total, "test classes, one after the other", sumOfClasses()));
        buildTimes.clusters().forEach((kind, time) -> parts.put("of that starting clusters of " + kind, time));
        appendTable(page, "part", parts);
        appendTable(page, "goal of Maven", buildTimes.goals());
        appendTable(page, "test class", buildTimes.classes());
        Files.createDirectories(file.getParent());
        Files.writeString(file, page);
    }

    private static void appendTable(StringBuilder page, String title, Map<String, Duration> durations) {
        page.append("| %s | s |%n|---|--:|%n".formatted(title));
        for (Map.Entry<String, Duration> each : slowestFirst(durations)) {
            page.append(String.format(Locale.ROOT, "| %s | %.1f |%n", each.getKey(), seconds(each.getValue())));
        }
        page.append("%n".formatted());
    }
}
