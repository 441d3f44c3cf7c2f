package io.althing.compatibility.rocketmq;

import static io.althing.compatibility.rocketmq.RocketMqCluster.PROVIDER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.FilterExpressionType;
import org.apache.rocketmq.client.apis.consumer.MessageListener;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.MessageBuilder;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.apache.rocketmq.client.apis.producer.SendReceipt;
import org.apache.rocketmq.client.apis.producer.Transaction;
import org.apache.rocketmq.client.apis.producer.TransactionResolution;
import org.apache.rocketmq.client.java.exception.BadRequestException;
import org.apache.rocketmq.client.java.exception.NotFoundException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// RocketMQ's clients, unchanged, with three members. Push consumers stay open until the process
/// ends: to close one takes as long as its last request for messages waits.
class RocketMqClientTest {
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final Duration WAIT = Duration.ofSeconds(10);

    private static RocketMqCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = new RocketMqCluster();
    }

    @AfterAll
    static void stop() throws Exception {
        cluster.close();
    }

    private static Producer producer(String topic) throws ClientException {
        return PROVIDER.newProducerBuilder()
                .setClientConfiguration(cluster.configuration().build())
                .setTopics(topic)
                .build();
    }

    private static SimpleConsumer consumer(String topic, String group, FilterExpression filter) throws ClientException {
        return PROVIDER.newSimpleConsumerBuilder()
                .setClientConfiguration(cluster.configuration().enableSsl(false).build())
                .setConsumerGroup(group)
                .setAwaitDuration(WAIT)
                .setSubscriptionExpressions(Collections.singletonMap(topic, filter))
                .build();
    }

    private static SimpleConsumer consumer(String topic, String group) throws ClientException {
        return consumer(topic, group, FilterExpression.SUB_ALL);
    }

    private static void listen(String topic, String group, MessageListener listener) throws ClientException {
        PROVIDER.newPushConsumerBuilder()
                .setClientConfiguration(cluster.configuration().build())
                .setConsumerGroup(group)
                .setSubscriptionExpressions(Collections.singletonMap(topic, FilterExpression.SUB_ALL))
                .setMessageListener(listener)
                .build();
    }

    private static MessageBuilder message(String topic, String text) {
        return PROVIDER.newMessageBuilder().setTopic(topic).setBody(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String text(MessageView message) {
        return StandardCharsets.UTF_8.decode(message.getBody()).toString();
    }

    /// Acknowledges them, too.
    private static List<String> receive(SimpleConsumer consumer, int count) throws ClientException {
        var texts = new ArrayList<String>();
        while (texts.size() < count) {
            for (MessageView message : consumer.receive(count - texts.size(), LONG)) {
                texts.add(text(message));
                consumer.ack(message);
            }
        }
        return texts;
    }

    @Test
    void aProducerAboveTheLimitOfItsUserIsToldWhichLimit() throws Exception {
        cluster.createTopic("limited", "NORMAL");
        cluster.changeAuth("admit-anonymous");
        try (var producer = producer("limited")) {
            cluster.changeAuth("limit-bytes 1");

            assertThatThrownBy(() -> {
                        // Each member admits one message before the debt is there.
                        for (int i = 0; i < 10; i++) {
                            producer.send(message("limited", "x".repeat(1_000)).build());
                        }
                    })
                    .hasStackTraceContaining("TooManyRequestsException")
                    .hasStackTraceContaining("anonymous@rocketmq has reached its limit bytes-per-second of 1");
        } finally {
            cluster.changeAuth("auth-off");
        }
    }

    @Test
    void aMessageKeepsAllItsParts() throws Exception {
        cluster.createTopic("orders", "NORMAL");
        try (var producer = producer("orders");
                var consumer = consumer("orders", "mail")) {
            var sent = producer.send(message("orders", "hello")
                    .setTag("paid")
                    .setKeys("1", "2")
                    .addProperty("price", "12")
                    .build());
            var received = consumer.receive(10, LONG).getFirst();
            assertThat(text(received)).isEqualTo("hello");
            assertThat(received.getMessageId()).isEqualTo(sent.getMessageId());
            assertThat(received.getTopic()).isEqualTo("orders");
            assertThat(received.getTag()).contains("paid");
            assertThat(received.getKeys()).containsExactly("1", "2");
            assertThat(received.getProperties()).isEqualTo(Map.of("price", "12"));
            assertThat(received.getBornHost()).isNotEmpty();
            assertThat(received.getDeliveryAttempt()).isEqualTo(1);
            consumer.changeInvisibleDuration(received, Duration.ofSeconds(40));
            consumer.ack(received);
            consumer.ack(received);
        }
    }

    @Test
    void aMessageThatIsNotAcknowledgedComesAgain() throws Exception {
        cluster.createTopic("again", "ANY");
        try (var producer = producer("again");
                var consumer = consumer("again", "again")) {
            producer.send(message("again", "a").build());
            var first = consumer.receive(1, Duration.ofMillis(100)).getFirst();
            var second = consumer.receive(1, LONG).getFirst();
            assertThat(second.getMessageId()).isEqualTo(first.getMessageId());
            assertThat(second.getDeliveryAttempt()).isEqualTo(2);
            assertThatThrownBy(() -> consumer.ack(first))
                    .isInstanceOf(BadRequestException.class)
                    .hasMessageContaining("40013");
            consumer.ack(second);
        }
    }

    @Test
    void messagesOfOneGroupStayInOrder() throws Exception {
        cluster.createTopic("steps", "ORDERED");
        BlockingQueue<String> consumed = new LinkedBlockingQueue<>();
        Set<String> failed = ConcurrentHashMap.newKeySet();
        cluster.createGroup("steps", 16);
        listen("steps", "steps", message -> {
            String text = text(message);
            if (text.endsWith("2") && failed.add(text)) {
                return ConsumeResult.FAILURE;
            }
            consumed.add(text);
            return ConsumeResult.SUCCESS;
        });
        try (var producer = producer("steps")) {
            for (int i = 0; i < 5; i++) {
                for (String group : List.of("a", "b")) {
                    producer.send(
                            message("steps", group + i).setMessageGroup(group).build());
                }
            }
        }
        List<String> all = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            all.add(consumed.poll(60, TimeUnit.SECONDS));
        }
        assertThat(all.stream().filter(each -> each.startsWith("a"))).containsExactly("a0", "a1", "a2", "a3", "a4");
        assertThat(all.stream().filter(each -> each.startsWith("b"))).containsExactly("b0", "b1", "b2", "b3", "b4");
    }

    @Test
    void aMessageForLaterComesLaterOrIsRecalled() throws Exception {
        cluster.createTopic("later", "DELAYED");
        try (var producer = producer("later");
                var consumer = consumer("later", "later")) {
            // It must not become due before it is recalled. The second recall shows that it is gone.
            var recalled = producer.send(message("later", "recalled")
                    .setDeliveryTimestamp(System.currentTimeMillis() + 600_000)
                    .build());
            long due = System.currentTimeMillis() + 1_500;
            producer.send(message("later", "b").setDeliveryTimestamp(due).build());
            var receipt = producer.recallMessage("later", recalled.getRecallHandle());
            assertThat(receipt.getMessageId()).isEqualTo(recalled.getMessageId());
            var received = consumer.receive(10, LONG).getFirst();
            assertThat(text(received)).isEqualTo("b");
            assertThat(received.getDeliveryTimestamp()).contains(due);
            assertThat(System.currentTimeMillis()).isGreaterThanOrEqualTo(due);
            assertThatThrownBy(() -> producer.recallMessage("later", recalled.getRecallHandle()))
                    .isInstanceOf(NotFoundException.class);
        }
    }

    @Test
    void aRecalledMessageIsNotDeliveredAtItsTime() throws Exception {
        // If the machine stalls until the message is due, the next attempt has more time.
        for (long delayMillis = 1_000; ; delayMillis *= 4) {
            String topic = "recall-" + delayMillis;
            cluster.createTopic(topic, "DELAYED");
            try (var producer = producer(topic);
                    var consumer = consumer(topic, topic)) {
                long due = System.currentTimeMillis() + delayMillis;
                var sent = producer.send(
                        message(topic, "recalled").setDeliveryTimestamp(due).build());
                try {
                    producer.recallMessage(topic, sent.getRecallHandle());
                } catch (ClientException | IllegalArgumentException e) {
                    assertThat(System.currentTimeMillis()).as(e.toString()).isGreaterThanOrEqualTo(due);
                    continue;
                }
                producer.send(
                        message(topic, "next").setDeliveryTimestamp(due + 100).build());
                assertThat(consumer.receive(10, LONG))
                        .extracting(each -> text(each))
                        .containsExactly("next");
                return;
            }
        }
    }

    @Test
    void filtersSelectByTagAndCondition() throws Exception {
        cluster.createTopic("prices", "ANY");
        try (var producer = producer("prices");
                var tags = consumer("prices", "tags", new FilterExpression("b || c"));
                var condition = consumer(
                        "prices",
                        "conditions",
                        new FilterExpression("price > 10 AND region = 'EU'", FilterExpressionType.SQL92));
                var wrong = consumer("prices", "wrong", new FilterExpression("price >", FilterExpressionType.SQL92))) {
            producer.send(message("prices", "1")
                    .setTag("a")
                    .addProperty("price", "11")
                    .addProperty("region", "EU")
                    .build());
            producer.send(message("prices", "2")
                    .setTag("b")
                    .addProperty("price", "9")
                    .addProperty("region", "EU")
                    .build());
            producer.send(message("prices", "3")
                    .setTag("c")
                    .addProperty("price", "12.5")
                    .addProperty("region", "EU")
                    .build());
            assertThat(receive(tags, 2)).containsExactlyInAnyOrder("2", "3");
            assertThat(receive(condition, 2)).containsExactlyInAnyOrder("1", "3");
            assertThatThrownBy(() -> wrong.receive(1, LONG))
                    .isInstanceOf(BadRequestException.class)
                    .hasMessageContaining("40010");
        }
    }

    @Test
    void aMessageThatAlwaysFailsIsADeadLetter() throws Exception {
        cluster.createTopic("bad", "ANY");
        cluster.createGroup("strict", 2);
        BlockingQueue<Integer> attempts = new LinkedBlockingQueue<>();
        listen("bad", "strict", message -> {
            attempts.add(message.getDeliveryAttempt());
            return ConsumeResult.FAILURE;
        });
        try (var producer = producer("bad")) {
            producer.send(message("bad", "x").build());
        }
        assertThat(attempts.poll(60, TimeUnit.SECONDS)).isEqualTo(1);
        assertThat(attempts.poll(60, TimeUnit.SECONDS)).isEqualTo(2);
        // The topic begins to exist with the first dead letter.
        SimpleConsumer dead = null;
        while (dead == null) {
            try {
                dead = consumer("%DLQ%strict", "undertaker");
            } catch (IllegalStateException | ClientException _) {
                // Not yet.
            }
        }
        try (var consumer = dead) {
            assertThat(receive(consumer, 1)).containsExactly("x");
        }
    }

    @Test
    @Tag("thorough")
    void theSenderIsAskedAboutATransactionWithoutDecision() throws Exception {
        cluster.createTopic("payments", "TRANSACTIONAL");
        BlockingQueue<String> asked = new LinkedBlockingQueue<>();
        var builder = PROVIDER.newProducerBuilder()
                .setClientConfiguration(cluster.configuration().build())
                .setTopics("payments")
                .setTransactionChecker(message -> {
                    asked.add(text(message));
                    return text(message).equals("lost") ? TransactionResolution.COMMIT : TransactionResolution.ROLLBACK;
                });
        try (var consumer = consumer("payments", "payments")) {
            try (var first = builder.build()) {
                send(first, "committed").commit();
                send(first, "rolled back").rollback();
                // The producer ends before it decides.
                send(first, "lost");
                send(first, "unwanted");
            }
            assertThat(receive(consumer, 1)).containsExactly("committed");
            try (var _ = builder.build()) {
                assertThat(receive(consumer, 1)).containsExactly("lost");
                assertThat(List.of(asked.take(), asked.take())).containsExactlyInAnyOrder("lost", "unwanted");
            }
        }
    }

    @Test
    void aProducerAtAnotherMemberDoesNotRollBackWhatTheSenderIsStillDoing() throws Exception {
        cluster.createTopic("slow", "TRANSACTIONAL");
        var members = List.of(cluster.endpoints().split(";", -1));
        BlockingQueue<String> asked = new LinkedBlockingQueue<>();
        try (var _ = checkingProducer(members.getFirst(), TransactionResolution.ROLLBACK, asked);
                var _ = checkingProducer(members.getLast(), TransactionResolution.ROLLBACK, asked);
                var sender = checkingProducer(members.getLast(), TransactionResolution.COMMIT, asked);
                var consumer = consumer("slow", "slow")) {
            for (int i = 0; i < 4; i++) {
                sender.send(message("slow", "m" + i).build(), sender.beginTransaction());
            }
            for (int i = 0; i < 4; i++) {
                assertThat(asked.poll(60, TimeUnit.SECONDS)).isEqualTo("COMMIT");
            }
            assertThat(receive(consumer, 4)).containsExactlyInAnyOrder("m0", "m1", "m2", "m3");
        }
    }

    /// @param asked gets the answer for each question
    private static Producer checkingProducer(String endpoint, TransactionResolution answer, BlockingQueue<String> asked)
            throws ClientException {
        return PROVIDER.newProducerBuilder()
                .setClientConfiguration(cluster.configuration()
                        .setEndpoints(endpoint)
                        .enableSsl(false)
                        .build())
                .setTopics("slow")
                .setTransactionChecker(_ -> {
                    asked.add(answer.name());
                    return answer;
                })
                .build();
    }

    private static Transaction send(Producer producer, String text) throws ClientException {
        var transaction = producer.beginTransaction();
        producer.send(message("payments", text).build(), transaction);
        return transaction;
    }

    @Test
    void theClientForPythonGetsEachMessageAndRetriesAfterTheDelaysOfItsGroup(@TempDir Path home) throws Exception {
        checkOrders(ForeignPrograms.pythonWith("rocketmq.v5"), "orders.py", "python", home);
    }

    @Test
    void theClientForNodeGetsEachMessageAndRetriesAfterTheDelaysOfItsGroup(@TempDir Path home) throws Exception {
        checkOrders(ForeignPrograms.nodeWith("rocketmq-client-nodejs"), "orders.js", "node", home);
    }

    /// @param home gets the logs of the client
    private static void checkOrders(Path program, String script, String topic, Path home) throws Exception {
        cluster.createTopic("shop%" + topic, "NORMAL");
        String output = ChildProgram.of(
                        program,
                        "../../protocols/rocketmq/src/integration/resources/" + script,
                        cluster.endpoints(),
                        topic)
                .environment("HOME", home.toString())
                .limit(Duration.ofMinutes(2))
                .run()
                .output();
        var millisByBody = new HashMap<String, List<Long>>();
        for (String line : output.lines().toList()) {
            if (line.startsWith("order-")) {
                int space = line.indexOf(' ');
                millisByBody
                        .computeIfAbsent(line.substring(0, space), _ -> new ArrayList<>())
                        .add(Long.parseLong(line.substring(space + 1)));
            }
        }
        assertThat(millisByBody).as(output).hasSize(16);
        // The group waits for 1 s, and then for 2 s.
        assertThat(millisByBody.get("order-0"))
                .hasSize(3)
                .satisfies(millis ->
                        assertThat(millis.getLast() - millis.getFirst()).isGreaterThan(2_900));
    }

    @Test
    void consumersOfOneGroupWithOtherFiltersLoseNothing() throws Exception {
        cluster.createTopic("tagged", "ANY");
        try (var producer = producer("tagged");
                var narrow = consumer("tagged", "tagged", new FilterExpression("A"));
                var wide = consumer("tagged", "tagged", new FilterExpression("A||B"))) {
            producer.send(message("tagged", "a1").setTag("A").build());
            assertThat(receive(narrow, 1)).containsExactly("a1");
            producer.send(message("tagged", "b1").setTag("B").build());
            var unacknowledged = wide.receive(1, Duration.ofMinutes(10)).getFirst();
            producer.send(message("tagged", "b2").setTag("B").build());
            assertThatThrownBy(() -> narrow.receive(1, LONG))
                    .isInstanceOf(BadRequestException.class)
                    .hasMessageContaining("40010")
                    .hasMessageContaining("A||B");
            wide.ack(unacknowledged);
            assertThat(receive(wide, 1)).containsExactly("b2");
        }
    }

    @Test
    void anUnknownTopicIsAnError() {
        assertThatThrownBy(() -> producer("unknown")).hasStackTraceContaining("40402");
    }

    @Test
    void noAcknowledgedMessageIsLostWhenTheLeaderStops() throws Exception {
        cluster.createTopic("load", "ANY");
        BlockingQueue<String> received = new LinkedBlockingQueue<>();
        listen("load", "load", message -> {
            received.add(text(message));
            return ConsumeResult.SUCCESS;
        });
        Map<String, CompletableFuture<SendReceipt>> sent = new LinkedHashMap<>();
        String stopped;
        try (var producer = producer("load")) {
            send(producer, sent, 0, 200);
            sent.get("m50").get();
            stopped = cluster.stopLeader();
            send(producer, sent, 200, 400);
            CompletableFuture.allOf(sent.values().toArray(CompletableFuture[]::new))
                    .exceptionally(_ -> null)
                    .join();
        }
        Set<String> acknowledged = new HashSet<>(sent.keySet());
        acknowledged.removeIf(each -> sent.get(each).isCompletedExceptionally());
        assertThat(acknowledged).hasSizeGreaterThan(200);
        while (!acknowledged.isEmpty()) {
            String next = received.poll(60, TimeUnit.SECONDS);
            assertThat(next).describedAs("missing: %s", acknowledged).isNotNull();
            acknowledged.remove(next);
        }
        cluster.restart(stopped);
    }

    private static void send(Producer producer, Map<String, CompletableFuture<SendReceipt>> sent, int from, int to) {
        for (int i = from; i < to; i++) {
            sent.put("m" + i, producer.sendAsync(message("load", "m" + i).build()));
        }
    }
}
