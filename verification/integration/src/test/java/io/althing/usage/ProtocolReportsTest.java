package io.althing.usage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.althing.api.v1.ActivityGrpc;
import io.althing.api.v1.ActivityLoadRequest;
import io.althing.api.v1.ActivityUseRequest;
import io.althing.api.v1.HeldLocksGrpc;
import io.althing.api.v1.ListHeldLocksRequest;
import io.althing.client.Althing;
import io.althing.client.Waiting;
import io.althing.testkit.TestCluster;
import java.net.InetSocketAddress;
import java.net.URI;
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
                .withProtocols("redis", "zookeeper", "consul", "dns")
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
        try (var http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            consul(http, "stock", "PUT", "agent/service/register", "{\"Name\": \"STOCK\"}");
            consul(http, "shop", "GET", "health/service/stock", "");
        }
        var resolver = new SimpleResolver(new InetSocketAddress("127.0.0.1", cluster.protocolPort(0, "dns")));
        resolver.setTCP(true);
        resolver.setTimeout(Duration.ofMinutes(1));
        resolver.send(Message.newQuery(Record.newRecord(Name.fromString("stock.service.consul."), Type.A, DClass.IN)));

        awaitUses("service", "STOCK", "HOLD stock 0", "READ shop 0", "READ  0");
    }

    private static void consul(HttpClient http, String application, String method, String path, String body)
            throws Exception {
        var request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + cluster.protocolPort(0, "consul") + "/v1/" + path))
                .header("althing-application", application)
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        assertThat(http.send(request.build(), HttpResponse.BodyHandlers.discarding())
                        .statusCode())
                .isEqualTo(200);
    }

    private static Jedis redis(String name) {
        return new Jedis(
                new HostAndPort("127.0.0.1", cluster.protocolPort(0, "redis")),
                DefaultJedisClientConfig.builder()
                        .clientName(name)
                        .timeoutMillis(60_000)
                        .build());
    }

    /// Returns the type, the application and the number of open uses of each row.
    private static Set<String> uses(String kind, String name) {
        var request = ActivityUseRequest.newBuilder().setKind(kind).setName(ByteString.copyFromUtf8(name));
        return althing.call(ActivityGrpc.getUseMethod(), request.build()).await().getUsesList().stream()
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
