package io.althing.feature.consul.simulation;

import io.althing.simulation.FeatureSimulation;
import io.althing.simulation.Workload;
import io.althing.simulation.WorkloadContext;
import io.althing.simulation.workload.Visitor;

/// Adds clients of Consul's keys, sessions and locks to the simulator.
public final class ConsulSimulation implements FeatureSimulation {
    @Override
    public Visitor visitor() {
        return new ConsulVisitor();
    }

    @Override
    public Workload workload(WorkloadContext context) {
        return new ConsulWorkload(context);
    }
}
