package io.althing.feature.stacks.simulation;

import io.althing.simulation.FeatureSimulation;
import io.althing.simulation.Workload;
import io.althing.simulation.WorkloadContext;

/// Adds clients that apply a stack to the simulator.
public final class StacksSimulation implements FeatureSimulation {
    @Override
    public Workload workload(WorkloadContext context) {
        return new StacksWorkload(context);
    }
}
