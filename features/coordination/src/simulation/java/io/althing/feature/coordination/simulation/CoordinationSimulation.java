package io.althing.feature.coordination.simulation;

import io.althing.simulation.FeatureSimulation;
import io.althing.simulation.Workload;
import io.althing.simulation.WorkloadContext;
import io.althing.simulation.workload.Visitor;

/// Adds clients of locks, semaphores, elections and counters to the simulator.
public final class CoordinationSimulation implements FeatureSimulation {
    @Override
    public Visitor visitor() {
        return new CoordinationVisitor();
    }

    @Override
    public Workload workload(WorkloadContext context) {
        return new CoordinationWorkload(context);
    }
}
