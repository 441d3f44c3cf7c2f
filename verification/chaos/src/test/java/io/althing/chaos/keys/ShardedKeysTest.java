package io.althing.chaos.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.althing.api.v1.CommitKeysRequest;
import io.althing.api.v1.KeyTransactionId;
import io.althing.api.v1.KeyTransactionsGrpc;
import io.althing.api.v1.KeyWrite;
import io.althing.api.v1.PrewriteRequest;
import io.althing.api.v1.ReadKeysRequest;
import io.althing.api.v1.ShardsGrpc;
import io.althing.api.v1.ShardsRequest;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.error.InvalidRequestException;
import io.althing.client.error.NotFoundException;
import io.althing.client.error.RefusedException;
import io.althing.client.error.UnavailableException;
import io.althing.client.keys.KeysNetwork;
import io.althing.client.keys.ShardAdmin;
import io.althing.client.keys.ShardedKeys;
import io.althing.client.keys.TransactOptions;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.KeyValue;
import io.althing.client.kv.Keys;
import io.althing.client.rpc.RetryMode;
import io.althing.feature.keys.simulation.MortalNetwork;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Two real clusters with sharded keys.

@Tag("thorough")
class ShardedKeysTest {
    private static final TransactOptions BRIEF = TransactOptions.defaults().withTimeout(Duration.ofSeconds(4));

    private static TestCluster home;
    private static TestCluster second;
    private static Althing althing;
    private static ShardAdmin admin;

    @BeforeAll
    static void start() {
        home = TestCluster.start(1);
        second = TestCluster.start(1);
        althing = home.connect();
        admin = althing.shards().admin();
        admin.addCluster("home", List.of(home.endpoint(0).toString()));
        admin.addCluster("second", List.of(second.endpoint(0).toString()));
        admin.move(Bytes.of("a"), Bytes.of("n"), "home", _ -> {});
        admin.move(Bytes.of("n"), Bytes.EMPTY, "second", _ -> {});
    }

    @AfterAll
    static void stop() {
        althing.close();
        home.close();
        second.close();
    }

    private static int put(ShardedKeys shards, TransactOptions options, String value, List<String> keys) {
        return shards.transact(options, tx -> {
            keys.forEach(key -> tx.put(key, value));
            return keys.size();
        });
    }

    private static void put(String value, String... keys) {
        put(althing.shards(), TransactOptions.defaults(), value, List.of(keys));
    }

    private static String get(String key) {
        return althing.shards()
                .transact(tx -> tx.get(key).map(found -> found.value().utf8()).orElse("none"));
    }

    /// A team can do the same if the clock of the second cluster is ahead by that much.
    @Test
    void aCommitIsVisibleAlsoIfAnotherClientHasMovedTheTimestampsOfItsClusterAhead() {
        put("before", "visible");
        long aheadMillis = second.member(0).clusterClock().millis() + 1_000;
        try (Althing other = second.connect()) {
            KeysNetwork network = other.shards().network();
            var read = ReadKeysRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("visible"))
                    .setSharded(true)
                    .setSnapshot(aheadMillis << 16);
            network.await(network.send(List.of(), KeyTransactionsGrpc.getReadMethod(), read.build(), RetryMode.WRITE));
        }
        put("after", "visible");
        assertThat(get("visible")).isEqualTo("after");
    }

    @Test
    void aPlainWriteDoesNotReachAShardedKey() {
        put("sharded", "apart");
        althing.kv().put("apart", "plain").await();
        assertThat(get("apart")).isEqualTo("sharded");
    }

    @Test
    void aPessimisticBodySeesOneStateOfBothClusters() {
        put("before", "half", "other half");
        var seen = new ArrayList<String>();
        var attempts = new AtomicInteger();
        althing.shards()
                .transact(
                        TransactOptions.defaults()
                                .withTimeout(Duration.ofMinutes(1))
                                .pessimistic(),
                        tx -> {
                            Bytes first = tx.getForUpdate("half").orElseThrow().value();
                            if (attempts.getAndIncrement() == 0) {
                                put("after", "half", "other half");
                            }
                            return seen.add(first.utf8() + " "
                                    + tx.getForUpdate("other half")
                                            .orElseThrow()
                                            .value()
                                            .utf8());
                        });
        assertThat(seen).containsExactly("after after");
    }

    @Test
    void aClientWithAnOldMapFollowsARangeThatHasMovedInSlices() {
        List<String> keys =
                IntStream.range(1_000, 3_500).mapToObj(i -> "moved/" + i).toList();
        try (Althing other = home.connect()) {
            put(other.shards(), TransactOptions.defaults().withTimeout(Duration.ofMinutes(1)), "x", keys);
            var slices = new ArrayList<Integer>();
            admin.move(Bytes.of("moved/"), Bytes.of("moved0"), "second", slice -> slices.add(slice.keyCount()));
            assertThat(slices).containsExactly(1_000, 1_000, 500);
            List<KeyValue> found = other.shards().transact(tx -> tx.scan(Keys.between(Bytes.of("mo"), Bytes.of("mp"))));
            assertThat(found).extracting(each -> each.key().utf8()).isEqualTo(keys);
        }
        assertThat(admin.keyCount("home")).isLessThan(100);
    }

    @Test
    void aReaderFinishesWhatADeadClientHasDecided() {
        put("old", "dead", "zombie");
        var mortal = new MortalNetwork(althing.shards().network());
        // The map, two timestamps, two prewrites, and the commit of the primary.
        mortal.liveFor(6);
        assertThatThrownBy(() ->
                        put(new ShardedKeys(mortal), TransactOptions.defaults(), "new", List.of("dead", "zombie")))
                .isInstanceOf(MortalNetwork.Killed.class);
        assertThat(admin.contention("second").transactions())
                .singleElement()
                .satisfies(open -> assertThat(open.lockedKeys()).containsExactly("zombie"));
        assertThat(get("zombie")).isEqualTo("new");
        assertThat(admin.cleanUp()).isPositive();
        assertThat(admin.cleanUp()).isZero();
    }

    @Test
    void anInterruptedMoveIsNamedAndFinishedByTheNextOne() {
        put("kept", "interrupted");
        var mortal = new MortalNetwork(althing.shards().network());
        // The map, the target, the beginning, and the release.
        mortal.liveFor(4);
        assertThatThrownBy(() -> new ShardedKeys(mortal).admin().move(Bytes.of("i"), Bytes.of("j"), "second", _ -> {}))
                .isInstanceOf(MortalNetwork.Killed.class);
        assertThatThrownBy(() -> althing.shards().transact(BRIEF, tx -> tx.get("interrupted")))
                .isInstanceOf(RefusedException.class)
                .hasMessageContainingAll("nothing was written", "run it again");
        admin.move(Bytes.of("i"), Bytes.of("j"), "second", _ -> {});
        assertThat(get("interrupted")).isEqualTo("kept");
    }

    @Test
    void aClusterThatIsAwayIsNamedAndNothingIsCommitted() {
        put("before", "away", "yonder");
        second.stop(0);
        try (Althing brief = home.connect(AlthingOptions.defaults().timeout(Duration.ofSeconds(6)))) {
            assertThatThrownBy(
                            () -> put(brief.shards(), TransactOptions.defaults(), "after", List.of("away", "yonder")))
                    .isInstanceOf(UnavailableException.class)
                    .hasMessageContainingAll("did not commit", "the cluster second");
            assertThat(admin.contention("home").transactions()).isEmpty();
            assertThat(get("away")).isEqualTo("before");
        } finally {
            second.restart(0);
        }
        assertThat(get("yonder")).isEqualTo("before");
    }

    /// Passes the requests on, and sends those of one method through a function.
    private record Tampering(KeysNetwork real, MethodDescriptor<?, ?> tampered, UnaryOperator<Object> change)
            implements KeysNetwork {
        @Override
        @SuppressWarnings("unchecked") // The function keeps the type.
        public <Q, A> CompletableFuture<A> send(
                List<String> endpoints, MethodDescriptor<Q, A> method, Q request, RetryMode mode) {
            return real.send(endpoints, method, method.equals(tampered) ? (Q) change.apply(request) : request, mode);
        }

        @Override
        public <A> A await(CompletableFuture<A> response) {
            return real.await(response);
        }

        @Override
        public void pause(long nanosMax) {
            real.pause(nanosMax);
        }

        @Override
        public long nanoTime() {
            return real.nanoTime();
        }

        @Override
        public long randomId() {
            return real.randomId();
        }
    }

    @Test
    void aCommitThatAProxyRepeatsTakesEffectOnce() {
        put("", "counter");
        KeysNetwork real = althing.shards().network();
        var commit = KeyTransactionsGrpc.getCommitMethod();
        var repeating = new Tampering(real, commit, request -> {
            real.await(real.send(List.of(), commit, (CommitKeysRequest) request, RetryMode.WRITE));
            return request;
        });
        new ShardedKeys(repeating).transact(tx -> {
            tx.put("counter", tx.get("counter").orElseThrow().value().utf8() + "x");
            return 0;
        });
        assertThat(get("counter")).isEqualTo("x");
    }

    @Test
    void aLockThatNamesNoClusterOfTheMapIsCleanedUp() {
        KeysNetwork real = althing.shards().network();
        var now = real.await(real.send(
                List.of(), ShardsGrpc.getTimestampMethod(), ShardsRequest.getDefaultInstance(), RetryMode.WRITE));
        long deadlineMillis = now.getTimeMillis() + 3_000;
        var prewrite = PrewriteRequest.newBuilder()
                .setTransaction(KeyTransactionId.newBuilder().setId(1).setDeadlineMillis(deadlineMillis))
                .setSnapshot(now.getTimestamp())
                .addWrites(KeyWrite.newBuilder().setKey(Bytes.of("blocked").toByteString()));
        var method = ShardsGrpc.getPrewriteMethod();
        assertThatThrownBy(() -> real.await(real.send(List.of(), method, prewrite.build(), RetryMode.WRITE)))
                .isInstanceOf(InvalidRequestException.class);
        real.await(real.send(
                List.of(), method, prewrite.setPrimaryCluster("nowhere").build(), RetryMode.WRITE));
        Polling.await(
                "the deadline",
                Duration.ofMinutes(1),
                () -> admin.contention("home").now().toEpochMilli() > deadlineMillis);
        admin.cleanUp();
        assertThat(get("blocked")).isEqualTo("none");
    }

    @Test
    void mistakesAreRefused() {
        assertThatThrownBy(() -> put("x", "0-unassigned"))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("ctl shards move");
        assertThatThrownBy(() -> put("x", "k".repeat(2_000))).isInstanceOf(InvalidRequestException.class);
        assertThatThrownBy(() ->
                        admin.addCluster("third", List.of(second.endpoint(0).toString())))
                .hasMessageContaining("the cluster second");
        assertThatThrownBy(() ->
                        admin.addCluster("home", List.of(second.endpoint(0).toString())))
                .hasMessageContaining("another one");
        assertThatThrownBy(() -> admin.move(Bytes.EMPTY, Bytes.EMPTY, "third", _ -> {}))
                .isInstanceOf(NotFoundException.class);
        try (Althing wrong = second.connect()) {
            assertThatThrownBy(() -> wrong.shards().transact(tx -> tx.get("a")))
                    .hasMessageContaining("connect to the one that does");
        }
    }
}
