package io.althing.feature.redis.simulation;

import io.althing.simulation.FeatureSimulation;
import io.althing.simulation.Workload;
import io.althing.simulation.WorkloadContext;

/// Adds clients of Redis' locks, counters and transactions to the simulator.
public final class RedisSimulation implements FeatureSimulation {
    @Override
    public Workload workload(WorkloadContext context) {
        return new RedisWorkload(context);
    }
}
