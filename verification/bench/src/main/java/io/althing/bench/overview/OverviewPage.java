package io.althing.bench.overview;

import io.althing.bench.harness.Figures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.DoubleStream;

/// Saves each turn in a file beside the page, and renders the page, its chart and the READMEs'
/// table from that file. So a run can be continued, and a single row can be repeated.
///
/// A turn has a name such as `etcd.althing`. Each of its figures is a line such as
/// `etcd.althing.requests/s=11414`.
final class OverviewPage {
    static final String PUBLISHED = "docs/understand/performance/overview.md";
    static final List<String> READMES = List.of("README.md", "README.zh.md");

    private static final String HEADER =
            "# The figures of the page beside this file. Written by ./althing bench overview.";
    private static final int REASON_CHARACTERS_MAX = 300;

    /// The accepted deviation from a fixed rate. A rate that is too high counts too, because the
    /// system was then still working off earlier requests.
    private static final double RATE_TOLERANCE = 0.05;

    private final Path page;
    private final String stem;
    private final String origin;
    private final SortedMap<String, String> saved = new TreeMap<>();

    /// Reads the saved turns, if there are any.
    ///
    /// @param origin says with which code, when and where new turns are measured
    OverviewPage(Path page, String origin) throws IOException {
        this.page = page;
        this.stem = String.valueOf(page.getFileName()).replaceFirst("\\.md$", "");
        this.origin = origin;
        Path file = page.resolveSibling(stem + ".figures");
        for (String line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
            String[] parts = line.split("=", 2);
            if (parts.length == 2) {
                saved.put(parts[0], parts[1]);
            } else if (!line.isBlank() && !line.startsWith("#")) {
                throw new IOException(file + " is damaged: correct or delete the line '" + line + "'");
            }
        }
    }

    void add(String turn, String system, Figures figures) throws IOException {
        saved.remove(turn.substring(0, turn.indexOf('.')) + ".failure");
        saved.put(turn + ".system", system);
        saved.put(turn + ".origin", origin);
        figures.all().forEach(figure -> saved.put(turn + "." + figure.name(), Figures.exact(figure.value())));
        write();
    }

    void addFailure(String row, String reason) throws IOException {
        String line = reason.replaceAll("[\\s|`<>\\[\\]]+", " ").strip();
        saved.put(row + ".failure", line.substring(0, Math.min(line.length(), REASON_CHARACTERS_MAX)));
        write();
    }

    void forget(String row) {
        saved.keySet().removeIf(key -> key.startsWith(row + "."));
    }

    boolean isFinished(String turn) {
        return saved.containsKey(turn + ".system");
    }

    private boolean isFinished(OverviewRow row) {
        return OverviewRow.SIDES.stream().allMatch(side -> isFinished(row.name() + "." + side));
    }

    double number(String key) {
        return Double.parseDouble(saved.getOrDefault(key, "NaN"));
    }

    void write() throws IOException {
        List<String> lines = new ArrayList<>(List.of(HEADER));
        saved.forEach((key, value) -> lines.add(key + "=" + value));
        Files.createDirectories(page.resolveSibling("."));
        // Replace the file in one step, so that an interrupted run leaves a complete file.
        Path written = Files.write(page.resolveSibling(stem + ".new"), lines);
        Files.move(written, page.resolveSibling(stem + ".figures"), StandardCopyOption.ATOMIC_MOVE);
        Files.writeString(page.resolveSibling(stem + ".svg"), chart());
        Files.writeString(page, markdown());
    }

    String chart() {
        return RatioChart.svg(OverviewRow.TRAFFIC.stream()
                .filter(this::isFinished)
                .map(row -> new RatioChart.Bars(row.title(), ratio(row, "cold requests/s"), ratio(row, "requests/s")))
                .toList());
    }

    private double ratio(OverviewRow row, String figure) {
        return number(row.name() + ".althing." + figure) / ofPeer(row, figure);
    }

    private double ofPeer(OverviewRow row, String figure) {
        return number(row.name() + ".peer." + figure);
    }

    String markdown() throws IOException {
        return template().render("overview.md");
    }

    /// Returns a README in which the table with the same first line is replaced by the current one.
    String updatedReadme(Path checkout, String file) throws IOException {
        String table = template().render(file);
        String header = table.substring(0, table.indexOf('\n') + 1);
        Matcher old = Pattern.compile(Pattern.quote(header) + "(?:\\|.*\\n)*")
                .matcher(Files.readString(checkout.resolve(file)));
        if (!old.find()) {
            throw new IOException(file + " has no table for the figures: add one that begins with " + header);
        }
        return old.replaceFirst(Matcher.quoteReplacement(table));
    }

    /// Returns a template with the saved figures, and with the values that follow from them.
    PageTemplate template() {
        Map<String, String> values = new HashMap<>(saved);
        values.put("stem", stem);
        values.put("origins", origins());
        values.entrySet()
                .removeIf(each -> each.getKey().endsWith(".failures")
                        && !each.getKey().startsWith("restart.")
                        && each.getValue().equals("0"));
        for (OverviewRow row : OverviewRow.ALL) {
            values.put(row.name() + ".title", row.title());
            values.put(row.name() + ".load", row.load());
            if (!isFinished(row)) {
                values.putIfAbsent(row.name() + ".failure", "it was not chosen or has not run yet");
            }
            for (String side : OverviewRow.SIDES) {
                String turn = row.name() + "." + side;
                values.put(turn + ".warning", missesRate(turn + ".fixed") ? "**not the rate**" : "");
            }
        }
        if (isFinished(OverviewRow.MIXED)) {
            compareMix(values);
        }
        return new PageTemplate(values);
    }

    private boolean missesRate(String prefix) {
        return Math.abs(number(prefix + " requests/s") / number(prefix + " due/s") - 1) > RATE_TOLERANCE;
    }

    /// Returns a line of a table for each origin. The most frequent one does not list its turns.
    private String origins() {
        Map<String, List<String>> turns = new TreeMap<>();
        saved.forEach((key, value) -> {
            if (key.endsWith(".origin")) {
                turns.computeIfAbsent(value, _ -> new ArrayList<>()).add(key.replace(".origin", ""));
            }
        });
        List<String> lines = new ArrayList<>();
        turns.entrySet().stream()
                .sorted(Comparator.comparingInt(each -> -each.getValue().size()))
                .forEach(each -> {
                    String names = lines.isEmpty() ? "all" : "except " + String.join(", ", each.getValue());
                    lines.add("| " + names + " | " + each.getKey() + " |");
                });
        return String.join("\n", lines);
    }

    /// Compares the parts of the mixed load on both sides.
    private void compareMix(Map<String, String> values) {
        List<OverviewRow> parts =
                OverviewRow.TRAFFIC.stream().filter(OverviewRow::isInMix).toList();
        List<String> behind = new ArrayList<>();
        for (String side : OverviewRow.SIDES) {
            for (OverviewRow row : parts) {
                for (String figure : List.of("due/s", "p50 ms", "p99 ms")) {
                    values.put(row.name() + ".mixed." + side + "." + figure, Figures.exact(inMix(side, row, figure)));
                }
                if (missesRate("mixed." + side + "." + row.load())) {
                    behind.add((side.equals(OverviewRow.OURS) ? "Althing" : "the peers") + " (" + row.name() + ")");
                }
            }
            putRange(values, "mixed." + side + ".p99", parts.stream().mapToDouble(row -> inMix(side, row, "p99 ms")));
        }
        double due = parts.stream()
                .mapToDouble(row -> inMix(OverviewRow.OURS, row, "due/s"))
                .sum();
        long faster = parts.stream()
                .filter(row -> inMix(OverviewRow.OURS, row, "p99 ms") < inMix(OverviewRow.PEER, row, "p99 ms"))
                .count();
        values.put("mixed.due", Figures.exact(due));
        values.put("mixed.behind", String.join(", ", behind));
        values.put("mixed.loads", Integer.toString(parts.size()));
        values.put("mixed.fasterLoads", Long.toString(faster));
    }

    private double inMix(String side, OverviewRow row, String figure) {
        return number("mixed." + side + "." + row.load() + " " + figure);
    }

    private static void putRange(Map<String, String> values, String name, DoubleStream numbers) {
        DoubleSummaryStatistics range = numbers.summaryStatistics();
        values.put(name + "Min", Figures.exact(range.getMin()));
        values.put(name + "Max", Figures.exact(range.getMax()));
    }
}
