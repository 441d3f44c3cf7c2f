package io.althing.feature.kubernetes.simulation.api;

import io.althing.feature.kubernetes.controller.ControllerSettings;
import io.althing.feature.kubernetes.simulation.member.SimulatedServices;
import io.althing.feature.kubernetes.state.ObjectState;
import io.althing.simulation.Workload;
import io.althing.simulation.WorkloadContext;
import io.althing.simulation.cluster.SimMember;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A simulator workload in which clients of the Kubernetes API compete for a few objects. The
/// optional controllers are turned off.
public final class ApiWorkload implements Workload {
    private static final int FIRST_CLIENT = 901;

    private final WorkloadContext context;
    private final SimulatedServices services;
    private final List<ApiObservation> observations = new ArrayList<>();

    public ApiWorkload(WorkloadContext context) {
        this.context = context;
        this.services = new SimulatedServices(context.scheduler());
    }

    @Override
    public boolean leavesOut(String feature) {
        return feature.equals("kubernetes") && context.conditions().kubernetesClients() == 0;
    }

    @Override
    public <T> @Nullable T provide(Class<T> type, SimMember member) {
        return type == ControllerSettings.class
                ? type.cast(new ControllerSettings(Collections.emptySet(), Duration.ZERO))
                : services.provide(type, member);
    }

    @Override
    public void start() {
        for (int i = 0; i < context.conditions().kubernetesClients(); i++) {
            new ApiClient(context, services::client, observations::add, FIRST_CLIENT + i).start();
        }
    }

    @Override
    public long requests() {
        return observations.size();
    }

    @Override
    public long check() {
        if (!observations.isEmpty()) {
            observations.forEach(
                    new ApiModel(context.history(ObjectState.NUMBER).history())::check);
        }
        return observations.size();
    }
}
