package io.althing.feature.keys.simulation;

import io.althing.simulation.FeatureSimulation;
import io.althing.simulation.Workload;
import io.althing.simulation.WorkloadContext;
import io.althing.simulation.workload.Visitor;
import java.io.PrintStream;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.function.ToIntFunction;

/// Adds the commands `keys`, `steps` and `operator` to the simulator. They run the SDK's blocking
/// code, so they have runs of their own, and the other runs leave the feature out.

public final class KeysSimulation implements FeatureSimulation {
    private static final int MISUSED = 2;

    @Override
    public Visitor visitor() {
        return new KeysVisitor();
    }

    @Override
    public Workload workload(WorkloadContext context) {
        return new Workload() {
            @Override
            public void start() {}

            @Override
            public boolean leavesOut(String feature) {
                return feature.equals("keys");
            }
        };
    }

    @Override
    public Map<String, ToIntFunction<List<String>>> commands(PrintStream out) {
        return Map.of(
                "keys",
                arguments -> run("keys", KeysSimulation::countKeys, arguments, out),
                "steps",
                arguments -> run("steps", StepRun::run, arguments, out),
                "operator",
                arguments -> run("operator", StepRun::runWithOperator, arguments, out));
    }

    private static Map<String, Long> countKeys(long seed) {
        KeysRun.Summary summary = KeysRun.run(seed);
        var counts =
                new TreeMap<>(Map.of("slices moved", summary.moves(), "dependencies checked", summary.dependencies()));
        summary.endings().forEach((ending, number) -> counts.put("transactions " + ending, number));
        return counts;
    }

    /// @param one runs one seed, and returns how often each thing has happened
    private static int run(String name, LongFunction<Map<String, Long>> one, List<String> arguments, PrintStream out) {
        if (arguments.size() > 2 || !arguments.stream().allMatch(each -> each.matches("[0-9]{1,9}"))) {
            out.println("usage: ./althing sim " + name + " [SEEDS [FIRST-SEED]]");
            return MISUSED;
        }
        long count = arguments.isEmpty() ? 100 : Long.parseLong(arguments.getFirst());
        long first = arguments.size() < 2 ? 1 : Long.parseLong(arguments.getLast());
        var sums = new TreeMap<String, Long>();
        for (long seed = first; seed < first + count; seed++) {
            try {
                one.apply(seed).forEach((what, number) -> sums.merge(what, number, Long::sum));
            } catch (AssertionError e) {
                out.println("seed " + seed + " fails: " + e.getMessage() + "\nrepeat it with: ./althing sim " + name
                        + " 1 " + seed);
                return 1;
            }
        }
        out.println(count + " seeds passed");
        sums.forEach((what, number) -> out.printf(Locale.ROOT, "%,12d %s%n", number, what));
        return 0;
    }
}
