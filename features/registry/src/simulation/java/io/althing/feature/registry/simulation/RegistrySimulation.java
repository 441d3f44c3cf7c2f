package io.althing.feature.registry.simulation;

import io.althing.simulation.FeatureSimulation;
import io.althing.simulation.Workload;
import io.althing.simulation.WorkloadContext;
import io.althing.simulation.workload.Visitor;

/// Adds owners of service instances to the simulator.
public final class RegistrySimulation implements FeatureSimulation {
    @Override
    public Visitor visitor() {
        return new RegistryVisitor();
    }

    @Override
    public Workload workload(WorkloadContext context) {
        return new RegistryWorkload(context);
    }
}
