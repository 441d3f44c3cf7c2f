package io.althing.simulation.command;

import io.althing.simulation.run.SimulationResult;
import java.util.SortedMap;
import java.util.TreeMap;

/// Adds up the results of many runs. Thread-safe.
final class RunStatistics {
    private final SortedMap<Long, SimulationResult> failures = new TreeMap<>();
    private final SortedMap<String, Long> faults = new TreeMap<>();
    private final SortedMap<String, Long> marks = new TreeMap<>();
    private long seeds;
    private long simulatedNanos;
    private long events;
    private long operations;
    private long checks;
    private long lostUpdates;
    private long undecided;

    synchronized void add(long seed, SimulationResult simulationResult) {
        seeds++;
        simulatedNanos += simulationResult.simulatedNanos();
        events += simulationResult.events();
        operations += simulationResult.operations();
        checks += simulationResult.checks();
        lostUpdates += simulationResult.lostUpdates();
        undecided += simulationResult.undecided();
        simulationResult.faults().forEach((name, count) -> faults.merge(name, count, Long::sum));
        simulationResult.marks().forEach((name, count) -> marks.merge(name, count, Long::sum));
        if (!simulationResult.isGood()) {
            failures.put(seed, simulationResult);
        }
    }

    synchronized Totals sum() {
        return new Totals(
                seeds,
                new TreeMap<>(failures),
                simulatedNanos,
                events,
                operations,
                checks,
                lostUpdates,
                undecided,
                new TreeMap<>(faults),
                new TreeMap<>(marks));
    }

    /// A snapshot of the totals of all runs so far.
    ///
    /// @param marks how often each rare state was reached, by name; states that were never reached
    ///     are absent
    record Totals(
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
        double simulatedHours() {
            return simulatedNanos / 3.6e12;
        }
    }
}
