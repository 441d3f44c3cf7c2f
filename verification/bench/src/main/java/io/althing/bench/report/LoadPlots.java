package io.althing.bench.report;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Creates the plots of load runs: their results over each parameter that differs.
final class LoadPlots {
    private static final Plot.Axis ANSWERS = new Plot.Axis("responses per second", false);
    private static final Plot.Axis SLOW = new Plot.Axis("p99, ms", true);
    private static final Plot.Axis MILLIS = new Plot.Axis("ms", true);
    private static final Plot.Axis PERCENT = new Plot.Axis("share of faster responses, %", false);
    private static final double[] PERCENTILES = {50, 90, 99, 99.9, 99.99};

    /// The dimension of the request rate. Runs with different rates may also differ in their number
    /// of outstanding requests.
    private static final Dimension<LoadRun> RATE = new Dimension<>(
            "rate", "requests due each second", loadRun -> loadRun.loadProfile().rate(), "outstanding");

    private static final List<Dimension<LoadRun>> DIMENSIONS = List.of(
            new Dimension<>(
                    "outstanding",
                    "concurrent requests",
                    loadRun -> loadRun.loadProfile().outstanding()),
            RATE,
            new Dimension<>(
                    "value",
                    "bytes of a value",
                    loadRun -> loadRun.loadProfile().valueBytes()),
            new Dimension<>("keys", "keys", loadRun -> loadRun.loadProfile().keys()),
            new Dimension<>("members", "members", LoadRun::members));

    private LoadPlots() {}

    /// Returns all plots for these runs, by file name.
    static Map<String, Plot> of(List<LoadRun> loadRuns) {
        Map<String, Plot> plots = new LinkedHashMap<>();
        for (Dimension<LoadRun> across : DIMENSIONS) {
            for (List<LoadRun> some : across.alike(
                    loadRuns, loadRun -> loadRun.loadProfile().workload().label(), DIMENSIONS)) {
                plots.put(free(plots, name(some.getFirst()) + "-" + across.word()), over(across, some));
            }
        }
        for (List<LoadRun> same : LoadTable.byLoad(loadRuns).values()) {
            plots.put(free(plots, name(same.getFirst()) + "-percentiles"), percentiles(same));
        }
        return plots;
    }

    private static String name(LoadRun loadRun) {
        return loadRun.loadProfile().workload().label() + "-" + loadRun.members();
    }

    /// Returns the name, with a number appended if it is taken.
    static String free(Map<String, Plot> taken, String wanted) {
        String name = wanted;
        for (int i = 2; taken.containsKey(name); i++) {
            name = wanted + "-" + i;
        }
        return name;
    }

    private static Plot over(Dimension<LoadRun> across, List<LoadRun> loadRuns) {
        boolean isRate = across.equals(RATE);
        return new Plot(
                across.axis(),
                isRate ? SLOW : ANSWERS,
                across.lines(
                        loadRuns,
                        LoadRun::system,
                        loadRun -> isRate
                                ? loadRun.loadResult().millis(99)
                                : loadRun.loadResult().perSecond()));
    }

    private static Plot percentiles(List<LoadRun> loadRuns) {
        Map<String, SortedMap<Double, Double>> lines = new LinkedHashMap<>();
        for (LoadRun loadRun : loadRuns) {
            lines.computeIfAbsent(loadRun.system(), any -> new TreeMap<>());
        }
        lines.forEach((system, line) -> {
            List<LoadRun> its = loadRuns.stream()
                    .filter(loadRun -> loadRun.system().equals(system))
                    .toList();
            for (double percentile : PERCENTILES) {
                line.put(
                        percentile,
                        LoadSummary.median(its, loadRun -> loadRun.loadResult().millis(percentile)));
            }
        });
        return new Plot(PERCENT, MILLIS, lines);
    }
}
