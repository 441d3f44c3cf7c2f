package io.althing.acceptance.reach.client;

import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A client and the way in which it is used: one row of docs/reference/reachability.md. The name of
/// a constant begins with the name of its protocol.
public enum ClientKind {
    NATIVE("NativeUse", null),
    ETCD("EtcdUse", null),
    ZOOKEEPER("ZooKeeperUse", null),
    DNS_UDP("DnsUse", null),
    DNS_TCP("DnsUse", null),
    KUBERNETES("KubernetesUse", null),
    TERRAFORM("TerraformUse", null),
    CONSUL("ConsulUse", "clients"),
    APOLLO("ApolloUse", "clients"),
    NACOS("NacosUse", "clients"),
    NACOS_1("NacosUse", "clients-nacos-1"),
    REDIS("RedisUse", "clients"),
    REDIS_SENTINEL("RedisUse", "clients"),
    ROCKETMQ("RocketMqUse", "clients"),
    ROCKETMQ_CLASSIC("ClassicRocketMqUse", "clients"),
    SEATA("SeataUse", "clients"),
    SEATA_NACOS("SeataUse", "clients");

    private final String className;
    private final @Nullable String project;

    ClientKind(String className, @Nullable String project) {
        this.className = className;
        this.project = project;
    }

    public static ClientKind of(String id) {
        return valueOf(id.toUpperCase(Locale.ROOT).replace('-', '_'));
    }

    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public String protocol() {
        return id().split("-", 2)[0];
    }

    /// Returns the name of the [ClientUse] that runs this client.
    public String className() {
        return className;
    }

    /// Returns the Maven project that names the client's libraries, or null if the class path of
    /// the tests has them.
    public @Nullable String project() {
        return project;
    }

    /// Returns the name of the client if it is a program.
    public Optional<String> program() {
        return Optional.ofNullable(this == KUBERNETES ? "kubectl" : this == TERRAFORM ? "tofu" : null);
    }
}
