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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Measures how long Maven's goals and the test classes take, by parsing Maven's output.
/// It formats the times as a short list of the slowest test classes, or as a Markdown page.
final class BuildTimes {
    private static final int SLOWEST = 10;

    /// Matches the start of a goal, such as `--- maven-surefire-plugin:3.6.0:test (default-test) @
    /// althing-raft ---`.
    private static final Pattern GOAL =
            Pattern.compile("--- (?:maven-)?([\\w-]+?)(?:-maven)?(?:-plugin)?:[^:]+:(\\S+) \\((.+)\\) @ (\\S+) ---");

    /// Matches the result of a test class, such as `Tests run: 5, …, Skipped: 0, Time elapsed:
    /// 0.321 s -- in io.althing.client.AskedTest`.
    private static final Pattern CLASS = Pattern.compile("Tests run: .*, Time elapsed: ([\\d.]+) s .*-- in (\\S+)");

    private record Running(String goal, long startNanos) {}

    /// The goal that is currently running in each module.
    private final Map<String, Running> running = new HashMap<>();

    private final Map<String, Duration> goals = new HashMap<>();
    private final Map<String, Duration> classes = new HashMap<>();
    private final Map<String, Duration> clusters = new HashMap<>();

    void read(String line, long nowNanos) {
        Matcher goal = GOAL.matcher(line);
        Matcher testClass = CLASS.matcher(line);
        if (goal.find()) {
            boolean isDefault = goal.group(3).startsWith("default");
            String name = goal.group(1) + ":" + goal.group(2) + (isDefault ? "" : " (" + goal.group(3) + ")");
            end(goal.group(4), nowNanos);
            running.put(goal.group(4), new Running(name, nowNanos));
        } else if (testClass.find()) {
            // The time of a nested class is part of that of its outer class.
            if (!testClass.group(2).contains("$")) {
                classes.merge(testClass.group(2), parseSeconds(testClass.group(1)), Duration::plus);
            }
        }
    }

    /// Adds the time that one cluster took to start.
    ///
    /// @param line a line that the test kit's `ClusterStart` has written, such as `2500 processes`
    void readClusterStart(String line) {
        String[] words = line.split(" ", 2);
        clusters.merge(words[1], Duration.ofMillis(Long.parseLong(words[0])), Duration::plus);
    }

    private void end(String module, long nowNanos) {
        Running ended = running.remove(module);
        if (ended != null) {
            goals.merge(ended.goal(), Duration.ofNanos(nowNanos - ended.startNanos()), Duration::plus);
        }
    }

    private static Duration parseSeconds(String number) {
        return Duration.ofMillis(Math.round(Double.parseDouble(number) * 1_000));
    }

    /// Returns the time of each goal, such as `compiler:testCompile`, summed over all modules. A
    /// goal ends when the next one of its module begins. Maven does not print the end of a module
    /// in a parallel build, so its last goal is not counted.
    Map<String, Duration> goals() {
        return goals;
    }

    /// Returns the time of each test class. The key is the simple class name, or the full name if
    /// several classes share the simple name.
    Map<String, Duration> classes() {
        Map<String, Long> counts =
                classes.keySet().stream().collect(Collectors.groupingBy(BuildTimes::simpleName, Collectors.counting()));
        Map<String, Duration> named = new HashMap<>();
        classes.forEach((name, time) ->
                named.put(counts.getOrDefault(simpleName(name), 0L) == 1 ? simpleName(name) : name, time));
        return named;
    }

    private static String simpleName(String name) {
        return name.substring(name.lastIndexOf('.') + 1);
    }

    /// Returns the total time that tests waited for clusters to start, by kind of member (process
    /// or in-process).
    Map<String, Duration> clusters() {
        return clusters;
    }

    private static List<Map.Entry<String, Duration>> slowestFirst(Map<String, Duration> durations) {
        return durations.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .toList();
    }

    private static double seconds(Duration duration) {
        return duration.toMillis() / 1e3;
    }

    private Duration sumOfClasses() {
        return classes().values().stream().reduce(Duration.ZERO, Duration::plus);
    }

    /// Returns the slowest classes with their share of the total; empty if none ran.
    String slowest() {
        if (classes().isEmpty()) {
            return "";
        }
        double all = seconds(sumOfClasses());
        StringBuilder text = new StringBuilder("Slowest of %d test classes, and their share of %.0f s in all:%n"
                .formatted(classes().size(), all));
        slowestFirst(classes()).stream()
                .limit(SLOWEST)
                .forEach(each -> text.append("%7.1f s %5.1f %%  %s%n"
                        .formatted(seconds(each.getValue()), 100 * seconds(each.getValue()) / all, each.getKey())));
        return text.toString();
    }

    /// Writes a Markdown page with tables for the whole run, Maven's goals and the test classes.
    void writeTo(Path file, Duration total) throws IOException {
        StringBuilder page = new StringBuilder();
        Map<String, Duration> parts =
                new HashMap<>(Map.of("whole run", total, "test classes, one after the other", sumOfClasses()));
        clusters.forEach((kind, time) -> parts.put("of that starting clusters of " + kind, time));
        appendTable(page, "part", parts);
        appendTable(page, "goal of Maven", goals);
        appendTable(page, "test class", classes());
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
