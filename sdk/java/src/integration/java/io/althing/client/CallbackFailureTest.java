package io.althing.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.client.error.NotFoundException;
import io.althing.client.messaging.GroupSettings;
import io.althing.client.messaging.MessageConsumer;
import io.althing.client.messaging.NewMessage;
import io.althing.client.messaging.TopicSettings;
import io.althing.client.rpc.CallMeter;
import io.althing.testkit.AlthingTest;
import io.althing.testkit.TestCluster;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Failures of the callbacks that only the Java SDK has in its options. `GeneratedSuiteTest` covers
/// handlers, parsers and listeners.
@AlthingTest
@Timeout(60)
class CallbackFailureTest {
    private static void createMessage(Althing althing, String name) {
        althing.messagingAdmin().create(TopicSettings.of(name)).await();
        althing.messagingAdmin().create(GroupSettings.of(name).maxAttempts(1)).await();
        althing.topic(name).publish(NewMessage.of("only")).await();
    }

    @Test
    void aMeterThatThrowsFailsNoRequest(TestCluster cluster) {
        CallMeter broken = new CallMeter() {
            @Override
            public void ended(String method, Result result, long nanos) {
                throw new NoClassDefFoundError("a meter that fails on purpose");
            }

            @Override
            public void retried(String method) {}
        };
        try (Althing althing = cluster.connect(AlthingOptions.defaults().meter(broken))) {
            assertThat(althing.kv().put("metered", "1").await().revision()).isPositive();
        }
    }

    @Test
    void aTokenSupplierThatThrowsAnErrorFailsOnlyItsRequest(TestCluster cluster) {
        var calls = new AtomicInteger();
        var options = AlthingOptions.defaults().lazily().bearerToken(() -> {
            if (calls.incrementAndGet() == 1) {
                throw new NoClassDefFoundError("on purpose");
            }
            return "";
        });
        try (Althing althing = cluster.connect(options)) {
            assertThatThrownBy(() -> althing.kv().get("any").await()).hasStackTraceContaining("on purpose");
            assertThat(althing.kv().get("any").await()).isEmpty();
        }
    }

    @Test
    void aMessageThatTheExecutorRejectsLosesNoAttempt(TestCluster cluster) {
        var rejections = new AtomicInteger();
        Executor full = task -> {
            if (rejections.getAndDecrement() > 0) {
                throw new RejectedExecutionException("the queue is full");
            }
            Thread.startVirtualThread(task);
        };
        try (Althing althing = cluster.connect(AlthingOptions.defaults().callbacks(full))) {
            createMessage(althing, "rejected");
            rejections.set(1);
            var attempt = new CompletableFuture<Integer>();
            althing.topic("rejected").subscribe("rejected", message -> attempt.complete(message.attempt()));
            assertThat(attempt).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(1);
        }
    }

    @Test
    void aConsumerReportsTheDeletionOfItsGroup(TestCluster cluster) {
        try (Althing althing = cluster.connect()) {
            createMessage(althing, "deleted");
            var received = new CompletableFuture<Boolean>();
            MessageConsumer consumer = althing.topic("deleted").subscribe("deleted", _ -> received.complete(true));
            received.join();
            assertThat(consumer.failure()).isEmpty();

            althing.messagingAdmin().deleteGroup("deleted").await();
            Waiting.until(() -> consumer.failure().isPresent());
            assertThat(consumer.failure()).containsInstanceOf(NotFoundException.class);
            assertThat(consumer.isConnected()).isFalse();
        }
    }
}
