package io.althing.feature.kubernetes.simulation;

import io.althing.feature.kubernetes.simulation.control.ControlPlaneWorkload;
import io.althing.simulation.FeatureSimulation;
import io.althing.simulation.Workload;
import io.althing.simulation.WorkloadContext;

/// Adds clients of the Kubernetes API to the simulator.
public final class KubernetesSimulation implements FeatureSimulation {
    @Override
    public Workload workload(WorkloadContext context) {
        if (context.conditions().kubernetesNodes() > 0) {
            return new ControlPlaneWorkload(context);
        }
        return new Workload() {
            @Override
            public void start() {}

            @Override
            public boolean leavesOut(String feature) {
                return feature.equals("kubernetes") && context.conditions().kubernetesClients() == 0;
            }
        };
    }
}
