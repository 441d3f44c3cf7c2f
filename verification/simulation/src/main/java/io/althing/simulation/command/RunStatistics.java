package io.althing.simulation.command;

import io.althing.simulation.run.SimulationResult;
import java.util.SortedMap;
import java.util.TreeMap;

/// The totals of many runs.
///
/// @param marks how often each rare state was reached, by name; states that were never reached are
///     absent
record RunStatistics(
        long seeds,
        SortedMap<Long, SimulationResult> failures,
        long simulatedNanos,
        long events,
        long operations,
        long checks,
        long lostUpdates,
        long undecided,
        SortedMap<String, Long> faults,
        SortedMap<String, Long> marks) {
    static final RunStatistics NONE =
            new RunStatistics(0, new TreeMap<>(), 0, 0, 0, 0, 0, 0, new TreeMap<>(), new TreeMap<>());

    RunStatistics plus(long seed, SimulationResult run) {
        var failed = new TreeMap<>(failures);
        if (!run.isGood()) {
            failed.put(seed, run);
        }
        return new RunStatistics(
                seeds + 1,
                failed,
                simulatedNanos + run.simulatedNanos(),
                events + run.events(),
                operations + run.operations(),
                checks + run.checks(),
                lostUpdates + run.lostUpdates(),
                undecided + run.undecided(),
                sum(faults, run.faults()),
                sum(marks, run.marks()));
    }

    private static SortedMap<String, Long> sum(SortedMap<String, Long> first, SortedMap<String, Long> second) {
        var sum = new TreeMap<>(first);
        second.forEach((name, count) -> sum.merge(name, count, Long::sum));
        return sum;
    }

    double simulatedHours() {
        return simulatedNanos / 3.6e12;
    }
}
