package io.althing.simulation.command;

import io.althing.simulation.run.SimulationResult;
import io.althing.simulation.run.SimulationRunner;
import io.althing.simulation.run.TraceListener;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Reduces a failing script to a smaller one that fails in the same way. It repeats three steps:
///
/// 1. End the phase with faults earlier.
/// 2. Remove half of the faults, then a quarter, and so on (Zeller's delta debugging).
/// 3. Simplify the conditions one by one.
///
/// It works on the text of the script, in which each condition and each fault is one line. The line
/// of a fault begins with `at`.
public final class Shrinker {
    private static final int RUNS_MAX = 600;
    private static final int LIKENESS_CHARS = 24;

    /// The condition lines that the shrinker tries, one at a time, in place of the script's own.
    private static final List<String> SIMPLER = List.of(
            "lockers 0",
            "watchers 0",
            "claimants 0",
            "clients 1",
            "clients 2",
            "keys 2",
            "members 3",
            "chanceShare 0.0",
            "clockDrift 0.0",
            "link-loss 0.0",
            "link-repeat 0.0",
            "link-reorder 0.0",
            "link-reset 0.0");

    /// The lines of a script, split into conditions and faults.
    private record Lines(List<String> conditions, List<String> faults) {
        static Lines of(String script) {
            List<String> lines = script.lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .toList();
            return new Lines(
                    lines.stream().filter(line -> !line.startsWith("at ")).toList(),
                    lines.stream().filter(line -> line.startsWith("at ")).toList());
        }

        String text() {
            return Stream.concat(conditions.stream(), faults.stream()).collect(Collectors.joining("\n", "", "\n"));
        }

        Lines with(String condition) {
            String name = condition.substring(0, condition.indexOf(' ') + 1);
            return new Lines(
                    conditions.stream()
                            .map(line -> line.startsWith(name) ? condition : line)
                            .toList(),
                    faults);
        }

        Lines with(List<String> fewerFaults) {
            return new Lines(conditions, List.copyOf(fewerFaults));
        }

        long number(String name) {
            return conditions.stream()
                    .filter(line -> line.startsWith(name + " "))
                    .mapToLong(line -> Long.parseLong(line.substring(name.length() + 1)))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private final SimulationRunner simulationRunner;
    private final String failure;
    private Lines best;
    private int runs;

    private Shrinker(SimulationRunner simulationRunner, String script, String failure) {
        this.simulationRunner = simulationRunner;
        this.failure = withoutNumbers(failure);
        this.best = Lines.of(script);
    }

    /// Returns the result of the smallest failing script, or empty if the given one does not fail.
    static Optional<SimulationResult> shrink(SimulationRunner simulationRunner, String script) {
        SimulationResult first = simulationRunner.run(script, TraceListener.NONE);
        String failure = first.failure();
        if (failure == null) {
            return Optional.empty();
        }
        Shrinker shrinker = new Shrinker(simulationRunner, script, failure);
        shrinker.run();
        return Optional.of(simulationRunner.run(shrinker.best.text(), TraceListener.NONE));
    }

    /// Returns the start of a failure message without its digits. Two failures count as the same if
    /// these texts are equal.
    private static String withoutNumbers(String failure) {
        String text = failure.replaceAll("[0-9]+", "");
        return text.substring(0, Math.min(LIKENESS_CHARS, text.length()));
    }

    private void run() {
        Lines before;
        do {
            before = best;
            endEarlier();
            removeFaults();
            SIMPLER.forEach(condition -> stillFails(best.with(condition)));
        } while (!best.equals(before) && runs < RUNS_MAX);
    }

    private boolean stillFails(Lines candidate) {
        if (candidate.equals(best) || runs++ >= RUNS_MAX) {
            return false;
        }
        String now = simulationRunner.run(candidate.text(), TraceListener.NONE).failure();
        if (now == null || !withoutNumbers(now).equals(failure)) {
            return false;
        }
        best = candidate;
        return true;
    }

    private void endEarlier() {
        long safetyNanos = best.number("safetyNanos");
        for (int eighths = 1; eighths < 8; eighths++) {
            long endNanos = safetyNanos * eighths / 8;
            List<String> sooner = best.faults.stream()
                    .filter(line -> Long.parseLong(line.split(" ")[1]) < endNanos)
                    .toList();
            if (stillFails(best.with(sooner).with("safetyNanos " + endNanos))) {
                return;
            }
        }
    }

    private void removeFaults() {
        for (int size = Math.max(1, best.faults.size() / 2); size >= 1; size /= 2) {
            int at = 0;
            while (at < best.faults.size()) {
                List<String> fewer = new ArrayList<>(best.faults);
                fewer.subList(at, Math.min(at + size, fewer.size())).clear();
                if (!stillFails(best.with(fewer))) {
                    at += size;
                }
            }
        }
    }
}
