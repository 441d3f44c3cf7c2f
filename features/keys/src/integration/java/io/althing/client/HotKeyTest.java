package io.althing.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.keys.KeyTransaction;
import io.althing.client.keys.StepHandler;
import io.althing.client.keys.TransactOptions;
import io.althing.client.messaging.ConsumerOptions;
import io.althing.client.messaging.GroupSettings;
import io.althing.client.messaging.NewMessage;
import io.althing.client.messaging.TopicSettings;
import io.althing.testkit.AlthingTest;
import io.althing.testkit.TestCluster;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Transactions and steps that compete for a key. Each group allows one attempt, so a message that a
/// conflict has cost an attempt is never processed.
@AlthingTest
@Timeout(120)
@Tag("extended")
class HotKeyTest {
    private static final int ORDERS = 60;

    private final AtomicInteger runs = new AtomicInteger();
    private Althing althing;

    @BeforeEach
    void connect(TestCluster cluster) {
        althing = cluster.connect();
    }

    @AfterEach
    void close() {
        althing.close();
    }

    private static long increment(KeyTransaction tx, String key) {
        long count =
                tx.get(key).map(each -> Long.parseLong(each.value().utf8())).orElse(0L);
        tx.put(key, Long.toString(count + 1));
        return count + 1;
    }

    private long writes(String key) {
        return althing.kv().get(key).await().map(each -> each.version()).orElse(0L);
    }

    private void createOrders(String name, int count) {
        althing.messagingAdmin().create(TopicSettings.of(name)).await();
        althing.messagingAdmin().create(GroupSettings.of(name).maxAttempts(1)).await();
        NewMessage[] orders =
                IntStream.range(0, count).mapToObj(i -> NewMessage.of("" + i)).toArray(NewMessage[]::new);
        althing.topic(name).publish(orders).await();
    }

    /// Processes the orders with a handler that writes the key `name` once for each.
    private void assertFewRuns(String name, int orders, StepHandler handler) {
        createOrders(name, orders);
        althing.process(name, name, (order, step) -> {
            runs.incrementAndGet();
            handler.handle(order, step);
        });
        Waiting.until(() -> writes(name) == orders);
        assertThat(runs).hasValueLessThanOrEqualTo(orders * 3 / 2);
    }

    @Test
    void stepsQueueForAHotKeyThatTheyReadAfterOtherKeys() {
        assertFewRuns("late", ORDERS, (order, step) -> {
            increment(step, "late/" + order.text());
            increment(step, "late");
        });
        assertThat(althing.kv().get("late").await().orElseThrow().value().utf8())
                .isEqualTo("" + ORDERS);
    }

    @Test
    void stepsQueueForAHotKeyThatTheyOnlyWrite() {
        assertFewRuns("blind", ORDERS, (order, step) -> {
            increment(step, "blind/" + order.text());
            step.put("blind", order.text());
        });
    }

    /// A conflict names only the first key in sorted order, which this handler reads last.
    @Test
    void stepsQueueForTwoHotKeysAndAlwaysSeeThemAtOneRevision() {
        var inconsistentReads = new AtomicInteger();
        assertFewRuns("pair", 2 * ORDERS, (order, step) -> {
            if (increment(step, "pair/second") != increment(step, "pair")) {
                inconsistentReads.incrementAndGet();
            }
        });
        assertThat(inconsistentReads).hasValue(0);
    }

    @Test
    void aTransactionWaitsForTheKeyOfItsConflictAndThenCommits() {
        var options = TransactOptions.defaults().withAttemptsMax(2).withTimeout(Duration.ofMinutes(1));
        Runnable transaction = () -> althing.transact(options, tx -> {
            increment(tx, "twice");
            return true;
        });
        IntStream.range(0, 32)
                .mapToObj(_ -> CompletableFuture.runAsync(transaction, Thread::startVirtualThread))
                .toList()
                .forEach(CompletableFuture::join);
        assertThat(writes("twice")).isEqualTo(32);
    }

    @Test
    void aStepThatHasOnlyConflictsReturnsItsMessageWithoutAnAttempt() {
        createOrders("unlucky", 1);
        var options = TransactOptions.defaults().withAttemptsMax(2);
        althing.process("unlucky", ConsumerOptions.of("unlucky"), options, (order, step) -> {
            step.get("unlucky/read");
            if (runs.incrementAndGet() <= 4) {
                althing.kv().put("unlucky/read", "changed").await();
            }
            step.put("unlucky", "attempt " + order.attempt());
        });
        Waiting.until(() -> writes("unlucky") == 1);
        assertThat(althing.kv().get("unlucky").await().orElseThrow().value().utf8())
                .isEqualTo("attempt 1");
    }

    @Test
    @Tag("thorough")
    void aHandlerThatHangsWithTheLockDelaysTheOthersOnlyUntilItsTurnEnds() {
        createOrders("hanging", ORDERS);
        var end = new CountDownLatch(1);
        althing.process("hanging", "hanging", (order, step) -> {
            increment(step, "hanging");
            if (runs.incrementAndGet() == ORDERS / 2) {
                end.await();
            }
        });
        Waiting.until(() -> writes("hanging") == ORDERS - 1);
        end.countDown();
        Waiting.until(() -> writes("hanging") == ORDERS);
    }
}
