package io.althing.feature.tasks.simulation;

import io.althing.simulation.FeatureSimulation;
import io.althing.simulation.Workload;
import io.althing.simulation.WorkloadContext;
import io.althing.simulation.workload.Visitor;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;

/// Adds nodes with actors to the simulator, and the command `./althing sim references [SEEDS]`.
public final class TasksSimulation implements FeatureSimulation {
    private static final int SEEDS = 5_000;

    @Override
    public Visitor visitor() {
        return new TasksVisitor();
    }

    @Override
    public Workload workload(WorkloadContext context) {
        return new ActorWorkload(context);
    }

    @Override
    public Map<String, ToIntFunction<List<String>>> commands(PrintStream out) {
        return Map.of("references", arguments -> {
            int seeds = arguments.isEmpty() ? SEEDS : Integer.parseInt(arguments.getFirst());
            long references = 0;
            for (int seed = 1; seed <= seeds; seed++) {
                try {
                    references += ReferenceRun.run(seed);
                } catch (AssertionError e) {
                    out.println("seed " + seed + ": " + e.getMessage());
                    return 1;
                }
            }
            out.println(seeds + " runs with " + references + " references: no object was freed early or left behind");
            return 0;
        });
    }
}
