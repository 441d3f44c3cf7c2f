package io.althing.feature.stacks.simulation;

import io.althing.simulation.FeatureSimulation;
import io.althing.simulation.Workload;
import io.althing.simulation.WorkloadContext;
import io.althing.simulation.workload.Visitor;

/// Adds clients that apply a stack to the simulator.
public final class StacksSimulation implements FeatureSimulation {
    @Override
    public Visitor visitor() {
        return new StacksVisitor();
    }

    @Override
    public Workload workload(WorkloadContext context) {
        return new StacksWorkload(context);
    }
}
