package io.althing.feature.config.simulation;

import io.althing.simulation.FeatureSimulation;
import io.althing.simulation.Workload;
import io.althing.simulation.WorkloadContext;

/// Adds editors and readers of configuration to the simulator.
public final class ConfigSimulation implements FeatureSimulation {
    @Override
    public Workload workload(WorkloadContext context) {
        return new ConfigWorkload(context);
    }
}
