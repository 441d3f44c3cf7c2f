package io.althing.bench.report;

import io.althing.bench.harness.BenchReport;
import io.althing.bench.harness.Figures;
import io.althing.bench.harness.Figures.Figure;
import io.althing.bench.report.FigureChange.Verdict;
import java.util.ArrayList;
import java.util.Collections;
import java.util.DoubleSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Collects the runs of this build and of another one, and reports how their figures differ.
public final class BuildComparison implements BenchReport {
    public static final String OTHER_BUILD = "the other build";
    static final String THIS_BUILD = "this build";

    /// A first run whose figures are ignored, because the clients are still cold.
    static final String WARM_UP = "warm-up of the clients";

    private record Runs(List<List<Figure>> ours, List<List<Figure>> theirs) {
        FigureChange change(int figure) {
            return new FigureChange(ours.getFirst().get(figure).better(), values(ours, figure), values(theirs, figure));
        }

        private static double[] values(List<List<Figure>> runs, int figure) {
            return runs.stream().mapToDouble(run -> run.get(figure).value()).toArray();
        }
    }

    private final String other;
    private final double thresholdPercent;
    private final Map<String, Runs> runsByLoad = new LinkedHashMap<>();

    /// Creates an empty comparison.
    ///
    /// @param other the name of the other build
    /// @param thresholdPercent by how much a figure must be worse to count as a regression
    public BuildComparison(String other, double thresholdPercent) {
        this.other = other;
        this.thresholdPercent = thresholdPercent;
    }

    /// Returns the order of the runs of each load. The builds swap places in each round, A B B A,
    /// so that neither gains from a machine that becomes faster or slower.
    public static List<String> order(int rounds) {
        List<String> order = new ArrayList<>(List.of(WARM_UP));
        for (int round = 0; round < rounds; round++) {
            List<String> both = List.of(THIS_BUILD, OTHER_BUILD);
            order.addAll(round % 2 == 0 ? both : both.reversed());
        }
        return order;
    }

    /// Adds a run. All runs of a load must have the same figures in the same order, and both
    /// builds must have the same number of runs in the end.
    @Override
    public void add(String load, String build, Figures figures) {
        if (!build.equals(WARM_UP)) {
            Runs runs = runsByLoad.computeIfAbsent(load, _ -> new Runs(new ArrayList<>(), new ArrayList<>()));
            (build.equals(THIS_BUILD) ? runs.ours() : runs.theirs()).add(figures.all());
        }
    }

    public boolean hasRegression() {
        return verdicts().contains(Verdict.REGRESSION);
    }

    private List<Verdict> verdicts() {
        List<Verdict> verdicts = new ArrayList<>();
        for (Runs runs : runsByLoad.values()) {
            for (int i = 0; i < runs.ours().getFirst().size(); i++) {
                verdicts.add(runs.change(i).verdict(thresholdPercent / 100));
            }
        }
        return verdicts;
    }

    /// Returns one table for each load, and a conclusion. The Markdown is readable in a terminal
    /// too.
    @Override
    public String markdown() {
        var text = new StringBuilder();
        runsByLoad.forEach((load, runs) -> {
            text.append("\n### " + load + "\n\n| mean of " + runs.ours().size() + " rounds | this build | " + other
                    + " | ratio | ratios of the rounds | 95 % interval | verdict |\n|---|--:|--:|--:|--:|--:|---|\n");
            List<Figure> figures = runs.ours().getFirst();
            for (int i = 0; i < figures.size(); i++) {
                text.append(row(figures.get(i).name(), runs.change(i)));
            }
        });
        return text + "\n" + conclusion() + "\n";
    }

    private String row(String name, FigureChange change) {
        String ratios = "- | - | -";
        if (change.hasRatio()) {
            FigureChange.Estimate ratio = change.ratio();
            DoubleSummaryStatistics rounds = change.ratios().summaryStatistics();
            ratios = String.format(
                    Locale.ROOT,
                    "%.2f | %.2f to %.2f | %.2f to %.2f",
                    ratio.mean(),
                    rounds.getMin(),
                    rounds.getMax(),
                    ratio.low(),
                    ratio.high());
        }
        return "| "
                + String.join(
                        " | ",
                        name,
                        mean(change.ours()),
                        mean(change.theirs()),
                        ratios,
                        change.verdict(thresholdPercent / 100).words)
                + " |\n";
    }

    private static String mean(double[] values) {
        double mean = FigureChange.mean(values);
        return Double.isFinite(mean) ? String.format(Locale.ROOT, Math.abs(mean) < 100 ? "%.2f" : "%,.0f", mean) : "-";
    }

    private String conclusion() {
        List<Verdict> verdicts = verdicts();
        String threshold =
                String.format(Locale.ROOT, "%.1f %%", thresholdPercent).replace(".0", "");
        int differing =
                Collections.frequency(verdicts, Verdict.WORSE) + Collections.frequency(verdicts, Verdict.BETTER);
        String result;
        if (hasRegression()) {
            result = "Regression: " + count(verdicts, Verdict.REGRESSION) + ", this build is worse than " + other
                    + " by more than " + threshold + ", and by more than the noise.";
        } else if (differing > 0) {
            result = "No regression beyond " + threshold + " was found. " + differing + " of " + verdicts.size()
                    + " figures differ by more than the noise.";
        } else {
            result = "No difference exceeds the noise.";
        }
        return verdicts.contains(Verdict.UNCLEAR)
                ? result + " However, " + count(verdicts, Verdict.UNCLEAR) + ", the noise could hide a regression of "
                        + threshold + ": use more --rounds, a longer --warm-up, or an idle machine."
                : result;
    }

    private static String count(List<Verdict> verdicts, Verdict verdict) {
        return "in " + Collections.frequency(verdicts, verdict) + " of " + verdicts.size() + " figures";
    }
}
