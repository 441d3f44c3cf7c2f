package io.althing.cli.migrate.compose;

import io.althing.cli.migrate.compose.Listener.Binding;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A system that Althing can replace: how to recognise its services, and where they listen.
enum Middleware {
    NACOS("Nacos", "nacos(-server)?|rnacos", 8848),
    APOLLO("Apollo", "apollo-(configservice|adminservice|portal|quick-start)", 0),
    SEATA("Seata", "seata(-server)?", 8091),
    ROCKETMQ("RocketMQ", "rocketmq(-(namesrv|nameserver|broker|proxy))?", 9876),
    ZOOKEEPER("ZooKeeper", "(cp-)?zookeeper", 2181),
    ETCD("etcd", "etcd", 2379),
    CONSUL("Consul", "consul", 8500),
    REDIS("Redis", "redis|valkey", 6379);

    private static final Pattern RUNS_CLIENT = Pattern.compile("mqadmin|tools\\.sh|zkCli|zookeeper-shell|etcdctl"
            + "|(redis|valkey)-(cli|benchmark)|consul (kv|acl|config|connect|services|watch)|^(kv|connect) |curl ");
    private static final Pattern RUNS_SERVER = Pattern.compile(
            "mq(namesrv|broker|proxy)|zkServer|(^|[ /])etcd( |$)|(redis|valkey)-server|\\bagent\\b|startup\\.sh");
    private static final Pattern SEATA_REGISTRY =
            Pattern.compile("(?i)registry(?:[._]|\\s*[:{]\\s*)type\\s*[:=]\\s*[\"']?(\\w+)");
    private static final int NACOS_GRPC_OFFSET = 1000;
    private static final int BROKER_PORT = 10_911;
    private static final int PROXY_CLASSIC_PORT = 8080;
    private static final int PORTAL_PORT = 8070;

    final String title;
    /// The port by which a service of this system is suspected, or 0 if other programs use it too.
    final int typicalPort;

    private final String images;

    Middleware(String title, String images, int typicalPort) {
        this.title = title;
        this.images = images;
        this.typicalPort = typicalPort;
    }

    /// Returns the name in options and in the structured output.
    String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// Recognises a service by its image. A name such as `shop-nacos` could also be that of an
    /// application, so it counts only together with the system's port.
    static Optional<Middleware> of(ComposeService service) {
        String image = service.image().replaceFirst(":.*", "");
        // A project that builds its own server from a JDK names the result after the system.
        String built =
                service.text(service.get("image")).replaceFirst(".*/", "").replaceFirst("[:@].*", "");
        return Arrays.stream(values())
                .filter(each -> image.matches(each.images)
                        || (built.matches("(.*[-_])?(" + each.images + ")") && service.declares(each.typicalPort)))
                .findFirst();
    }

    /// Returns whether a service only uses the system's image for a client, such as `redis-cli`.
    static boolean runsClient(ComposeService service) {
        String command = service.commandLine();
        return RUNS_CLIENT.matcher(command).find()
                && !RUNS_SERVER.matcher(command).find();
    }

    /// Returns the `registry.type` of Seata's server.
    static String seataRegistry(ComposeService service) {
        Matcher type = SEATA_REGISTRY.matcher(service.settings());
        return type.find() ? type.group(1).toLowerCase(Locale.ROOT) : "file";
    }

    /// Returns the ports of a service that its clients use.
    List<Binding> bindings(ComposeService service) {
        return switch (this) {
            case NACOS -> {
                Binding http = Listener.NACOS.atPortOf(
                        service, "NACOS_(?:APPLICATION|SERVER)_PORT|nacos\\.server\\.main\\.port|server\\.port");
                yield List.of(http, Listener.NACOS_GRPC.at(http.port() + NACOS_GRPC_OFFSET));
            }
            case APOLLO -> apolloBindings(service);
            case SEATA -> List.of(Listener.SEATA.atPortOf(service, "SEATA_PORT|service-port"));
            case ROCKETMQ -> rocketMqBindings(service);
            case ZOOKEEPER ->
                List.of(Listener.ZOOKEEPER.atPortOf(service, "ZOO_PORT(?:_NUMBER)?|ZOOKEEPER_CLIENT_PORT|clientPort"));
            case ETCD ->
                Pattern.compile(":(\\d{1,5})(?=,|/|$)")
                        .matcher(service.setting("listen-client-urls|ETCD_LISTEN_CLIENT_URLS")
                                .orElse(":" + typicalPort))
                        .results()
                        .map(port -> Listener.ETCD.at(Integer.parseInt(port.group(1))))
                        .toList();
            case CONSUL ->
                List.of(
                        Listener.CONSUL.atPortOf(service, "http-port"),
                        Listener.DNS_TCP.atPortOf(service, "dns-port"),
                        Listener.DNS_UDP.atPortOf(service, "dns-port"));
            case REDIS -> List.of(Listener.REDIS.atPortOf(service, "port|(?:REDIS|VALKEY)_PORT_NUMBER"));
        };
    }

    /// The member serves the config service's API and the portal's open API on each of its ports.
    private static List<Binding> apolloBindings(ComposeService service) {
        String names = "SERVER_PORT|server\\.port";
        String image = service.image();
        if (image.contains("adminservice")) {
            return List.of();
        }
        if (image.contains("quick-start")) {
            return List.of(Listener.APOLLO.at(Listener.APOLLO.usualPort), Listener.APOLLO.at(PORTAL_PORT));
        }
        return List.of(Listener.APOLLO.at(
                service.port(names, image.contains("portal") ? PORTAL_PORT : Listener.APOLLO.usualPort)));
    }

    /// The member is name server and broker on each of its classic ports.
    private static List<Binding> rocketMqBindings(ComposeService service) {
        String role = service.commandLine() + " " + service.image();
        boolean isBroker = role.contains("broker");
        boolean isProxy = role.contains("proxy");
        List<Binding> bindings = new ArrayList<>();
        if (isBroker) {
            bindings.add(Listener.ROCKETMQ_CLASSIC.at(brokerPort(service)));
        }
        if (!isBroker && !isProxy) {
            bindings.add(Listener.ROCKETMQ_CLASSIC.atPortOf(service, "listenPort"));
        } else if (role.contains("mqnamesrv")) {
            bindings.add(Listener.ROCKETMQ_CLASSIC.at(Listener.ROCKETMQ_CLASSIC.usualPort));
        }
        if (isProxy) {
            bindings.add(Listener.ROCKETMQ_GRPC.atPortOf(service, "grpcServerPort"));
            int classic = service.port("remotingListenPort", PROXY_CLASSIC_PORT);
            if (service.declares(classic)) {
                bindings.add(Listener.ROCKETMQ_CLASSIC.at(classic));
            }
        }
        return bindings;
    }

    static int brokerPort(ComposeService service) {
        return service.port("listenPort", BROKER_PORT);
    }

    /// Returns why a service of this system cannot be replaced without a decision of the user.
    Optional<String> obstacle(ComposeService service) {
        String tls = "(?:ETCD_CERT_FILE|cert[-_]file|tls-port|https-port|secureClientPort|ZOO_TLS_CLIENT_ENABLE"
                + "|(?:REDIS|VALKEY)_TLS_ENABLED|server\\.ssl\\.enabled|nacos\\.remote\\.server\\.rpc\\.tls\\.enable)";
        if (service.setting(tls)
                .filter(value -> !value.matches("false|no|0|-1"))
                .isPresent()) {
            return Optional.of("it serves TLS, which this command does not set up");
        }
        if (this != REDIS) {
            return Optional.empty();
        }
        if (service.setting("cluster-enabled").filter("yes"::equals).isPresent()) {
            return Optional.of("it is a node of a Redis Cluster, which Althing does not imitate");
        }
        if (service.settings().matches("(?s).*(--sentinel|-sentinel\\b|sentinel monitor).*")
                || service.setting("replicaof|slaveof|REDIS_REPLICATION_MODE").isPresent()) {
            return Optional.of("it is a replica or a Sentinel, which this command does not convert");
        }
        return service.setting("loadmodule").map(_ -> "it loads a module, which Althing cannot do");
    }
}
