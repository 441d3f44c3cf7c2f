package io.althing.server.config;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Parses etcd's flag `--feature-gates`. As in etcd, an unknown gate is an error, because a
/// misspelt gate would silently leave a check turned off.
final class FeatureGates {
    static final String INITIAL_CORRUPT_CHECK = "InitialCorruptCheck";
    static final String COMPACT_HASH_CHECK = "CompactHashCheck";

    /// The gates that turn on lease checkpoints. `AllAlpha` includes them.
    private static final Set<String> REFUSED = Set.of("AllAlpha", "LeaseCheckpoint", "LeaseCheckpointPersist");

    /// The gates that may be on. Apart from the two checks, they only tune etcd's internals.
    private static final Set<String> ACCEPTED = Set.of(
            INITIAL_CORRUPT_CHECK,
            COMPACT_HASH_CHECK,
            "AllBeta",
            "FastLeaseKeepAlive",
            "PriorityRequest",
            "SetMemberLocalAddr",
            "StopGRPCServiceOnDefrag",
            "TxnModeWriteWithSharedBuffer");

    private FeatureGates() {}

    /// Returns the names of the gates that are turned on.
    ///
    /// @param gates entries of the form `NAME=true` or `NAME=false`
    static Set<String> enabled(List<String> gates, ConfigErrors errors) {
        Set<String> enabled = new TreeSet<>();
        for (String gate : gates) {
            String[] pair = gate.split("=", 2);
            String name = pair[0].strip();
            if (pair.length < 2) {
                errors.add("--feature-gates: " + name + " needs a value, as in " + name + "=true");
            } else if (EtcdOnlyFlags.isFalse(pair[1].strip())) {
                enabled.remove(name);
            } else if (REFUSED.contains(name)) {
                errors.add("--feature-gates: " + name + " is not supported: " + EtcdOnlyFlags.NO_CHECKPOINTS);
            } else if (ACCEPTED.contains(name)) {
                enabled.add(name);
            } else {
                errors.add("--feature-gates: " + name + " is not a gate of etcd: correct its name, or remove it");
            }
        }
        return enabled;
    }
}
