package io.althing.protocol.seata.discovery;

import java.util.EnumSet;
import java.util.Set;

/// A value of Seata's `registry.type`.
public enum Registry {
    NACOS,
    CONSUL,
    ZK,
    ETCD3;

    /// @param names separated by commas; empty for none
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
