package io.althing.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.althing.client.error.InvalidRequestException;
import io.althing.client.error.NotFoundException;
import io.althing.client.error.QuotaExceededException;
import io.althing.client.error.RefusedException;
import io.althing.client.messaging.ConsumerOptions;
import io.althing.client.messaging.GroupSettings;
import io.althing.client.messaging.NewMessage;
import io.althing.client.messaging.ReceivedMessage;
import io.althing.client.messaging.SubscriptionState;
import io.althing.client.messaging.Topic;
import io.althing.client.messaging.TopicSettings;
import io.althing.client.transaction.Message;
import io.althing.client.transaction.Target;
import io.althing.testkit.AlthingTest;
import io.althing.testkit.process.Polling;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/// Messages over the native API. Each test has a topic of its own.
@AlthingTest(members = 3)
@Timeout(120)
class MessagingTest {
    private static final Duration LONG = Duration.ofSeconds(50);
    private static final String GROUP = "mail";

    private static Althing client;

    @BeforeAll
    static void connect(Althing althing) {
        client = althing;
    }

    private static Topic topic(TestInfo test) {
        String name = test.getTestMethod().orElseThrow().getName();
        client.messagingAdmin().create(TopicSettings.of(name)).await();
        return client.topic(name);
    }

    private static String next(BlockingQueue<String> received) throws InterruptedException {
        return received.poll(LONG.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void aHandlerGetsEachMessageAndAgainAfterAnException(TestInfo test) throws Exception {
        Topic topic = topic(test);
        client.messagingAdmin()
                .create(GroupSettings.of("fast").delays(Duration.ofMillis(1), Duration.ofMillis(1)))
                .await();
        BlockingQueue<String> received = new LinkedBlockingQueue<>();
        try (var consumer = topic.subscribe("fast", message -> {
            received.add(message.text() + message.attempt());
            if (message.attempt() == 1 && message.tag().equals("bad")) {
                throw new IllegalStateException("on purpose");
            }
        })) {
            topic.publish(NewMessage.of("a")).await();
            assertThat(next(received)).isEqualTo("a1");
            topic.publish(NewMessage.of("b").tag("bad")).await();
            assertThat(next(received)).isEqualTo("b1");
            assertThat(next(received)).isEqualTo("b2");
            assertThat(consumer.isConnected()).isTrue();
        }
    }

    @Test
    void aConsumerThatDoesNotFinishHoldsUpNoOther(TestInfo test) throws Exception {
        Topic topic = topic(test);
        CountDownLatch isTaken = new CountDownLatch(1);
        CountDownLatch isOver = new CountDownLatch(1);
        BlockingQueue<String> received = new LinkedBlockingQueue<>();
        try (var slow = topic.subscribe(ConsumerOptions.of(GROUP).concurrency(1), message -> {
            isTaken.countDown();
            isOver.await();
        })) {
            topic.publish(NewMessage.of("a")).await();
            assertThat(isTaken.await(LONG.toSeconds(), TimeUnit.SECONDS)).isTrue();
            topic.publish(NewMessage.of("b")).await();
            try (var other = topic.subscribe(GROUP, message -> received.add(message.text()))) {
                assertThat(next(received)).isEqualTo("b");
                assertThat(List.of(slow, other)).allMatch(each -> each.isConnected());
            }
            isOver.countDown();
        }
    }

    @Test
    void acknowledgementsShareRequestsAndNoneIsLostWhenTheConsumerCloses(TestInfo test) throws Exception {
        Topic topic = topic(test);
        int count = 900;
        topic.publish(Collections.nCopies(count, NewMessage.of("a")).toArray(NewMessage[]::new))
                .await();
        CountDownLatch haveAllCome = new CountDownLatch(count);
        long before = client.kv().put("before", "").await().revision();
        try (var consumer = topic.subscribe(ConsumerOptions.of(GROUP).concurrency(count), message -> {
            haveAllCome.countDown();
            haveAllCome.await();
        })) {
            assertThat(haveAllCome.await(LONG.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(consumer.isConnected()).isTrue();
        }
        Supplier<SubscriptionState> state = () ->
                client.messagingAdmin().topic(topic.name()).await().groups().getFirst();
        Waiting.until(() -> state.get().delivered() == 0 && state.get().consumers() == 0);
        assertThat(state.get().retries()).isZero();
        assertThat(client.kv().put("after", "").await().revision() - before).isLessThan(count);
    }

    @Test
    void longPollingReturnsWithTheMessage(TestInfo test) {
        Topic topic = topic(test);
        var taken = topic.take(GROUP, 10, LONG);
        topic.publish(NewMessage.of("a").orderKey("k").property("p", "v")).await();
        ReceivedMessage message = taken.await().getFirst();
        assertThat(message.text()).isEqualTo("a");
        assertThat(message.orderKey()).isEqualTo("k");
        assertThat(message.properties()).containsEntry("p", "v");
        assertThat(topic.acknowledge(GROUP, List.of(message)).await()).isZero();
        assertThat(topic.acknowledge(GROUP, List.of(message)).await()).isOne();
        assertThat(topic.take(GROUP, 10, Duration.ZERO).await()).isEmpty();
    }

    @Test
    void aQueueIsReadByOffset(TestInfo test) {
        Topic topic = topic(test);
        var fetched = topic.fetch(0, 0, 10, 3, LONG);
        topic.publish(NewMessage.of("a")).await();
        assertThat(fetched.isDone()).isFalse();
        topic.publish(NewMessage.of("bcd"), NewMessage.of("e")).await();
        assertThat(fetched.await()).extracting(ReceivedMessage::text).containsExactly("a", "bcd", "e");
        assertThat(topic.fetch(0, 2, 10, 0, LONG).await())
                .extracting(ReceivedMessage::text)
                .containsExactly("e");
    }

    @Test
    void aSubscriberGetsAsManyMessagesAsItRequests(TestInfo test) throws Exception {
        Topic topic = topic(test);
        for (String text : List.of("a", "b", "c")) {
            topic.publish(NewMessage.of(text)).await();
        }
        BlockingQueue<String> received = new LinkedBlockingQueue<>();
        BlockingQueue<Flow.Subscription> subscriptions = new LinkedBlockingQueue<>();
        topic.stream(ConsumerOptions.of(GROUP)).subscribe(new Flow.Subscriber<>() {
            @Override
            public void onSubscribe(Flow.Subscription subscription) {
                subscriptions.add(subscription);
                subscription.request(2);
            }

            @Override
            public void onNext(ReceivedMessage message) {
                received.add(message.text());
            }

            @Override
            public void onError(Throwable failure) {
                received.add(failure.toString());
            }

            @Override
            public void onComplete() {}
        });
        assertThat(next(received)).isEqualTo("a");
        assertThat(next(received)).isEqualTo("b");
        var subscription = subscriptions.take();
        assertThat(client.messagingAdmin()
                        .topic(topic.name())
                        .await()
                        .groups()
                        .getFirst()
                        .waiting())
                .isOne();
        subscription.request(1);
        assertThat(next(received)).isEqualTo("c");
        subscription.cancel();
    }

    @Test
    void aMessageForLaterCanBeCancelled(TestInfo test) {
        Topic topic = topic(test);
        var scheduled = topic.publishAt(Instant.now().plus(LONG), NewMessage.of("never"))
                .await();
        topic.publishAt(Instant.now().plusMillis(50), NewMessage.of("soon")).await();
        topic.cancel(scheduled).await();
        assertThatThrownBy(() -> topic.cancel(scheduled).await()).isInstanceOf(NotFoundException.class);
        assertThat(topic.take(GROUP, 10, LONG).await())
                .extracting(ReceivedMessage::text)
                .containsExactly("soon");
    }

    @Test
    void aMessageAKeyAndALockChangeTogetherOrNotAtAll(TestInfo test) {
        Topic topic = topic(test);
        var lock = client.locks().lock("order-17");
        var grant = lock.acquire().await();
        client.changes()
                .put("orders/17", "paid")
                .publish(topic.name(), NewMessage.of("paid"))
                .release(grant)
                .commit()
                .await();
        assertThat(grant.isSafe()).isFalse();
        assertThat(client.kv().get("orders/17").await().orElseThrow().value().utf8())
                .isEqualTo("paid");
        assertThat(lock.tryAcquire().await()).isPresent();
        assertThatThrownBy(() -> client.changes()
                        .putIfUnchanged("orders/17", new byte[0], 1)
                        .publish(topic.name(), NewMessage.of("not sent"))
                        .commit()
                        .await())
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("another revision");
        assertThat(topic.fetch(0, 0, 10, 0, Duration.ZERO).await())
                .extracting(ReceivedMessage::text)
                .containsExactly("paid");
    }

    @Test
    void settingsOfZeroDoNotBecomeDefaults() {
        assertThatThrownBy(() -> TopicSettings.of("zero").retention(Duration.ZERO))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> GroupSettings.of("zero").maxAttempts(0)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aTimeOfMoreThanADayIsRefusedInsteadOfShortened(TestInfo test) {
        Topic topic = topic(test);
        topic.publish(NewMessage.of("a")).await();
        var taken = topic.take(GROUP, 1, LONG).await().getFirst();
        assertThatThrownBy(() -> topic.renew(GROUP, taken, Duration.ofDays(2)).await())
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("a day");
    }

    @Test
    void aTransactionSendsAMessage(TestInfo test) {
        Topic topic = topic(test);
        var message = Message.to(Target.topic(topic.name())).body("paid");
        var sent = client.transactions().send(message).await();
        assertThat(topic.take(GROUP, 10, LONG).await())
                .extracting(ReceivedMessage::text)
                .containsExactly("paid");
        assertThat(client.transactions().whenOver(sent).await().isCommitted()).isTrue();
    }

    @Test
    void aFullTopicRefusesMessagesUntilItsQuotaIsRaised(TestInfo test) {
        Topic topic = topic(test);
        var admin = client.messagingAdmin();
        admin.save(TopicSettings.of(topic.name()).quota(2, 0)).await();
        topic.publish(NewMessage.of("a"), NewMessage.of("b")).await();
        assertThatThrownBy(() -> topic.publish(NewMessage.of("c")).await())
                .isInstanceOf(QuotaExceededException.class)
                .hasMessageContaining(topic.name() + " keeps 2 messages of 2")
                .hasMessageContaining("ctl topic quota");
        assertThat(admin.topic(topic.name()).await().settings().quotaMessages()).isEqualTo(2);
        assertThat(topic.take(GROUP, 10, LONG).await()).hasSize(2);

        admin.save(TopicSettings.of(topic.name())).await();
        topic.publish(NewMessage.of("c")).await();
    }

    @Test
    void aConsumerOfAMissingTopicWarnsOnceAndStartsWithTheTopic(TestInfo test) throws Exception {
        var logger = (Logger) LoggerFactory.getLogger("io.althing.client.messaging.MessageStream");
        BlockingQueue<Level> logged = new LinkedBlockingQueue<>();
        var appender = new AppenderBase<ILoggingEvent>() {
            @Override
            protected void append(ILoggingEvent event) {
                logged.add(event.getLevel());
            }
        };
        appender.start();
        logger.addAppender(appender);
        logger.setLevel(Level.DEBUG);
        String name = test.getTestMethod().orElseThrow().getName();
        BlockingQueue<String> received = new LinkedBlockingQueue<>();
        try (var consumer = client.topic(name).subscribe(GROUP, message -> received.add(message.text()))) {
            assertThat(logged.poll(LONG.toSeconds(), TimeUnit.SECONDS)).isEqualTo(Level.WARN);
            assertThat(logged.poll(LONG.toSeconds(), TimeUnit.SECONDS)).isEqualTo(Level.DEBUG);
            topic(test).publish(NewMessage.of("a")).await();
            assertThat(next(received)).isEqualTo("a");
            assertThat(consumer.isConnected()).isTrue();
        } finally {
            logger.detachAppender(appender);
            logger.setLevel(null);
        }
    }

    @Test
    void errorsSayWhatToDo(TestInfo test) {
        var unknown = client.topic("unknown");
        assertThatThrownBy(() -> unknown.publish(NewMessage.of("a")).await())
                .isInstanceOf(NotFoundException.class)
                .hasMessageContaining("ctl topic create unknown");
        Topic topic = topic(test);
        assertThatThrownBy(
                        () -> topic.publish(NewMessage.of(new byte[1_000_001])).await())
                .hasMessageContaining("1000000 bytes");
        List<String> texts = new ArrayList<>();
        topic.take(GROUP, 1, Duration.ZERO).await().forEach(each -> texts.add(each.text()));
        assertThat(texts).isEmpty();
    }

    @Test
    void anAcknowledgementForAnUnknownGroupIsAnError(TestInfo test) {
        Topic topic = topic(test);
        topic.publish(NewMessage.of("a")).await();
        var taken = topic.take(GROUP, 1, LONG).await();

        assertThatThrownBy(() -> topic.acknowledge("unknown", taken).await())
                .isInstanceOf(NotFoundException.class)
                .hasMessageContaining("there is no consumer group unknown");
    }

    @Test
    void aMessageIsRenewedAndRejectedWithADelay(TestInfo test) {
        Topic topic = topic(test);
        topic.publish(NewMessage.of("a"), NewMessage.of("b")).await();
        var taken = topic.take(GROUP, 2, LONG).await();

        var renewed = topic.renew(GROUP, taken.getFirst(), Duration.ofHours(1)).await();
        assertThat(renewed.expiresAt()).isAfter(taken.getFirst().expiresAt().plus(Duration.ofMinutes(50)));
        assertThatThrownBy(() -> topic.renew(GROUP, taken.getFirst(), LONG).await())
                .isInstanceOf(RefusedException.class);

        topic.reject(GROUP, List.of(renewed), Duration.ofHours(1)).await();
        topic.reject(GROUP, List.of(taken.getLast()), Duration.ZERO).await();
        assertThat(topic.take(GROUP, 2, Duration.ZERO).await())
                .extracting(ReceivedMessage::text)
                .containsExactly("b");
    }

    @Test
    void aFullResponseDoesNotWaitForMoreBytes(TestInfo test) {
        Topic topic = topic(test);
        topic.publish(NewMessage.of("a"), NewMessage.of("b")).await();

        assertThat(topic.fetch(0, 0, 2, 65_536, Duration.ofMinutes(1)).future()).succeedsWithin(Duration.ofSeconds(40));
    }

    @Test
    void aConsumerThatStopsLeavesNewMessagesToOthers(TestInfo test) throws Exception {
        Topic topic = topic(test);
        var running = new CountDownLatch(1);
        var end = new CountDownLatch(1);
        var consumer = topic.subscribe(ConsumerOptions.of(GROUP).concurrency(2), _ -> {
            running.countDown();
            end.await();
        });
        topic.publish(NewMessage.of("a")).await();
        running.await();
        Supplier<Integer> idle = () -> client.messagingAdmin()
                .topic(topic.name())
                .await()
                .groups()
                .getFirst()
                .consumers();
        Polling.await("the consumer waits for a message", LONG, () -> idle.get() == 1);
        Thread closing = Thread.ofPlatform().start(consumer::close);
        Polling.await("close waits for the handler", LONG, () -> closing.getState() == Thread.State.TIMED_WAITING);
        Polling.await("the consumer has withdrawn its credit", LONG, () -> idle.get() == 0);

        topic.publish(NewMessage.of("b")).await();

        assertThat(topic.take(GROUP, 1, LONG).await())
                .extracting(each -> each.text() + each.attempt())
                .containsExactly("b1");
        end.countDown();
        closing.join();
    }
}
