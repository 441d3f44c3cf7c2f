package io.althing.protocol.seata.discovery;

import java.util.EnumSet;
import java.util.Set;

/// A kind of registry in which Seata's clients can look up coordinators. Clients choose it with the
/// setting `registry.type`.
public enum Registry {
    NACOS,
    CONSUL,
    ZK,
    ETCD3;

    /// Parses a comma-separated list of registry names. A blank text gives the empty set.
    ///
    /// @throws IllegalArgumentException if a name is unknown
    public static Set<Registry> parse(String names) {
        Set<Registry> all = EnumSet.noneOf(Registry.class);
        for (String name : names.isBlank() ? new String[0] : names.split(",", -1)) {
            all.add(
                    switch (name.strip()) {
                        case "nacos" -> NACOS;
                        case "consul" -> CONSUL;
                        case "zk", "zookeeper" -> ZK;
                        case "etcd3", "etcd" -> ETCD3;
                        default ->
                            throw new IllegalArgumentException(
                                    "must name nacos, consul, zk or etcd3, not \"" + name + "\"");
                    });
        }
        return all;
    }
}
