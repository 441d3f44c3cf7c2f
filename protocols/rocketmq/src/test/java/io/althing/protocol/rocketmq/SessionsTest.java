package io.althing.protocol.rocketmq;

import static io.althing.protocol.rocketmq.RocketMqFixture.GROUP;
import static io.althing.protocol.rocketmq.RocketMqFixture.QUEUE;
import static io.althing.protocol.rocketmq.RocketMqFixture.TOPIC;
import static io.althing.protocol.rocketmq.RocketMqFixture.properties;
import static org.assertj.core.api.Assertions.assertThat;

import apache.rocketmq.v2.ChangeInvisibleDurationRequest;
import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.HeartbeatRequest;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.NotifyClientTerminationRequest;
import apache.rocketmq.v2.Publishing;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.ReceiveMessageResponse;
import apache.rocketmq.v2.SendMessageRequest;
import apache.rocketmq.v2.Settings;
import apache.rocketmq.v2.Subscription;
import apache.rocketmq.v2.TelemetryCommand;
import com.google.protobuf.Duration;
import io.althing.store.memory.HeapShare;
import io.althing.store.memory.MemoryPool;
import java.util.Iterator;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SessionsTest {
    private static final Settings CONSUMER = Settings.newBuilder()
            .setClientType(ClientType.PUSH_CONSUMER)
            .setSubscription(Subscription.newBuilder().setGroup(GROUP))
            .build();
    private static final Settings PRODUCER = Settings.newBuilder()
            .setClientType(ClientType.PRODUCER)
            .setPublishing(Publishing.newBuilder().addTopics(TOPIC))
            .build();
    private static final Duration MINUTE = Duration.newBuilder().setSeconds(60).build();

    private RocketMqFixture fixture;

    @BeforeEach
    void start() throws Exception {
        fixture = new RocketMqFixture(false);
    }

    @AfterEach
    void stop() throws Exception {
        fixture.close();
    }

    private void send(String body, MessageType type) {
        send("client", body, type);
    }

    private void send(String client, String body, MessageType type) {
        var system = properties(type)
                .setOrphanedTransactionRecoveryDuration(Duration.newBuilder().setNanos(1_000_000));
        var response = fixture.client(Map.of("x-mq-client-id", client))
                .sendMessage(SendMessageRequest.newBuilder()
                        .addMessages(RocketMqFixture.message(body, system))
                        .build());
        assertThat(response.getStatus().getCode()).isEqualTo(Code.OK);
    }

    private Iterator<ReceiveMessageResponse> push(String attempt) {
        return fixture.client()
                .receiveMessage(ReceiveMessageRequest.newBuilder()
                        .setGroup(GROUP)
                        .setMessageQueue(QUEUE)
                        .setBatchSize(1)
                        .setAutoRenew(true)
                        .setAttemptId(attempt)
                        .setLongPollingTimeout(MINUTE)
                        .build());
    }

    private static Message message(Iterator<ReceiveMessageResponse> responses) {
        assertThat(responses.next().getStatus().getCode()).isEqualTo(Code.OK);
        return responses.next().getMessage();
    }

    private Message receiveAsOther() {
        return message(fixture.client(Map.of("x-mq-client-id", "other"))
                .receiveMessage(ReceiveMessageRequest.newBuilder()
                        .setGroup(GROUP)
                        .setMessageQueue(QUEUE)
                        .setBatchSize(1)
                        .setInvisibleDuration(MINUTE)
                        .setLongPollingTimeout(MINUTE)
                        .build()));
    }

    private Code heartbeat() {
        return fixture.client()
                .heartbeat(HeartbeatRequest.getDefaultInstance())
                .getStatus()
                .getCode();
    }

    @Test
    void clientsGetTheSettingsOfTheServer() throws Exception {
        assertThat(heartbeat()).isEqualTo(Code.UNRECOGNIZED_CLIENT_TYPE);
        try (var consumer = new TelemetryClient(fixture, CONSUMER)) {
            var settings = consumer.next().getSettings();
            // RocketMQ's defaults: 16 retries, whose delays add up to 6,346 s.
            assertThat(settings.getBackoffPolicy().getMaxAttempts()).isEqualTo(17);
            var delays = settings.getBackoffPolicy().getCustomizedBackoff().getNextList();
            assertThat(IntStream.range(0, 16)
                            .mapToLong(retry -> delays.get(Math.min(retry, delays.size() - 1))
                                    .getSeconds())
                            .sum())
                    .isBetween(6_346L, 6_500L);
            assertThat(settings.getSubscription().getReceiveBatchSize()).isPositive();
            assertThat(heartbeat()).isEqualTo(Code.OK);
        }
        try (var producer = new TelemetryClient(fixture, PRODUCER)) {
            assertThat(producer.next().getSettings().getPublishing().getMaxBodySize())
                    .isEqualTo(1_000_000);
        }
        try (var neither = new TelemetryClient(fixture, Settings.getDefaultInstance())) {
            assertThat(neither.next().getStatus().getCode()).isEqualTo(Code.UNRECOGNIZED_CLIENT_TYPE);
        }
    }

    @Test
    void theTopicsOfASessionStayWithinTheMemoryAndAreFreedAtItsEnd() throws Exception {
        MemoryPool pool = fixture.member.memory(HeapShare.WATCHES).limit(100 << 10, Long.MAX_VALUE);
        var settings = PRODUCER.toBuilder();
        IntStream.range(0, 1_000)
                .forEach(i -> settings.getPublishingBuilder().addTopicsBuilder().setName("topic" + i));
        try (var producer = new TelemetryClient(fixture, settings.build())) {
            assertThat(producer.next().getStatus().getCode()).isEqualTo(Code.OK);
            assertThat(pool.heldBytes()).isBetween(50L << 10, 100L << 10);
            fixture.client().notifyClientTermination(NotifyClientTerminationRequest.getDefaultInstance());
            assertThat(pool.heldBytes()).isZero();
        }
    }

    @Test
    void aSessionWithoutAStreamNeedsMemory() {
        fixture.member.memory(HeapShare.WATCHES).limit(1, 1);
        send("a", MessageType.NORMAL);
        assertThat(push("1").next().getStatus().getCode()).isEqualTo(Code.TOO_MANY_REQUESTS);
    }

    @Test
    void aLongAttemptIdIsRefused() throws Exception {
        send("a", MessageType.NORMAL);
        try (var consumer = new TelemetryClient(fixture, CONSUMER)) {
            consumer.next();
            assertThat(push("x".repeat(201)).next().getStatus().getCode()).isEqualTo(Code.BAD_REQUEST);
        }
    }

    @Test
    void aRequestForMessagesWaitsForTheSettings() throws Exception {
        var responses = push("1");
        send("a", MessageType.NORMAL);
        try (var _ = new TelemetryClient(fixture, CONSUMER)) {
            assertThat(message(responses).getBody().toStringUtf8()).isEqualTo("a");
        }
    }

    @Test
    void aConsumerThatHasLostItsStreamForEverGetsMessages() {
        var responses = push("1");
        send("a", MessageType.NORMAL);
        assertThat(message(responses).getBody().toStringUtf8()).isEqualTo("a");
        assertThat(heartbeat()).isEqualTo(Code.OK);
    }

    @Test
    void messagesOfAConsumerThatEndsGoToOthersAtOnce() throws Exception {
        send("a", MessageType.NORMAL);
        try (var consumer = new TelemetryClient(fixture, CONSUMER)) {
            consumer.next();
            message(push("1"));
            fixture.client().notifyClientTermination(NotifyClientTerminationRequest.getDefaultInstance());
            assertThat(receiveAsOther().getSystemProperties().getDeliveryAttempt())
                    .isEqualTo(2);
        }
    }

    @Test
    void aRepeatedRequestGetsTheSameMessage() throws Exception {
        send("a", MessageType.NORMAL);
        try (var consumer = new TelemetryClient(fixture, CONSUMER)) {
            consumer.next();
            var lost = message(push("1"));
            var repeated = message(push("1"));
            assertThat(repeated.getSystemProperties().getMessageId())
                    .isEqualTo(lost.getSystemProperties().getMessageId());
            assertThat(repeated.getSystemProperties().getDeliveryAttempt()).isEqualTo(1);
        }
    }

    @Test
    void aClientThatNamesNoAttemptsKeepsItsMessages() throws Exception {
        send("a", MessageType.NORMAL);
        try (var consumer = new TelemetryClient(fixture, CONSUMER)) {
            consumer.next();
            assertThat(message(push("")).getBody().toStringUtf8()).isEqualTo("a");
            send("b", MessageType.NORMAL);
            assertThat(message(push("")).getBody().toStringUtf8()).isEqualTo("b");
        }
    }

    @Test
    void aPushConsumerReturnsWhatItCannotProcess() throws Exception {
        send("a", MessageType.NORMAL);
        try (var consumer = new TelemetryClient(fixture, CONSUMER)) {
            consumer.next();
            var failed = message(push("1"));
            var change = ChangeInvisibleDurationRequest.newBuilder()
                    .setTopic(TOPIC)
                    .setGroup(GROUP)
                    .setReceiptHandle(failed.getSystemProperties().getReceiptHandle())
                    .setInvisibleDuration(Duration.newBuilder().setNanos(1_000_000))
                    .build();
            assertThat(fixture.client()
                            .changeInvisibleDuration(change)
                            .getStatus()
                            .getCode())
                    .isEqualTo(Code.OK);
            assertThat(receiveAsOther().getSystemProperties().getDeliveryAttempt())
                    .isEqualTo(2);
        }
    }

    @Test
    void aProducerIsAskedAboutMessagesOfItsTopics() throws Exception {
        send("a", MessageType.TRANSACTION);
        try (var producer = new TelemetryClient(fixture, PRODUCER)) {
            // The question can overtake the settings.
            var first = producer.next();
            var second = producer.next();
            var asked = (first.hasSettings() ? second : first).getRecoverOrphanedTransactionCommand();
            assertThat(asked.getMessage().getBody().toStringUtf8()).isEqualTo("a");
            assertThat(asked.getMessage().getTopic()).isEqualTo(TOPIC);
            assertThat(asked.getTransactionId())
                    .isEqualTo(asked.getMessage().getSystemProperties().getMessageId());
        }
    }

    private static String nextQuestion(TelemetryClient producer) throws InterruptedException {
        var command = producer.next();
        return command.hasSettings()
                ? nextQuestion(producer)
                : command.getRecoverOrphanedTransactionCommand()
                        .getMessage()
                        .getBody()
                        .toStringUtf8();
    }

    @Test
    void eachSenderIsAskedAboutItsOwnMessages() throws Exception {
        try (var first = new TelemetryClient(fixture, "first", PRODUCER);
                var second = new TelemetryClient(fixture, "second", PRODUCER)) {
            first.next();
            second.next();
            send("first", "of the first", MessageType.TRANSACTION);
            send("second", "of the second", MessageType.TRANSACTION);
            assertThat(nextQuestion(first)).isEqualTo("of the first");
            assertThat(nextQuestion(second)).isEqualTo("of the second");
        }
    }

    /// For this member, a sender that connects again is the same as one at another member.
    @Test
    void otherProducersAreNotAskedWhileTheSenderCanStillConnect() throws Exception {
        send("sender", "of the sender", MessageType.TRANSACTION);
        try (var other = new TelemetryClient(fixture, "other", PRODUCER)) {
            send("other", "of the other", MessageType.TRANSACTION);
            assertThat(nextQuestion(other)).isEqualTo("of the other");
            // Producers need not name their topics.
            var withoutTopics = PRODUCER.toBuilder().setPublishing(Publishing.getDefaultInstance());
            try (var sender = new TelemetryClient(fixture, "sender", withoutTopics.build())) {
                assertThat(nextQuestion(sender)).isEqualTo("of the sender");
            }
        }
    }

    @Test
    void streamsEndBeforeTheMemberStops() throws Exception {
        try (var producer = new TelemetryClient(fixture, PRODUCER)) {
            producer.next();
            fixture.protocol.drain();
            assertThat(producer.next()).isEqualTo(TelemetryCommand.getDefaultInstance());
        }
    }
}
