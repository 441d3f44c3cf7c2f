package io.althing.bench.report;

import io.althing.bench.load.LoadProfile;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Formats all runs, with one table for each load.
public final class LoadTable {
    private static final String ALTHING = "althing";
    private static final String HEAD =
            "| system | answers/s | althing is | p50 ms | p99 ms | CPU µs each | resident MiB | written B each "
                    + "| stolen % |\n"
                    + "|---|---:|---:|---:|---:|---:|---:|---:|---:|\n";

    private LoadTable() {}

    /// Returns the parameters of a run's load as one line.
    static String title(LoadRun any) {
        LoadProfile loadProfile = any.loadProfile();
        return String.format(
                Locale.ROOT,
                "%s, %d member%s, %d connection%s, %s, values of %d B, %,d keys",
                loadProfile.workload().label(),
                any.members(),
                any.members() == 1 ? "" : "s",
                loadProfile.connections(),
                loadProfile.connections() == 1 ? "" : "s",
                loadProfile.rate() > 0
                        ? String.format(Locale.ROOT, "%,.0f due a second", loadProfile.rate())
                        : loadProfile.outstanding() + " outstanding",
                loadProfile.valueBytes(),
                loadProfile.keys());
    }

    /// Groups runs by load, in the order of the first run of each.
    static Map<String, List<LoadRun>> byLoad(List<LoadRun> loadRuns) {
        Map<String, List<LoadRun>> byLoad = new LinkedHashMap<>();
        loadRuns.forEach(loadRun ->
                byLoad.computeIfAbsent(title(loadRun), any -> new ArrayList<>()).add(loadRun));
        return byLoad;
    }

    /// Describes how many runs the values are based on.
    static String runs(int runs) {
        return (runs == 1 ? "One run each" : "Medians of " + runs + " runs") + ", one system after the other.";
    }

    /// Returns Markdown, which is readable in a terminal too.
    public static String of(List<LoadRun> loadRuns) {
        StringBuilder text = new StringBuilder();
        byLoad(loadRuns).forEach((title, its) -> {
            List<LoadSummary> loadSummaries = LoadSummary.of(its);
            text.append("\n### ")
                    .append(title)
                    .append("\n\n")
                    .append(runs(loadSummaries.getFirst().runs()))
                    .append("\n\n")
                    .append(HEAD);
            double althing = loadSummaries.stream()
                    .filter(loadSummary -> loadSummary.system().equals(ALTHING))
                    .mapToDouble(LoadSummary::perSecond)
                    .findFirst()
                    .orElse(0);
            loadSummaries.forEach(loadSummary -> text.append(row(loadSummary, althing)));
        });
        return text.toString();
    }

    private static String row(LoadSummary loadSummary, double althing) {
        return String.format(
                Locale.ROOT,
                "| %s%s | %,.0f | %s | %.2f | %.2f | %.1f | %,.0f | %,.0f | %.0f |%n",
                loadSummary.system(),
                loadSummary.errors() == 0 ? "" : String.format(Locale.ROOT, " (%,d errors)", loadSummary.errors()),
                loadSummary.perSecond(),
                loadSummary.system().equals(ALTHING) || althing == 0
                        ? ""
                        : String.format(Locale.ROOT, "%.2f ×", althing / loadSummary.perSecond()),
                loadSummary.medianMillis(),
                loadSummary.slowMillis(),
                loadSummary.cpuMicros(),
                loadSummary.residentMiB(),
                loadSummary.writtenBytes(),
                100 * loadSummary.stolen());
    }
}
