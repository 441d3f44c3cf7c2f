package io.althing.cli.migrate.compose;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// An `ipv4_address` or `ipv6_address` of a service on one network.
record FixedAddress(ComposeService service, String network, String address) {
    static final List<String> KEYS = List.of("ipv4_address", "ipv6_address");

    /// Returns the addresses that disappear if one container replaces these services. It takes the
    /// first address of each family on each network.
    static List<FixedAddress> lostOf(List<ComposeService> services) {
        Map<String, String> taken = new HashMap<>();
        List<FixedAddress> lost = new ArrayList<>();
        for (ComposeService service : services) {
            service.networks().forEach((network, options) -> {
                for (String key : KEYS) {
                    String address = service.text(options.get(key));
                    if (!address.isEmpty()
                            && !taken.computeIfAbsent(network + key, _ -> address)
                                    .equals(address)) {
                        lost.add(new FixedAddress(service, network, address));
                    }
                }
            });
        }
        return lost;
    }
}
