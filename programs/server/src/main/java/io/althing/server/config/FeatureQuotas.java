package io.althing.server.config;

import io.althing.node.StorageQuota;
import io.althing.platform.feature.Features;
import io.althing.store.module.StateMachineModule;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Parses the value of `--feature-quota-bytes`.
final class FeatureQuotas {
    private FeatureQuotas() {}

    /// Returns the quotas by the name of the module, and reports each entry that is not valid.
    static Map<String, Long> parse(List<String> entries, ConfigErrors errors) {
        var quotas = new TreeMap<String, Long>();
        for (String entry : entries) {
            String[] parts = entry.split("=", 2);
            List<String> names = Stream.concat(
                            Stream.of(StorageQuota.AUDIT),
                            Features.stateMachines().all().stream().map(StateMachineModule::name))
                    .sorted()
                    .toList();
            if (parts.length != 2 || !parts[1].matches("-?[1-9]\\d{0,17}")) {
                errors.add("--feature-quota-bytes has '" + entry
                        + "': write NAME=BYTES, such as redis=1073741824, or NAME=-1 for no quota");
            } else if (!names.contains(parts[0])) {
                errors.add("--feature-quota-bytes names '" + parts[0] + "', which is not a feature: choose from "
                        + String.join(", ", names) + ". For etcd's keys, set --quota-backend-bytes");
            } else {
                quotas.put(parts[0], Long.parseLong(parts[1]));
            }
        }
        return quotas;
    }
}
