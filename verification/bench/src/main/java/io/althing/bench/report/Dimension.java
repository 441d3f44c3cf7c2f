package io.althing.bench.report;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/// A parameter in which runs differ, which becomes the x axis of a plot.
///
/// @param word the dimension's name in file names
/// @param title the label of the axis, with the unit
/// @param stop returns the value of this parameter in a run
/// @param implied the `word` of another dimension that depends on this one, and so may differ
///     within a plot too; empty if there is none
record Dimension<R>(String word, String title, ToDoubleFunction<R> stop, String implied) {
    Dimension(String word, String title, ToDoubleFunction<R> stop) {
        this(word, title, stop, "");
    }

    Plot.Axis axis() {
        return new Plot.Axis(title, false);
    }

    /// Groups the runs that differ only in this dimension. Groups with a single value of it are
    /// left out.
    ///
    /// @param kind returns the kind of a run; runs of different kinds are never in one group
    /// @param all all dimensions of the runs
    List<List<R>> alike(List<R> runs, Function<R, String> kind, List<Dimension<R>> all) {
        Map<List<Object>, List<R>> alike = new LinkedHashMap<>();
        runs.forEach(run -> alike.computeIfAbsent(rest(run, kind, all), any -> new ArrayList<>())
                .add(run));
        return alike.values().stream()
                .filter(some -> some.stream().mapToDouble(stop).distinct().count() > 1)
                .toList();
    }

    private List<Object> rest(R run, Function<R, String> kind, List<Dimension<R>> all) {
        List<Object> rest = new ArrayList<>(List.of(kind.apply(run)));
        all.stream()
                .filter(other -> !other.equals(this) && !other.word.equals(implied))
                .forEach(other -> rest.add(other.stop.applyAsDouble(run)));
        return rest;
    }

    /// Returns one line for each system, which maps each value of this dimension to the median
    /// result. A system without results has no line.
    ///
    /// @param value returns the result of a run, or NaN if it is unknown
    Map<String, SortedMap<Double, Double>> lines(List<R> runs, Function<R, String> system, ToDoubleFunction<R> value) {
        Map<String, SortedMap<Double, List<R>>> all = new LinkedHashMap<>();
        runs.stream()
                .filter(run -> Double.isFinite(value.applyAsDouble(run)))
                .forEach(run -> all.computeIfAbsent(system.apply(run), any -> new TreeMap<>())
                        .computeIfAbsent(stop.applyAsDouble(run), any -> new ArrayList<>())
                        .add(run));
        Map<String, SortedMap<Double, Double>> lines = new LinkedHashMap<>();
        all.forEach((name, stops) -> {
            SortedMap<Double, Double> line = new TreeMap<>();
            stops.forEach((at, some) -> line.put(at, LoadSummary.median(some, value)));
            lines.put(name, line);
        });
        return lines;
    }
}
