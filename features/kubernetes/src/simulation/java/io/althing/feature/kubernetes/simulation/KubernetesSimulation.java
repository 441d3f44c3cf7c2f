package io.althing.feature.kubernetes.simulation;

import io.althing.feature.kubernetes.simulation.api.ApiWorkload;
import io.althing.feature.kubernetes.simulation.control.ControlPlaneWorkload;
import io.althing.simulation.FeatureSimulation;
import io.althing.simulation.Workload;
import io.althing.simulation.WorkloadContext;
import io.althing.simulation.workload.Visitor;

/// Adds clients of the Kubernetes API to the simulator.
public final class KubernetesSimulation implements FeatureSimulation {
    @Override
    public Visitor visitor() {
        return new KubernetesVisitor();
    }

    @Override
    public Workload workload(WorkloadContext context) {
        return context.conditions().kubernetesNodes() > 0
                ? new ControlPlaneWorkload(context)
                : new ApiWorkload(context);
    }
}
