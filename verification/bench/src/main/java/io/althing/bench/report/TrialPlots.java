package io.althing.bench.report;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;

/// Creates the plots of trials: each measurement over each parameter that differs.
final class TrialPlots {
    /// If the largest value exceeds the smallest by more than this factor, the y axis is
    /// logarithmic, so that small values stay distinguishable.
    private static final double FAR_APART = 30;

    private static final List<Dimension<TrialRun>> DIMENSIONS = List.of(
            new Dimension<>("keys", "keys", run -> run.scale().loadProfile().keys()),
            new Dimension<>(
                    "value",
                    "bytes of a value",
                    run -> run.scale().loadProfile().valueBytes()),
            new Dimension<>("watchers", "watchers", run -> run.scale().watchers()),
            new Dimension<>("leases", "leases", run -> run.scale().leases()),
            new Dimension<>("sessions", "sessions", run -> run.scale().sessions()),
            new Dimension<>("waiters", "waiters", run -> run.scale().waiters()),
            new Dimension<>("members", "members", TrialRun::members));

    private TrialPlots() {}

    /// Returns all plots for these runs, by file name.
    static Map<String, Plot> of(List<TrialRun> runs) {
        Map<String, Plot> plots = new LinkedHashMap<>();
        for (Dimension<TrialRun> across : DIMENSIONS) {
            across.alike(runs, TrialRun::trial, DIMENSIONS).forEach(some -> draw(across, some, plots));
        }
        return plots;
    }

    private static void draw(Dimension<TrialRun> across, List<TrialRun> runs, Map<String, Plot> plots) {
        TrialRun first = runs.getFirst();
        for (int i = 0; i < first.measurements().size(); i++) {
            int figure = i;
            String title = first.measurements().get(figure).name();
            Map<String, SortedMap<Double, Double>> lines = across.lines(
                    runs,
                    TrialRun::system,
                    run -> run.measurements().get(figure).value());
            if (differs(lines)) {
                String name = String.join(
                        "-",
                        first.trial(),
                        Integer.toString(first.members()),
                        across.word(),
                        title.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-"));
                plots.put(LoadPlots.free(plots, name), new Plot(across.axis(), up(title, lines), lines));
            }
        }
    }

    /// Returns whether the lines contain different values. A constant needs no plot, because the
    /// table shows it.
    private static boolean differs(Map<String, SortedMap<Double, Double>> lines) {
        return lines.values().stream()
                        .flatMap(line -> line.values().stream())
                        .distinct()
                        .count()
                > 1;
    }

    private static Plot.Axis up(String figure, Map<String, SortedMap<Double, Double>> lines) {
        double[] sorted = lines.values().stream()
                .flatMap(line -> line.values().stream())
                .mapToDouble(Double::doubleValue)
                .sorted()
                .toArray();
        return new Plot.Axis(figure, sorted[0] > 0 && sorted[sorted.length - 1] / sorted[0] > FAR_APART);
    }
}
