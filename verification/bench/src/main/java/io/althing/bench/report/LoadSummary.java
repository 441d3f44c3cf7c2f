package io.althing.bench.report;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/// The results of one system with one load. `errors` is the sum over all runs, and the rates and
/// times are medians.
///
/// @param cpuMicros CPU time of all members per response
/// @param writtenBytes bytes written to disks by all members per response
/// @param stolen the share of CPU time that the host gave to other virtual machines
public record LoadSummary(
        String system,
        int runs,
        double perSecond,
        double medianMillis,
        double slowMillis,
        double cpuMicros,
        double residentMiB,
        double writtenBytes,
        double stolen,
        long errors) {
    /// Summarizes the runs of one system with one load.
    private static LoadSummary of(String system, List<LoadRun> loadRuns) {
        return new LoadSummary(
                system,
                loadRuns.size(),
                median(loadRuns, loadRun -> loadRun.loadResult().perSecond()),
                median(loadRuns, loadRun -> loadRun.loadResult().millis(50)),
                median(loadRuns, loadRun -> loadRun.loadResult().millis(99)),
                median(
                        loadRuns,
                        loadRun -> perAnswer(
                                        loadRun, (double) loadRun.processUsage().cpuNanos())
                                / 1e3),
                median(loadRuns, loadRun -> loadRun.processUsage().residentBytes() / (double) (1 << 20)),
                median(
                        loadRuns,
                        loadRun -> perAnswer(
                                loadRun, (double) loadRun.processUsage().writtenBytes())),
                median(loadRuns, LoadRun::stolen),
                loadRuns.stream()
                        .mapToLong(loadRun -> loadRun.loadResult().errors())
                        .sum());
    }

    /// Returns one summary for each system, in the order of their first runs.
    static List<LoadSummary> of(Collection<LoadRun> loadRuns) {
        Map<String, List<LoadRun>> bySystem = new LinkedHashMap<>();
        loadRuns.forEach(loadRun -> bySystem.computeIfAbsent(loadRun.system(), any -> new ArrayList<>())
                .add(loadRun));
        List<LoadSummary> loadSummaries = new ArrayList<>();
        bySystem.forEach((system, its) -> loadSummaries.add(of(system, its)));
        return loadSummaries;
    }

    private static double perAnswer(LoadRun loadRun, double sum) {
        return sum / Math.max(1, loadRun.loadResult().answers());
    }

    static <R> double median(List<R> runs, ToDoubleFunction<R> figure) {
        double[] sorted = runs.stream().mapToDouble(figure).sorted().toArray();
        int middle = sorted.length / 2;
        return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
    }
}
