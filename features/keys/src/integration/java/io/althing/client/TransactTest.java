package io.althing.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.client.coordination.Grant;
import io.althing.client.error.CompactedException;
import io.althing.client.error.ConflictException;
import io.althing.client.error.InvalidRequestException;
import io.althing.client.error.RefusedException;
import io.althing.client.keys.KeyTransaction;
import io.althing.client.keys.TransactOptions;
import io.althing.client.keys.TransactionBody;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Delete;
import io.althing.client.kv.KeyValue;
import io.althing.client.kv.Keys;
import io.althing.client.kv.Kv;
import io.althing.client.kv.Put;
import io.althing.client.kv.Transaction;
import io.althing.client.messaging.NewMessage;
import io.althing.client.messaging.TopicSettings;
import io.althing.testkit.AlthingTest;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@AlthingTest
class TransactTest {
    private static final TransactOptions ONCE =
            TransactOptions.defaults().withAttemptsMax(1).withTimeout(Duration.ofMinutes(1));
    private static final TransactOptions LOCKING = ONCE.pessimistic();

    private Althing althing;
    private Kv kv;

    @BeforeEach
    void connect(TestCluster cluster) {
        althing = cluster.connect();
        kv = althing.kv();
        kv.delete(Delete.of(Keys.all())).await();
    }

    @AfterEach
    void close() {
        althing.close();
    }

    private static long number(KeyValue found) {
        return found.value().asLong();
    }

    @Test
    void concurrentTransactionsLoseNoUpdate() {
        kv.put(Bytes.of("from"), Bytes.of(1000)).await();
        kv.put(Bytes.of("to"), Bytes.of(0)).await();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<? extends Future<?>> moves = IntStream.range(0, 16)
                    .mapToObj(thread -> threads.submit(() -> {
                        for (int i = 0; i < 10; i++) {
                            althing.transact(ONCE.withAttemptsMax(Integer.MAX_VALUE), tx -> {
                                long from = number(tx.get("from").orElseThrow());
                                long to = number(tx.get("to").orElseThrow());
                                assertThat(from + to).as("reads are consistent").isEqualTo(1000);
                                tx.put(Bytes.of("from"), Bytes.of(from - 1));
                                tx.put(Bytes.of("to"), Bytes.of(to + 1));
                                return null;
                            });
                        }
                        return null;
                    }))
                    .toList();
            moves.forEach(each ->
                    org.assertj.core.api.Assertions.assertThatCode(each::get).doesNotThrowAnyException());
        }
        assertThat(number(kv.get("from").await().orElseThrow())).isEqualTo(840);
        assertThat(number(kv.get("to").await().orElseThrow())).isEqualTo(160);
    }

    @Test
    void aTransactionSeesItsOwnWrites() {
        kv.put("x/1", "old").await();
        kv.put("x/2", "old").await();
        List<String> seen = althing.transact(tx -> {
            tx.put("x/0", "new");
            tx.put("x/1", "new");
            tx.delete("x/2");
            assertThat(tx.get("x/2")).isEmpty();
            assertThat(tx.get("x/1").orElseThrow().value().utf8()).isEqualTo("new");
            return tx.scan(Keys.prefix("x/")).stream()
                    .map(each -> each.key() + "=" + each.value())
                    .toList();
        });
        assertThat(seen).containsExactly("x/0=new", "x/1=new");
        assertThat(kv.count(Keys.prefix("x/")).await()).isEqualTo(2);
    }

    @Test
    void keysThatOthersAddOrDeleteAreAConflict() {
        kv.put("set/1", "").await();
        AtomicInteger attempts = new AtomicInteger();
        int size = althing.transact(tx -> {
            int found = tx.scan(Keys.prefix("set/")).size();
            switch (attempts.getAndIncrement()) {
                case 0 -> kv.put("set/2", "").await();
                case 1 -> kv.delete("set/1").await();
                default -> {}
            }
            tx.put("size", Integer.toString(found));
            return found;
        });
        assertThat(attempts).hasValue(3);
        assertThat(size).isEqualTo(1);
        assertThat(kv.get("size").await().orElseThrow().value().utf8()).isEqualTo("1");
    }

    @Test
    void aMissingKeyThatIsCreatedMeanwhileIsAConflict() {
        AtomicInteger attempts = new AtomicInteger();
        String value = althing.transact(tx -> {
            String found = tx.get("once").map(each -> each.value().utf8()).orElse("none");
            if (attempts.getAndIncrement() == 0) {
                kv.put("once", "other").await();
            }
            tx.put("seen", found);
            return found;
        });
        assertThat(value).isEqualTo("other");
    }

    @Test
    void anExceptionInTheBodyPreventsAllWrites() {
        assertThatThrownBy(() -> althing.transact(tx -> {
                    tx.put("half", "done");
                    throw new IOException("thrown by the body");
                }))
                .isInstanceOf(IOException.class);
        assertThat(kv.get("half").await()).isEmpty();
    }

    @Test
    void aScanWithALimitReturnsTheFirstKeysAfterItsOwnDeletions() {
        List.of("q/1", "q/2", "q/3").forEach(key -> kv.put(key, "").await());
        List<KeyValue> first = althing.transact(ONCE, tx -> {
            tx.delete("q/1");
            List<KeyValue> found = tx.scan(Keys.prefix("q/"), 1);
            // This is outside what the scan has read.
            kv.put("q/4", "").await();
            return found;
        });
        assertThat(first).extracting(each -> each.key().utf8()).containsExactly("q/2");
    }

    @Test
    void aKeyThatAnotherTransactionHasDeletedIsAConflictForABlindWrite() {
        kv.put("gone", "").await();
        assertThatThrownBy(() -> althing.transact(ONCE.withIsolation(TransactOptions.Isolation.SNAPSHOT), tx -> {
                    tx.get("other");
                    althing.transact(inner -> {
                        inner.delete("gone");
                        return null;
                    });
                    tx.put("gone", "back");
                    return null;
                }))
                .isInstanceOf(ConflictException.class)
                .hasMessageContaining("'gone'");
    }

    private Future<?> waiting(ExecutorService threads, String label, TransactionBody<Object, RuntimeException> body) {
        Future<?> result = threads.submit(() -> althing.transact(LOCKING.withLabel(label), body));
        Polling.await(
                label + " waits",
                Duration.ofMinutes(1),
                () -> althing.shards().admin().contention("").transactions().stream()
                        .anyMatch(open ->
                                open.label().equals(label) && !open.waitsFor().isEmpty()));
        return result;
    }

    @Test
    void pessimisticTransactionsGetALockInTheOrderOfTheirRequestsAndNeedOneAttempt() {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            althing.transact(LOCKING, tx -> {
                tx.put("turns", "0");
                for (String turn : List.of("1", "2", "3")) {
                    var _ = waiting(threads, turn, later -> {
                        later.put(
                                "turns",
                                later.getForUpdate("turns")
                                                .orElseThrow()
                                                .value()
                                                .utf8()
                                        + turn);
                        return turn;
                    });
                }
                return null;
            });
        }
        assertThat(kv.get("turns").await().orElseThrow().value().utf8()).isEqualTo("0123");
    }

    @Test
    void aDeadlockIsNamedAndTheOtherTransactionCommits() {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            assertThatThrownBy(() -> althing.transact(LOCKING, tx -> {
                        tx.put("left", "first");
                        var _ = waiting(threads, "second", other -> {
                            other.put("right", "second");
                            other.put("left", "second");
                            return true;
                        });
                        tx.put("right", "first");
                        return null;
                    }))
                    .isInstanceOf(ConflictException.class)
                    .hasMessageFindingMatch(
                            "waits for 'right', held by \\w{6}, which waits for 'left', held by this transaction");
        }
        assertThat(kv.get("left").await().orElseThrow().value().utf8()).isEqualTo("second");
        Polling.await(
                "the key is listed",
                Duration.ofMinutes(1),
                () -> althing.shards().admin().contention("").conflicts().stream()
                        .anyMatch(each -> each.key().equals("right")));
    }

    @Test
    void aTransactionThatTakesTooLongLosesItsLocksAndDoesNotCommit() {
        assertThatThrownBy(() -> althing.transact(LOCKING.withTimeout(Duration.ofSeconds(1)), tx -> {
                    tx.put("slow", "late");
                    return althing.transact(LOCKING, other -> other.getForUpdate("slow"));
                }))
                .isInstanceOfSatisfying(
                        RefusedException.class, e -> assertThat(e.reason()).isEqualTo("TIMED_OUT"));
        assertThat(kv.get("slow").await()).isEmpty();
    }

    @Test
    void onlyTheAttemptThatCommitsSendsItsMessagesAndReleasesItsLock() {
        althing.messagingAdmin().create(TopicSettings.of("transacted")).await();
        try (Grant grant = althing.locks().lock("transacted").acquire().await()) {
            AtomicInteger attempts = new AtomicInteger();
            althing.transact(tx -> {
                tx.get("order");
                if (attempts.getAndIncrement() == 0) {
                    kv.put("order", "open").await();
                }
                tx.put("order", "paid");
                tx.publish("transacted", NewMessage.of("paid"));
                tx.release(grant);
                return null;
            });
            assertThat(attempts).hasValue(2);
            assertThat(grant.isSafe()).isFalse();
        }
        assertThat(althing.messagingAdmin().topic("transacted").await().messages())
                .isEqualTo(1);
    }

    @Test
    void tooLargeATransactionAndACompactedSnapshotAreRefused() {
        assertThatThrownBy(() -> althing.transact(ONCE, tx -> {
                    IntStream.rangeClosed(0, 10_000).forEach(i -> tx.put("many/" + i, ""));
                    return null;
                }))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("did not commit");
        assertThatThrownBy(() -> althing.transact(ONCE, tx -> {
                    tx.get("before");
                    kv.compact(kv.put("between", "").await().revision()).await();
                    return tx.get("after");
                }))
                .isInstanceOf(CompactedException.class)
                .hasMessageContaining("nothing was written");
    }

    @Test
    void repeatedConflictsAreReported() {
        assertThatThrownBy(() -> althing.transact(ONCE.withAttemptsMax(3), tx -> {
                    tx.get("hot");
                    kv.put("hot", "again").await();
                    tx.put("mine", "never");
                    return null;
                }))
                .isInstanceOf(ConflictException.class)
                .hasMessageContaining("nothing was written");
        assertThat(kv.get("mine").await()).isEmpty();
    }

    private void setBoth(int a, int b) {
        kv.commit(Transaction.of(Put.of("a", "" + a), Put.of("b", "" + b))).await();
    }

    @Test
    void aPessimisticBodyIsRepeatedBeforeItSeesAStateThatNeverExisted() {
        for (var secondRead : List.<Function<KeyTransaction, KeyValue>>of(
                tx -> tx.getForUpdate("b").orElseThrow(), tx -> {
                    tx.put("c", "moves the snapshot");
                    return tx.scan(Keys.between(Bytes.of("b"), Bytes.of("c"))).getFirst();
                })) {
            setBoth(50, 50);
            AtomicInteger attempts = new AtomicInteger();
            String seen = althing.transact(LOCKING.withAttemptsMax(2), tx -> {
                int a = Integer.parseInt(
                        tx.getForUpdate("a").orElseThrow().value().utf8());
                if (attempts.getAndIncrement() == 0) {
                    setBoth(40, 60);
                }
                int b = Integer.parseInt(secondRead.apply(tx).value().utf8());
                assertThat(a + b).isEqualTo(100);
                return a + " " + b;
            });
            assertThat(seen).isEqualTo("40 60");
        }
    }

    @Test
    void aPessimisticBodyIsNotRepeatedForAChangeOfAKeyThatItLocksLater() {
        setBoth(50, 50);
        althing.transact(LOCKING, tx -> {
            tx.getForUpdate("a");
            kv.delete("b").await();
            assertThat(tx.getForUpdate("b")).isEmpty();
            return null;
        });
    }
}
