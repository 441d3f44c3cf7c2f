package io.althing.usage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.althing.api.v1.ActivityGrpc;
import io.althing.api.v1.ActivityLoadRequest;
import io.althing.api.v1.ActivityUseRequest;
import io.althing.api.v1.ConfigNamespace;
import io.althing.api.v1.ConfigsGrpc;
import io.althing.api.v1.GetConfigRequest;
import io.althing.api.v1.HeldLocksGrpc;
import io.althing.api.v1.ListHeldLocksRequest;
import io.althing.api.v1.NameUse;
import io.althing.api.v1.NamespaceSettings;
import io.althing.api.v1.PutNamespaceSettingsRequest;
import io.althing.api.v1.WatchConfigRequest;
import io.althing.api.v1.WatchedConfig;
import io.althing.client.Althing;
import io.althing.client.Waiting;
import io.althing.client.config.ConfigAdmin;
import io.althing.client.config.ConfigFile;
import io.althing.client.config.ConfigName;
import io.althing.testkit.TestCluster;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.PutOption;
import io.grpc.ManagedChannelBuilder;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.redisson.Redisson;
import org.redisson.config.Config;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisPubSub;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.params.SortingParams;

/// Checks the rarer cases of docs/reference/client-reports.md, without authentication.
/// `EveryProtocolViewsTest` checks the usual cases of all protocols.
@Timeout(180)
@Tag("extended")
class ProtocolReportsTest {
    private static TestCluster cluster;
    private static Althing althing;

    @BeforeAll
    static void start() {
        cluster = TestCluster.inJvm(1)
                .withProtocols("redis", "zookeeper", "consul", "dns", "nacos", "apollo")
                .startAll();
        althing = cluster.connect();
    }

    @AfterAll
    static void stop() {
        althing.close();
        cluster.close();
    }

    @Test
    void aLockOfRedissonIsHeldByItsApplication() {
        var config = new Config();
        config.useSingleServer()
                .setAddress("redis://127.0.0.1:" + cluster.protocolPort(0, "redis"))
                .setClientName("billing")
                .setTimeout(60_000)
                .setConnectTimeout(60_000)
                .setConnectionMinimumIdleSize(1);
        var redisson = Redisson.create(config);
        try {
            redisson.getLock("invoice").lock(10, TimeUnit.MINUTES);

            awaitUses("redis-key", "invoice", "HOLD billing 0");
            var locks = ListHeldLocksRequest.newBuilder().addKinds("redis").build();
            assertThat(althing.call(HeldLocksGrpc.getListMethod(), locks)
                            .await()
                            .getLocksList())
                    .extracting(lock -> lock.getName().toStringUtf8())
                    .contains("invoice");
        } finally {
            redisson.shutdown(0, 10, TimeUnit.SECONDS);
        }
    }

    @Test
    void aPatternFollowsTheChannelsWithItsPrefixUntilItIsUnsubscribed() throws Exception {
        var subscriber = new JedisPubSub() {};
        try (Jedis redis = redis("mailer")) {
            Thread thread = Thread.ofVirtual().start(() -> redis.psubscribe(subscriber, "news.*"));
            awaitUses("redis-channel", "news.sport", "FOLLOW mailer 1");
            assertThat(uses("redis-channel", "newsletter")).isEmpty();

            subscriber.punsubscribe();
            thread.join();

            awaitUses("redis-channel", "news.sport", "FOLLOW mailer 0");
        }
    }

    @Test
    void theProbeOfALibraryIsNoError() {
        try (Jedis redis = redis("prober")) {
            for (String subcommand : List.of("MAINT_NOTIFICATIONS", "MAINT_NOTIFICATIONS", "NOSUCH")) {
                assertThatThrownBy(() -> redis.sendCommand(Protocol.Command.CLIENT, subcommand, "ON"))
                        .isInstanceOf(JedisDataException.class);
            }
            // The commands of one connection are reported in their order.
            redis.get("probed");
            awaitUses("redis-key", "probed", "READ prober 0");
            var request = ActivityLoadRequest.newBuilder().setLimit(100).build();
            assertThat(althing.call(ActivityGrpc.getLoadMethod(), request)
                            .await()
                            .getClientsList())
                    .filteredOn(each -> each.getClient().getApplication().equals("prober"))
                    .singleElement()
                    .satisfies(each -> assertThat(each.getErrors()).isEqualTo(1));
        }
    }

    @Test
    void aBlockingPopFollowsItsKeyWhileItWaits() throws Exception {
        try (Jedis worker = redis("worker");
                Jedis producer = redis("producer")) {
            Thread thread = Thread.ofVirtual().start(() -> worker.blpop(0, "jobs"));
            awaitUses("redis-key", "jobs", "FOLLOW worker 1");

            producer.rpush("jobs", "first");
            thread.join();

            awaitUses("redis-key", "jobs", "FOLLOW worker 0", "WRITE producer 0", "WRITE worker 0");
        }
    }

    @Test
    void theErrorOfAnUnknownCommandDoesNotShowItsWords() {
        try (Jedis redis = redis("careless")) {
            assertThatThrownBy(() -> redis.sendCommand(() -> "my-password".getBytes(UTF_8)))
                    .isInstanceOf(JedisDataException.class);
        }

        var request = ActivityLoadRequest.newBuilder()
                .setProtocol("redis")
                .setLimit(200)
                .build();
        var load = althing.call(ActivityGrpc.getLoadMethod(), request).await();
        assertThat(load.getErrorsList())
                .anyMatch(errors -> errors.getOperation().equals("unknown command"));
        assertThat(load.toString()).doesNotContainIgnoringCase("my-password");
    }

    @Test
    void aDubboConsumerIsNamedByItsNodeAndFollowsWhatIsBelowARecursiveWatch() throws Exception {
        var client = new ZooKeeper("127.0.0.1:" + cluster.protocolPort(0, "zookeeper"), 40_000, _ -> {});
        try {
            String url = "/consumer%3A%2F%2F192.0.2.1%2FStock%3Fapplication%3Dorders%26side%3Dconsumer";
            client.create(url, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            client.addWatch("/dubbo", AddWatchMode.PERSISTENT_RECURSIVE);

            awaitUses("znode", "/dubbo/Stock/providers", "FOLLOW orders 1");
            assertThat(uses("znode", "/dubbo2")).isEmpty();

            client.removeAllWatches("/dubbo", Watcher.WatcherType.Any, false);

            awaitUses("znode", "/dubbo/Stock/providers", "FOLLOW orders 0");
        } finally {
            client.close();
        }
    }

    @Test
    void aLookupInAnotherCaseCountsForTheRegisteredService() throws Exception {
        consul("stock", "PUT", "agent/service/register", "{'Name': 'STOCK'}");
        consul("shop", "GET", "health/service/stock", "");
        consul("operator", "POST", "query", "{'Name': 'any-stock', 'Service': {'Service': 'stock'}}");
        consul("planner", "GET", "query/any-stock/execute", "");
        resolve("stock.service.consul.");

        awaitUses("service", "STOCK", "HOLD stock 0", "READ shop 0", "READ planner 0", "READ  0");
    }

    @Test
    void aLookupOfAClusterIpReadsItsService() throws Exception {
        consul(
                "controller",
                "PUT",
                "catalog/register",
                "{'Node': 'web.shop.svc', 'Address': '10.96.0.7', 'NodeMeta': {'kubernetes-namespace': 'shop'}}");

        assertThat(resolve("web.shop.svc.cluster.local.")).contains("10.96.0.7");

        awaitUses("service", "web.shop.svc", "READ  0");
    }

    @Test
    void aHeartbeatOfConsulHoldsTheServiceOfItsCheck() throws Exception {
        consul("deployer", "PUT", "agent/service/register", "{'Name': 'mail', 'Check': {'TTL': '10m'}}");

        consul("mail", "PUT", "agent/check/pass/service:mail", "");

        awaitUses("service", "mail", "HOLD mail 0");
    }

    @Test
    void theRenewalOfALeaseHoldsItsKeys() throws Exception {
        try (Client etcd = Client.builder().endpoints(cluster.endpoint(0)).build()) {
            // With a shorter TTL, only a sample of the renewals is reported.
            long lease = etcd.getLeaseClient().grant(3_600).get().getID();
            var key = ByteSequence.from("providers/1", UTF_8);
            etcd.getKVClient()
                    .put(key, key, PutOption.builder().withLeaseId(lease).build())
                    .get();

            etcd.getLeaseClient().keepAliveOnce(lease).get();
        }

        awaitUses("key", "providers/1", "HOLD  0");
    }

    @Test
    void aResumedSessionStillHoldsItsEphemeralNodes() throws Exception {
        String address = "127.0.0.1:" + cluster.protocolPort(0, "zookeeper");
        String path = "/provider%3A%2F%2F192.0.2.1%2FMail%3Fapplication%3Dmail";
        var first = new ZooKeeper(address, 40_000, _ -> {});
        first.create(path, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        // This stops the client without closing its session.
        first.getTestable().injectSessionExpiration();

        var second = new ZooKeeper(address, 40_000, _ -> {}, first.getSessionId(), first.getSessionPasswd());
        try {
            second.exists("/", false);

            Waiting.until(() ->
                    rows("znode", path).stream().mapToLong(NameUse::getRequests).sum() > 1);
            assertThat(uses("znode", path)).containsExactly("HOLD mail 0");
        } finally {
            second.close();
        }
    }

    @Test
    void theKeysInTheOptionsOfRedisAreUsedToo() {
        try (Jedis redis = redis("ranker")) {
            redis.sort("players", new SortingParams().by("score:*").get("profile:*->name"), "ranking");
            redis.sendCommand(Protocol.Command.GEORADIUS, "places", "0", "0", "1", "km", "STORE", "nearby");
        }

        awaitUses("redis-key", "ranking", "WRITE ranker 0");
        awaitUses("redis-key", "score:7", "READ ranker 0");
        awaitUses("redis-key", "profile:7", "READ ranker 0");
        awaitUses("redis-key", "nearby", "WRITE ranker 0");
    }

    @Test
    void aClientOfSpringCloudConfigReadsEachOfItsSources() throws Exception {
        String parent = publishWithParent(ConfigName.of("cart", "application").environment("test"));
        publish(ConfigName.of("application", "application"));

        send(HttpRequest.newBuilder(URI.create(cluster.endpoint(0) + "/config/cart/test")));

        awaitUses("config", "default/cart/test/default/application", "READ cart 0");
        awaitUses("config", "default/application/default/default/application", "READ cart 0");
        awaitUses("config", parent, "READ cart 0");
    }

    @Test
    void aClientOfNacosReadsWhatItsFileInherits() throws Exception {
        String parent = publishWithParent(ConfigName.of("DEFAULT_GROUP", "a.properties"));

        send(request("nacos", "/nacos/v1/cs/configs?group=DEFAULT_GROUP&dataId=a.properties", "reader"));
        send(request("nacos", "/nacos/v1/cs/configs/listener", "listener")
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString("Listening-Configs=a.properties%02DEFAULT_GROUP%02%01")));

        awaitUses("config", parent, "READ reader 0", "READ listener 0");
    }

    @Test
    void prometheusReadsTheServiceOfNacosThatItNames() throws Exception {
        send(request("nacos", "/nacos/v1/ns/instance?serviceName=meter&ip=192.0.2.1&port=80&ephemeral=false", "meter")
                .POST(HttpRequest.BodyPublishers.noBody()));

        send(request("nacos", "/nacos/prometheus/namespaceId/public/service/meter", "prometheus"));

        awaitUses("service", "meter", "READ prometheus 0");
    }

    @Test
    void aLongPollOfApolloFollowsWhatItsNamespaceInherits() throws Exception {
        String parent = publishWithParent(ConfigName.of("till", "application"));
        String known = URLEncoder.encode("[{\"namespaceName\":\"application\",\"notificationId\":-1}]", UTF_8);

        send(request(
                "apollo", "/notifications/v2?appId=till&cluster=east&dataCenter=north&notifications=" + known, "till"));

        for (String path :
                List.of("default/till/default/north/application", "default/till/default/default/application", parent)) {
            assertThat(rows("config", path)).as(path).anyMatch(use -> use.getType() == NameUse.Type.FOLLOW);
        }
    }

    @Test
    void aWatchThatResumesFollowsWhatItsNamespaceInherits() throws Exception {
        var name = ConfigName.of("ledger", "application");
        String parent = publishWithParent(name);
        var get = GetConfigRequest.newBuilder().setNamespace(message(name)).build();
        var known = althing.call(ConfigsGrpc.getGetMethod(), get).await();
        var channel = ManagedChannelBuilder.forTarget(cluster.endpoint(0).getAuthority())
                .usePlaintext()
                .build();
        try {
            var watch = ConfigsGrpc.newBlockingV2Stub(channel).watch();
            watch.write(WatchConfigRequest.newBuilder()
                    .addAdd(WatchedConfig.newBuilder()
                            .setNamespace(message(name))
                            .setKnownVersion(known.getVersion())
                            .setKnownRevision(known.getRevision()))
                    .build());

            awaitUses("config", parent, "FOLLOW  1");
        } finally {
            channel.shutdownNow();
        }
    }

    /// Publishes a namespace that inherits from another one, and returns the path of that parent.
    private static String publishWithParent(ConfigName name) {
        var parent = ConfigName.of("base-of-" + name.application(), name.name()).environment(name.environment());
        publish(parent);
        publish(name);
        var settings = PutNamespaceSettingsRequest.newBuilder()
                .setNamespace(message(name))
                .setSettings(NamespaceSettings.newBuilder().setParent(message(parent)));
        althing.call(ConfigsGrpc.getPutSettingsMethod(), settings.build()).await();
        return parent.path();
    }

    private static void publish(ConfigName name) {
        var file = new ConfigFile(ConfigFile.Format.PROPERTIES, name.application() + "=1");
        althing.configAdmin()
                .publish(List.of(new ConfigAdmin.Publication(name, file, ConfigAdmin.ANY)), "")
                .await();
    }

    private static ConfigNamespace message(ConfigName name) {
        return ConfigNamespace.newBuilder()
                .setApplication(name.application())
                .setEnvironment(name.environment())
                .setName(name.name())
                .build();
    }

    private static String resolve(String name) throws Exception {
        var resolver = new SimpleResolver(new InetSocketAddress("127.0.0.1", cluster.protocolPort(0, "dns")));
        resolver.setTCP(true);
        resolver.setTimeout(Duration.ofMinutes(1));
        return resolver.send(Message.newQuery(Record.newRecord(Name.fromString(name), Type.A, DClass.IN)))
                .toString();
    }

    /// @param body JSON with single quotes
    private static void consul(String application, String method, String path, String body) throws Exception {
        send(request("consul", "/v1/" + path, application)
                .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"'))));
    }

    private static HttpRequest.Builder request(String protocol, String path, String application) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + cluster.protocolPort(0, protocol) + path))
                .header("althing-application", application);
    }

    private static void send(HttpRequest.Builder request) throws Exception {
        try (var http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        }
    }

    private static Jedis redis(String name) {
        return new Jedis(
                new HostAndPort("127.0.0.1", cluster.protocolPort(0, "redis")),
                DefaultJedisClientConfig.builder()
                        .clientName(name)
                        .timeoutMillis(60_000)
                        .build());
    }

    private static List<NameUse> rows(String kind, String name) {
        var request = ActivityUseRequest.newBuilder().setKind(kind).setName(ByteString.copyFromUtf8(name));
        return althing.call(ActivityGrpc.getUseMethod(), request.build())
                .await()
                .getUsesList();
    }

    /// Returns the type, the application and the number of open uses of each row.
    private static Set<String> uses(String kind, String name) {
        return rows(kind, name).stream()
                .map(use -> use.getType() + " " + use.getClient().getApplication() + " " + use.getOpen())
                .collect(Collectors.toSet());
    }

    private static void awaitUses(String kind, String name, String... expected) {
        try {
            Waiting.until(() -> uses(kind, name).containsAll(List.of(expected)));
        } catch (AssertionError _) {
            assertThat(uses(kind, name)).contains(expected);
        }
    }
}
