package io.althing.feature.messaging.simulation;

import io.althing.simulation.FeatureSimulation;
import io.althing.simulation.Workload;
import io.althing.simulation.WorkloadContext;
import io.althing.simulation.workload.Visitor;

/// Adds producers and consumers of messages to the simulator.
public final class MessagingSimulation implements FeatureSimulation {
    @Override
    public Visitor visitor() {
        return new MessagingVisitor();
    }

    @Override
    public Workload workload(WorkloadContext context) {
        return new ClusterMessaging(
                context.scheduler(),
                context.cluster(),
                context.recorder(),
                context.conditions().messagingClients());
    }
}
