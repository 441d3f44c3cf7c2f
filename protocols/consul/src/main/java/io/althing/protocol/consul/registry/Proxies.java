package io.althing.protocol.consul.registry;

import io.althing.feature.registry.service.RegistrationRules;
import io.althing.feature.registry.state.Registered;
import io.althing.feature.registry.state.model.Instance;
import io.althing.feature.registry.state.model.ServiceInstance;
import io.althing.store.module.AsciiCase;
import java.util.ArrayList;
import java.util.List;

/// Finds the instances that accept service mesh connections for a service: its proxies, and its own
/// instances that support the mesh natively.
public final class Proxies {
    private Proxies() {}

    public static List<Registered<ServiceInstance>> of(String service, RegistryReader reader) {
        var found = new ArrayList<Registered<ServiceInstance>>();
        for (String each : reader.view().serviceNames("").toList()) {
            for (Registered<ServiceInstance> instance : reader.instances(each)) {
                if (isFor(service, instance.value().definition())) {
                    found.add(instance);
                }
            }
        }
        return found;
    }

    private static boolean isFor(String service, Instance instance) {
        String wanted = AsciiCase.lower(service);
        if (!wanted.isEmpty() && wanted.equals(AsciiCase.lower(RegistrationRules.destination(instance)))) {
            return true;
        }
        return wanted.equals(AsciiCase.lower(instance.service()))
                && RegistrationRules.consulFields(instance)
                        .at("/Connect/Native")
                        .asText()
                        .equals("true");
    }
}
