package io.althing.compatibility.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.testkit.process.ForeignPrograms;
import io.althing.testkit.process.Polling;
import io.althing.testkit.redis.ValkeyProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.redisson.Redisson;
import org.redisson.api.ExpiredObjectListener;
import org.redisson.api.RedissonClient;
import org.redisson.api.SetIntersectionArgs;
import org.redisson.api.SetUnionArgs;
import org.redisson.api.SortOrder;
import org.redisson.api.geo.GeoEntry;
import org.redisson.api.geo.GeoSearchArgs;
import org.redisson.api.geo.GeoUnit;
import org.redisson.api.listener.MapExpiredListener;
import org.redisson.api.map.event.EntryCreatedListener;
import org.redisson.api.queue.DequeMoveArgs;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Config;

/// Redisson's ordinary objects give the same results on a cluster as on Valkey, and their listeners
/// fire at another member.
@Tag("extended")
class RedissonCollectionsTest {
    private static RedissonClient one;
    private static RedissonClient other;

    @BeforeAll
    static void connect() throws IOException {
        try (var client = SharedRedis.connect(0)) {
            client.run("FLUSHALL");
            client.run("CONFIG SET notify-keyspace-events Ex");
        }
        one = connect(SharedRedis.shared().protocolPort(0, "redis"));
        other = connect(SharedRedis.shared().protocolPort(1, "redis"));
    }

    @AfterAll
    static void disconnect() throws IOException {
        List.of(one, other).forEach(RedissonCollectionsTest::close);
        try (var client = SharedRedis.connect(0)) {
            client.call("CONFIG", "SET", "notify-keyspace-events", "");
            client.run("FLUSHALL");
        }
    }

    private static RedissonClient connect(int port) {
        var config = new Config().setNettyThreads(2).setThreads(2).setCodec(StringCodec.INSTANCE);
        config.useSingleServer()
                .setAddress("redis://127.0.0.1:" + port)
                .setTimeout(60_000)
                .setSubscriptionTimeout(60_000)
                .setConnectionMinimumIdleSize(2);
        return Redisson.create(config);
    }

    private static void close(RedissonClient client) {
        client.shutdown(0, 1, TimeUnit.SECONDS);
    }

    private static List<Object> bits(RedissonClient client) {
        var filter = client.<String>getBloomFilter("filter");
        // This filter has 12 MB, and each element sets seven bits.
        filter.tryInit(10_000_000, 0.01);
        filter.add(IntStream.range(0, 200).mapToObj(i -> "user" + i).toList());
        var bits = client.getBitSet("bits");
        bits.set(100_000);
        bits.set(3, 9);
        bits.setSigned(12, 40, -5);
        client.getBitSet("mask").set(4);
        bits.xor("mask");
        var visitors = client.<String>getHyperLogLog("visitors");
        visitors.addAll(IntStream.range(0, 20_000).mapToObj(i -> "user" + i).toList());
        client.getHyperLogLog("guests").add("guest");
        var stream = client.getBinaryStream("stream");
        stream.set(new byte[] {1, 2, 3});
        return List.of(
                filter.contains("user7"),
                filter.contains("stranger"),
                filter.count(),
                bits.cardinality(),
                bits.length(),
                bits.asBitSet(),
                bits.getSigned(12, 40),
                visitors.count(),
                visitors.countWith("guests"),
                stream.size());
    }

    private static List<Object> maps(RedissonClient client) {
        var cache = client.<String, String>getMapCacheNative("native");
        cache.put("a", "1", Duration.ofHours(1));
        cache.fastPut("b", "2");
        cache.putIfAbsent("c", "3", Duration.ofHours(1));
        cache.clearExpire("c");
        var multimap = client.<String, String>getSetMultimapCacheNative("multimap");
        multimap.put("k", "v");
        var map = client.<String, String>getMap("map");
        map.put("only", "1");
        map.copy("copied");
        return List.of(
                cache.readAllMap(),
                cache.remainTimeToLive("a") > 0,
                cache.remainTimeToLive("c"),
                multimap.expireKey("k", 1, TimeUnit.HOURS),
                multimap.getAll("k"),
                map.randomEntries(3),
                map.sizeInMemory() > 0,
                client.getMap("copied").readAllMap(),
                map.move(1));
    }

    private static List<Object> queues(RedissonClient client) throws InterruptedException {
        var priorities = client.<String>getPriorityBlockingQueue("priorities");
        List.of("c", "a", "d", "b").forEach(priorities::add);
        var sorted = client.<String>getSortedSet("sorted");
        sorted.addAll(List.of("y", "z", "x"));
        var list = client.<String>getList("list");
        list.addAll(List.of("3", "1"));
        list.addAfter("3", "2");
        var deque = client.<String>getBlockingDeque("deque");
        deque.addAll(List.of("p", "q", "r", "s"));
        return List.of(
                priorities.take(),
                priorities.pollLastAndOfferFirstTo("taken"),
                priorities.readAll(),
                sorted.readAll(),
                list.readSort(SortOrder.DESC),
                list.readAll(),
                deque.move(Duration.ofSeconds(9), DequeMoveArgs.pollFirst().addLastTo("moved")),
                deque.takeLastAndOfferFirstTo("moved"),
                deque.pollFirstFromAny(Duration.ofSeconds(9), 5, "moved"));
    }

    private static List<Object> sortedSets(RedissonClient client) {
        var scores = client.<String>getScoredSortedSet("scores");
        scores.addAll(Map.of("a", 1.0, "b", 2.0, "c", 3.0, "d", 4.0));
        client.getScoredSortedSet("more").addAll(Map.of("b", 5.0, "e", 6.0));
        var names = client.getLexSortedSet("names");
        names.addAll(List.of("ann", "bob", "cy"));
        var tokens = client.<String>getSetCache("tokens");
        tokens.add("t", 1, TimeUnit.HOURS);
        var places = client.<String>getGeo("places");
        places.add(new GeoEntry(13.361389, 38.115556, "Palermo"), new GeoEntry(15.087269, 37.502669, "Catania"));
        return List.of(
                scores.readUnion(SetUnionArgs.names("more")),
                scores.readDiff("more"),
                scores.countIntersection("more"),
                client.getScoredSortedSet("both").intersection(SetIntersectionArgs.names("scores", "more")),
                scores.rangeTo("part", 0, 1),
                scores.takeFirst(),
                scores.pollLast(Duration.ofSeconds(9), 2),
                names.range("b", true, "d", false),
                names.removeRangeHead("b", false),
                tokens.readAll(),
                places.dist("Palermo", "Catania", GeoUnit.KILOMETERS),
                places.searchWithDistance(GeoSearchArgs.from(15, 37).radius(100, GeoUnit.KILOMETERS)));
    }

    private static List<String> results(RedissonClient client) throws InterruptedException {
        return Stream.of(bits(client), maps(client), queues(client), sortedSets(client))
                .flatMap(List::stream)
                .map(Object::toString)
                .toList();
    }

    @Test
    void objectsBehaveAsOnValkey(@TempDir Path folder) throws Exception {
        try (var valkey = ValkeyProcess.start(ForeignPrograms.find("valkey-server"), folder)) {
            RedissonClient real = connect(valkey.port());
            try {
                assertThat(results(one)).isEqualTo(results(real));
            } finally {
                close(real);
            }
        }
    }

    @Test
    void listenersFireAtAnotherMember() {
        var events = new LinkedBlockingQueue<String>();
        other.getBucket("token").addListener((ExpiredObjectListener) name -> events.add("expired " + name));
        other.getMapCacheNative("fields").addListener((MapExpiredListener) (name, _) -> events.add("field of " + name));
        other.getMapCache("cache")
                .addListener((EntryCreatedListener<Object, Object>) event -> events.add("created " + event.getKey()));

        one.getBucket("token").set("a", Duration.ofMillis(50));
        one.getMapCacheNative("fields").put("lasting", "1");
        one.getMapCacheNative("fields").put("brief", "1", Duration.ofMillis(200));
        one.getMapCache("cache").put("entry", "1");

        Polling.await(
                "the events", () -> events.containsAll(List.of("expired token", "field of fields", "created entry")));
        assertThat(other.getMapCacheNative("fields").readAllKeySet()).containsExactly("lasting");
    }

    @Test
    void aWaiterOfASortedSetOrOfAMoveWakesUpAtAnotherMember() throws Exception {
        var member = other.getScoredSortedSet("awaited").takeFirstAsync();
        var element = other.getBlockingQueue("source").takeLastAndOfferFirstToAsync("target");
        try (var client = SharedRedis.connect(1)) {
            Polling.await(
                    "both wait",
                    () -> RedisProtocolTest.reply(client, "INFO clients").contains("blocked_clients:2"));
        }
        one.getScoredSortedSet("awaited").add(1, "a");
        one.getQueue("source").add("b");
        assertThat(List.of(member.get(1, TimeUnit.MINUTES), element.get(1, TimeUnit.MINUTES)))
                .containsExactly("a", "b");
    }
}
