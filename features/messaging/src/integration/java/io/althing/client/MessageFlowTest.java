package io.althing.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.client.error.InvalidRequestException;
import io.althing.client.messaging.ConsumerOptions;
import io.althing.client.messaging.GroupSettings;
import io.althing.client.messaging.MessageConsumer;
import io.althing.client.messaging.NewMessage;
import io.althing.client.messaging.ReceivedMessage;
import io.althing.client.messaging.SubscriptionState;
import io.althing.client.messaging.Topic;
import io.althing.client.messaging.TopicSettings;
import io.althing.testkit.AlthingTest;
import io.althing.testkit.process.Polling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// What the SDK does by itself for a high rate of messages: it prefetches them, and joins calls that send them.
@AlthingTest
@Timeout(120)
class MessageFlowTest {
    private static final Duration LONG = Duration.ofSeconds(50);
    private static final String GROUP = "mail";
    private static final int THOUSANDS = 5;

    private final CountDownLatch isHanging = new CountDownLatch(1);
    private final CountDownLatch isOver = new CountDownLatch(1);

    @AfterEach
    void releaseHandler() {
        isOver.countDown();
    }

    private static SubscriptionState state(Althing client, Topic topic) {
        return client.messagingAdmin().topic(topic.name()).await().groups().getFirst();
    }

    /// Returns a consumer with one handler that was fast. It has got "b" and "c" while that hangs at "a".
    private MessageConsumer hangingConsumer(Althing client, Topic topic) throws InterruptedException {
        client.messagingAdmin().create(TopicSettings.of(topic.name())).await();
        int count = 200;
        var fast = new CountDownLatch(count);
        var consumer = topic.subscribe(ConsumerOptions.of(GROUP).concurrency(1), message -> {
            fast.countDown();
            if (!message.text().isEmpty()) {
                isHanging.countDown();
                isOver.await();
            }
        });
        topic.publish(Collections.nCopies(count, NewMessage.of("")).toArray(NewMessage[]::new))
                .await();
        fast.await();
        topic.publish(NewMessage.of("a"), NewMessage.of("b"), NewMessage.of("c"))
                .await();
        isHanging.await();
        Polling.await(
                "the consumer prefetches", LONG, () -> state(client, topic).waiting() == 0);
        return consumer;
    }

    private static void assertOthersGetTheRestAsAFirstAttempt(Topic topic) {
        List<ReceivedMessage> taken = new ArrayList<>();
        while (taken.size() < 2) {
            taken.addAll(topic.take(GROUP, 10, LONG).await());
        }
        assertThat(taken).extracting(each -> each.text() + each.attempt()).containsExactly("b1", "c1");
    }

    @Test
    void messagesThatWaitForTooLongGoToOthers(Althing client) throws InterruptedException {
        Topic topic = client.topic("overdue");
        try (var _ = hangingConsumer(client, topic)) {
            assertOthersGetTheRestAsAFirstAttempt(topic);
            assertThat(state(client, topic).consumers()).isZero();
            isOver.countDown();
        }
    }

    @Test
    void aConsumerThatStopsGivesBackWhatWaits(Althing client) throws InterruptedException {
        Topic topic = client.topic("closed");
        Thread closing = Thread.ofPlatform().start(hangingConsumer(client, topic)::close);
        Polling.await("close waits for the handler", LONG, () -> closing.getState() == Thread.State.TIMED_WAITING);
        isOver.countDown();
        closing.join();
        assertOthersGetTheRestAsAFirstAttempt(topic);
    }

    /// Returns how many messages the consumer has handled when it is closed, with thousands still to come.
    private static int closeInTheMiddle(Althing client, Topic topic, String group) throws InterruptedException {
        client.messagingAdmin().create(TopicSettings.of(topic.name())).await();
        for (int i = 0; i < THOUSANDS; i++) {
            topic.publish(Collections.nCopies(1_000, NewMessage.of("")).toArray(NewMessage[]::new))
                    .await();
        }
        var handled = new AtomicInteger();
        var some = new CountDownLatch(1_000);
        try (var _ = topic.subscribe(ConsumerOptions.of(group), _ -> {
            handled.incrementAndGet();
            some.countDown();
        })) {
            some.await();
        }
        return handled.get();
    }

    @Test
    void messagesInTransitLoseNoAttemptWhenAConsumerIsClosed(Althing client) throws InterruptedException {
        Topic topic = client.topic("in-transit");
        for (int seen = closeInTheMiddle(client, topic, GROUP); seen < THOUSANDS * 1_000; ) {
            List<ReceivedMessage> taken = topic.take(GROUP, 1_000, LONG).await();
            assertThat(taken).isNotEmpty().extracting(ReceivedMessage::attempt).containsOnly(1);
            seen += taken.size();
        }
    }

    @Test
    void aGroupWithOneAttemptPrefetchesNothing(Althing client) throws InterruptedException {
        client.messagingAdmin().create(GroupSettings.of("once").maxAttempts(1)).await();
        client.messagingAdmin().create(TopicSettings.of("single")).await();
        Topic topic = client.topic("single");
        topic.publish(IntStream.range(0, 50)
                        .mapToObj(i -> NewMessage.of("" + i))
                        .toArray(NewMessage[]::new))
                .await();
        var handled = new AtomicInteger();
        try (var _ = topic.subscribe(ConsumerOptions.of("once").concurrency(1), _ -> {
            if (handled.incrementAndGet() == 40) {
                isHanging.countDown();
                isOver.await();
            }
        })) {
            isHanging.await();
            assertThat(state(client, topic).waiting()).isEqualTo(10);
            isOver.countDown();
        }
    }

    @Test
    void aRefusedMessageFailsNoCallThatIsOutstandingWithIt(Althing client) {
        client.messagingAdmin().create(TopicSettings.of("joined")).await();
        Topic topic = client.topic("joined");
        var calls = IntStream.range(0, 20)
                .mapToObj(i -> topic.publish(NewMessage.of("m" + i).tag("t".repeat(i == 10 ? 200 : 1))))
                .toList();

        assertThatThrownBy(calls.get(10)::await).isInstanceOf(InvalidRequestException.class);
        var offsets = IntStream.range(0, 20)
                .filter(i -> i != 10)
                .boxed()
                .collect(Collectors.toMap(i -> calls.get(i).await().getFirst(), i -> "m" + i));
        assertThat(topic.fetch(0, 0, 100, 0, LONG).await())
                .hasSize(19)
                .allMatch(each -> each.text().equals(offsets.get(each.offset())));
    }
}
