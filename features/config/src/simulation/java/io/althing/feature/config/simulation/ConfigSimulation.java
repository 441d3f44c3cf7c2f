package io.althing.feature.config.simulation;

import io.althing.feature.config.state.ConfigModule;
import io.althing.simulation.FeatureSimulation;
import io.althing.simulation.Workload;
import io.althing.simulation.WorkloadContext;
import io.althing.simulation.workload.ModuleClients;

/// Adds editors and readers of configuration to the simulator.
public final class ConfigSimulation implements FeatureSimulation {
    @Override
    public Workload workload(WorkloadContext context) {
        var requests = new ConfigRequests(context.cluster()::timeMillis);
        return new Workload() {
            @Override
            public void start() {
                int clients = context.conditions().configClients();
                new ModuleClients(context.scheduler(), context.recorder(), requests, 301, clients).start();
            }

            @Override
            public long check() {
                var config =
                        new ConfigCheck(context.history(ConfigModule.NUMBER).history(), requests);
                config.check(context.recorder().calls());
                return config.checked();
            }
        };
    }
}
