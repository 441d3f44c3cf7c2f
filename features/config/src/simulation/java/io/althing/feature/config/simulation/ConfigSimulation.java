package io.althing.feature.config.simulation;

import io.althing.simulation.FeatureSimulation;
import io.althing.simulation.Workload;
import io.althing.simulation.WorkloadContext;
import io.althing.simulation.workload.Visitor;

/// Adds editors and readers of configuration to the simulator.
public final class ConfigSimulation implements FeatureSimulation {
    @Override
    public Visitor visitor() {
        return new ConfigVisitor();
    }

    @Override
    public Workload workload(WorkloadContext context) {
        return new ConfigWorkload(context);
    }
}
