package io.althing.embedded;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Lists the properties with which the starters of Spring Boot 2.7 to 4 find their servers. A starter
/// that the application lacks ignores its properties.
final class SpringProperties {
    /// Seata's clients read the addresses from a property with this prefix and the name of a cluster.
    static final String SEATA_CLUSTERS = "seata.service.grouplist.";

    private final EmbeddedCluster cluster;
    private final Map<String, String> values = new LinkedHashMap<>();

    private SpringProperties(EmbeddedCluster cluster) {
        this.cluster = cluster;
    }

    /// Returns the properties for the ports with these names.
    static Map<String, String> of(EmbeddedCluster cluster, List<String> ports) {
        SpringProperties properties = new SpringProperties(cluster);
        for (String port : ports) {
            properties.set(cluster.addresses(port, ","), "althing.embedded." + port);
            properties.addFor(port);
        }
        return Collections.unmodifiableMap(properties.values);
    }

    private void addFor(String port) {
        String list = cluster.addresses(port, ",");
        switch (port) {
            case MemberLayout.CLIENT:
                set(list, "althing.endpoints");
                break;
            case "nacos":
                set(list, "spring.cloud.nacos.server-addr", "spring.cloud.nacos.discovery.server-addr");
                set(list, "spring.cloud.nacos.config.server-addr", "spring.nacos.config.server-addr");
                set(list, "nacos.config.server-addr", "nacos.discovery.server-addr");
                set(list, "seata.registry.nacos.server-addr", "seata.config.nacos.server-addr");
                break;
            case "apollo":
                // An application's own config service would have precedence over our meta server.
                set("http://" + cluster.addresses(port, ",http://"), "apollo.meta", "apollo.config-service");
                break;
            case "seata":
                set(cluster.addresses(port, ";"), SEATA_CLUSTERS + "default");
                break;
            case "rocketmq-classic":
                set(
                        cluster.addresses(port, ";"),
                        "rocketmq.name-server",
                        "spring.cloud.stream.rocketmq.binder.name-server");
                break;
            case "redis":
                addRedis("spring.redis.");
                addRedis("spring.data.redis.");
                break;
            case "zookeeper":
                set(list, "spring.cloud.zookeeper.connect-string");
                break;
            case "consul":
                // Consul's clients know only one address.
                addFirstMember("spring.cloud.consul.", port);
                break;
            default:
                break;
        }
    }

    /// With Sentinel, a client finds another member when its own has failed.
    private void addRedis(String prefix) {
        addFirstMember(prefix, "redis");
        if (cluster.size() > 1) {
            set("mymaster", prefix + "sentinel.master");
            set(cluster.addresses("redis", ","), prefix + "sentinel.nodes");
        }
    }

    private void addFirstMember(String prefix, String port) {
        set(cluster.host(), prefix + "host");
        set(Integer.toString(cluster.protocolPort(0, port)), prefix + "port");
    }

    private void set(String value, String... names) {
        for (String name : names) {
            values.put(name, value);
        }
    }
}
