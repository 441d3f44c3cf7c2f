package io.althing.feature.zookeeper.simulation;

import io.althing.simulation.FeatureSimulation;
import io.althing.simulation.Workload;
import io.althing.simulation.WorkloadContext;
import io.althing.simulation.workload.Visitor;

/// Adds clients of ZooKeeper's tree to the simulator.
public final class ZooKeeperSimulation implements FeatureSimulation {
    @Override
    public Visitor visitor() {
        return new ZooKeeperVisitor();
    }

    @Override
    public Workload workload(WorkloadContext context) {
        return new ZooKeeperWorkload(context);
    }
}
