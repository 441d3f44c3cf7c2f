package io.althing.bench.report;

import io.althing.bench.trial.Measurement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/// Formats trials, with one table for each: a row per measurement, a column per system.
public final class TrialTable {
    private static final String ALTHING = "althing";

    private TrialTable() {}

    /// Returns Markdown, which is readable in a terminal too.
    public static String of(List<TrialRun> runs) {
        Map<String, List<TrialRun>> byTitle = new LinkedHashMap<>();
        runs.forEach(run ->
                byTitle.computeIfAbsent(title(run), any -> new ArrayList<>()).add(run));
        StringBuilder text = new StringBuilder();
        byTitle.forEach((title, its) -> text.append(table(title, its)));
        return text.toString();
    }

    private static String title(TrialRun run) {
        return String.format(
                Locale.ROOT,
                "%s, %d member%s: %s",
                run.trial(),
                run.members(),
                run.members() == 1 ? "" : "s",
                run.title());
    }

    private static String table(String title, List<TrialRun> runs) {
        Map<String, List<TrialRun>> bySystem =
                runs.stream().collect(Collectors.groupingBy(TrialRun::system, LinkedHashMap::new, Collectors.toList()));
        StringBuilder text = new StringBuilder();
        text.append("\n### ").append(title).append("\n\n");
        text.append(LoadTable.runs(bySystem.values().iterator().next().size()));
        text.append(" In brackets: how much better althing is.\n\n| |");
        bySystem.keySet().forEach(system -> text.append(' ').append(system).append(" |"));
        text.append("\n|---|").append("---:|".repeat(bySystem.size())).append('\n');
        List<Measurement> measurements = runs.getFirst().measurements();
        for (int i = 0; i < measurements.size(); i++) {
            text.append("| ").append(measurements.get(i).name()).append(" |");
            double althing = bySystem.containsKey(ALTHING) ? median(bySystem.get(ALTHING), i) : Double.NaN;
            for (Map.Entry<String, List<TrialRun>> each : bySystem.entrySet()) {
                double value = median(each.getValue(), i);
                String better = each.getKey().equals(ALTHING)
                        ? ""
                        : better(measurements.get(i).better(), althing, value);
                text.append(' ').append(number(value)).append(better).append(" |");
            }
            text.append('\n');
        }
        return text.toString();
    }

    private static String better(Measurement.Better better, double althing, double other) {
        double ratio = switch (better) {
            case HIGHER -> althing / other;
            case LOWER -> other / althing;
            case NEITHER -> Double.NaN;
        };
        return Double.isFinite(ratio) ? String.format(Locale.ROOT, " (%.2f ×)", ratio) : "";
    }

    /// Formats a value with about three significant digits. NaN, which means that the system does
    /// not support the operation, becomes a dash.
    private static String number(double value) {
        if (Double.isNaN(value)) {
            return "-";
        }
        double size = Math.abs(value);
        String format = size >= 100 || value == Math.rint(value) ? "%,.0f" : size >= 10 ? "%.1f" : "%.2f";
        return String.format(Locale.ROOT, format, value);
    }

    private static double median(List<TrialRun> runs, int figure) {
        return LoadSummary.median(runs, run -> run.measurements().get(figure).value());
    }
}
