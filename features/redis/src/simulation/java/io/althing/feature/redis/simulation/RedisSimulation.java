package io.althing.feature.redis.simulation;

import io.althing.simulation.FeatureSimulation;
import io.althing.simulation.Workload;
import io.althing.simulation.WorkloadContext;
import io.althing.simulation.workload.Visitor;

/// Adds clients of Redis' locks, counters and transactions to the simulator.
public final class RedisSimulation implements FeatureSimulation {
    @Override
    public Visitor visitor() {
        return new RedisVisitor();
    }

    @Override
    public Workload workload(WorkloadContext context) {
        return new RedisWorkload(context);
    }
}
