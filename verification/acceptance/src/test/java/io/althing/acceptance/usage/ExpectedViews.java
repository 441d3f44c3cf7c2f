package io.althing.acceptance.usage;

import static io.althing.acceptance.usage.client.KnownActivity.READS;
import static io.althing.acceptance.usage.client.KnownActivity.WRITES;

import io.althing.acceptance.reach.client.ClientKind;
import io.althing.api.v1.ClientIdentity;
import io.althing.api.v1.NameUse;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What the views must show for the known activity of one client.
///
/// @param application empty if the protocol carries no such name
/// @param library a regular expression
/// @param uses the first element is the name that the client uses again to cause load
/// @param refused the name of the team `bank` that the client was refused; null for none
/// @param lock null if the protocol has no locks
/// @param space a prefix with the client's keys; null if the protocol stores no keys
record ExpectedViews(
        String application,
        String library,
        List<Use> uses,
        @Nullable Name refused,
        @Nullable Lock lock,
        @Nullable Name space) {
    /// The protocols without locks and those without keys. A new protocol must be in the views, or
    /// be added here.
    static final Set<String> WITHOUT_LOCKS = Set.of("dns", "apollo", "nacos", "rocketmq");

    static final Set<String> WITHOUT_KEYS =
            Set.of("dns", "apollo", "nacos", "rocketmq", "seata", "kubernetes", "terraform");

    static final String DATABASE = "jdbc:mysql://db/shop";

    record Name(String kind, String name) {}

    record Lock(String kind, String name, int waiters) {}

    /// @param requests the exact number of requests, or 0 if the client chooses it
    /// @param isOpen whether the use lasts while the client runs
    record Use(String kind, String name, NameUse.Type type, int requests, boolean isOpen) {}

    /// Returns the clients that differ in what they report. The others only find a member in another
    /// way.
    static List<ClientKind> clients() {
        return Stream.of(ClientKind.values())
                .filter(each -> each != ClientKind.REDIS_SENTINEL && each != ClientKind.SEATA_NACOS)
                .toList();
    }

    static String userOf(ClientKind client) {
        return Set.of("dns", "seata").contains(client.protocol())
                ? "anonymous@" + client.protocol()
                : "shop-" + client.id();
    }

    /// Returns whether a row of a view belongs to a client. For keys, the SDK uses etcd's API.
    static boolean isOf(ClientKind client, ClientIdentity identity) {
        return identity.getUser().equals(userOf(client))
                && (identity.getProtocol().equals(client.protocol())
                        || client == ClientKind.NATIVE && identity.getProtocol().equals("etcd"));
    }

    /// Returns the name of a client in the map: its application, its own user, or its address.
    String nameInMap(ClientKind client) {
        if (!application.isEmpty()) {
            return application;
        }
        return userOf(client).startsWith("anonymous@") ? "127.0.0.1" : userOf(client);
    }

    static ExpectedViews of(ClientKind client) {
        String application = "shop-" + client.id() + "-app";
        return switch (client) {
            case NATIVE -> sdk(application);
            case ETCD -> ofKeys("", "grpc-java.*", "key", "shop/etcd/", "etcd", 1, "bank/secret");
            case ZOOKEEPER -> ofKeys("", "", "znode", "/shop/zookeeper/", "zookeeper", 1, "/bank/secret");
            case CONSUL ->
                ofKeys("", "Apache-HttpClient.*", "consul-key", "shop/consul/", "consul", 0, "bank/secret")
                        .and(held("service", "shop-consul"), read("service", "shop-consul", 1));
            case REDIS, REDIS_SENTINEL -> redis(application);
            case DNS_UDP, DNS_TCP ->
                new ExpectedViews("", "", List.of(read("service", "shop-" + client.id(), READS)), null, null, null);
            case KUBERNETES -> kubernetes();
            case TERRAFORM -> terraform();
            case APOLLO -> apollo();
            case NACOS, NACOS_1 -> nacos(client);
            case ROCKETMQ, ROCKETMQ_CLASSIC -> rocketMq(client, application);
            case SEATA, SEATA_NACOS -> seata(application);
        };
    }

    private static ExpectedViews ofKeys(
            String application, String library, String kind, String prefix, String locks, int waiters, String refused) {
        return new ExpectedViews(
                application,
                library,
                List.of(
                        read(kind, prefix + "data", READS),
                        written(kind, prefix + "data", WRITES),
                        followed(kind, prefix + "followed"),
                        held(kind, prefix + "lock")),
                new Name(kind, refused),
                new Lock(locks, prefix + "lock", waiters),
                new Name(kind, prefix));
    }

    private static ExpectedViews sdk(String application) {
        return new ExpectedViews(
                application,
                ".*althing.*",
                List.of(
                        written("topic", "shop-native", WRITES),
                        held("lock", "shop/native/lock"),
                        read("key", "shop/native/data", READS),
                        written("key", "shop/native/data", WRITES),
                        followed("key", "shop/native/followed")),
                new Name("lock", "bank/secret"),
                new Lock("lock", "shop/native/lock", 0),
                new Name("key", "shop/native/"));
    }

    private static ExpectedViews redis(String application) {
        return new ExpectedViews(
                application,
                "jedis \\d.*",
                List.of(
                        read("redis-key", "shop:redis:data", READS),
                        written("redis-key", "shop:redis:data", WRITES),
                        followed("redis-channel", "shop:redis:followed"),
                        held("redis-key", "shop:redis:lock")),
                new Name("redis-key", "bank:secret"),
                new Lock("redis", "shop:redis:lock", 0),
                new Name("redis-key", "shop:redis:"));
    }

    private static ExpectedViews kubernetes() {
        return new ExpectedViews(
                "kubectl",
                "kubectl/.*",
                List.of(
                        read("object", "configmaps/shop/data", 0),
                        written("object", "configmaps/shop/data", WRITES),
                        followed("object", "configmaps/shop/followed"),
                        held("object", "leases.coordination.k8s.io/shop/lock")),
                new Name("object", "configmaps/bank/secret"),
                new Lock("kubernetes", "shop/lock", 0),
                null);
    }

    private static ExpectedViews terraform() {
        return new ExpectedViews(
                "",
                ".+",
                List.of(read("stack", "shop/data", 0), written("stack", "shop/data", 0), held("stack", "shop/data")),
                new Name("stack", "bank/secret"),
                new Lock("terraform", "shop/data", 0),
                null);
    }

    private static ExpectedViews apollo() {
        String file = "default/apollo/shop/default/application";
        return new ExpectedViews(
                "apollo",
                "Java.*",
                List.of(read("config", file, 0), followed("config", file), written("config", file, WRITES)),
                new Name("config", "default/apollo/bank/default/application"),
                null,
                null);
    }

    private static ExpectedViews nacos(ClientKind client) {
        String file = "default/DEFAULT_GROUP/shop/default/" + client.id();
        return new ExpectedViews(
                "shop-nacos-app",
                client == ClientKind.NACOS ? "Nacos-Java-Client:v2.*" : "Nacos-Java-Client:v1.*",
                List.of(
                        read("config", file + "-data", READS),
                        written("config", file + "-data", 0),
                        followed("config", file + "-followed"),
                        followed("service", nacosService(client)),
                        held("service", nacosService(client))),
                new Name("service", "bank@@DEFAULT_GROUP@@secret"),
                null,
                null);
    }

    static String nacosService(ClientKind client) {
        return "shop@@DEFAULT_GROUP@@" + client.id() + "-stock";
    }

    private static ExpectedViews rocketMq(ClientKind client, String group) {
        String topic = "shop-" + client.id();
        return new ExpectedViews(
                group,
                "RocketMQ .*JAVA.*\\d",
                List.of(written("topic", topic, WRITES), followed("topic", topic), followed("group", group)),
                new Name("topic", "bank-secret"),
                null,
                null);
    }

    private static ExpectedViews seata(String application) {
        return new ExpectedViews(
                application,
                "Seata 2.*",
                List.of(
                        read("database", DATABASE, READS),
                        written("database", DATABASE, WRITES),
                        new Use("database", DATABASE, NameUse.Type.HOLD, 0, true)),
                new Name("database", "bank-secret"),
                new Lock("seata", DATABASE + "^^^orders^^^1", 0),
                null);
    }

    private ExpectedViews and(Use... more) {
        return new ExpectedViews(
                application,
                library,
                Stream.concat(uses.stream(), Stream.of(more)).toList(),
                refused,
                lock,
                space);
    }

    private static Use read(String kind, String name, int requests) {
        return new Use(kind, name, NameUse.Type.READ, requests, false);
    }

    private static Use written(String kind, String name, int requests) {
        return new Use(kind, name, NameUse.Type.WRITE, requests, false);
    }

    private static Use followed(String kind, String name) {
        return new Use(kind, name, NameUse.Type.FOLLOW, 0, true);
    }

    private static Use held(String kind, String name) {
        return new Use(kind, name, NameUse.Type.HOLD, 0, false);
    }
}
