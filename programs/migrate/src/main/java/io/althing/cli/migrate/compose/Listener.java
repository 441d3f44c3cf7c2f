package io.althing.cli.migrate.compose;

/// The flags of `althing serve` that set the port of a protocol. The converted Compose file uses
/// them, so that Althing listens on the ports of the services that it replaces.
enum Listener {
    ETCD("", "listen-client-urls", "http", 2379),
    ZOOKEEPER("zookeeper", "zookeeper-listen-urls", "tcp", 2181),
    CONSUL("consul", "consul-listen-urls", "tcp", 8500),
    DNS_TCP("dns", "dns-listen-tcp", "tcp", 8600),
    DNS_UDP("dns", "dns-listen-udp", "udp", 8600),
    NACOS("nacos", "nacos-listen-urls", "tcp", 8848),
    NACOS_GRPC("nacos", "nacos-grpc-listen-urls", "tcp", 9848),
    APOLLO("apollo", "apollo-listen-urls", "tcp", 8080),
    SEATA("seata", "seata-listen-urls", "tcp", 8091),
    ROCKETMQ_CLASSIC("rocketmq", "rocketmq-classic-listen-urls", "tcp", 9876),
    ROCKETMQ_GRPC("rocketmq", "rocketmq-listen-urls", "tcp", 8081),
    REDIS("redis", "redis-listen-urls", "tcp", 6379);

    /// The name in `--protocols`, which is empty for a protocol that is always on.
    final String protocol;

    final String flag;
    final String scheme;
    final int usualPort;

    Listener(String protocol, String flag, String scheme, int usualPort) {
        this.protocol = protocol;
        this.flag = flag;
        this.scheme = scheme;
        this.usualPort = usualPort;
    }

    /// A port on which the member must listen in place of a service.
    record Binding(Listener listener, int port) {}

    Binding at(int port) {
        return new Binding(this, port);
    }

    Binding atPortOf(ComposeService service, String settingNames) {
        return at(service.port(settingNames, usualPort));
    }
}
