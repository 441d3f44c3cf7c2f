package io.althing.feature.consul;

import io.althing.feature.consul.state.ConsulModule;
import io.althing.platform.feature.Feature;
import io.althing.store.module.StateMachineModule;
import java.util.List;

/// Consul's keys, sessions and prepared queries. Only Consul's protocol and DNS serve them.
public final class ConsulFeature implements Feature {
    @Override
    public String name() {
        return "consul";
    }

    @Override
    public List<StateMachineModule> stateMachines() {
        return List.of(ConsulModule.MACHINE);
    }
}
