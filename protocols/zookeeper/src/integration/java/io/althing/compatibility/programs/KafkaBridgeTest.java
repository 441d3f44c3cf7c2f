package io.althing.compatibility.programs;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.althing.client.Althing;
import io.althing.client.error.AlthingException;
import io.althing.client.messaging.NewMessage;
import io.althing.client.messaging.ReceivedMessage;
import io.althing.client.messaging.TopicSettings;
import io.althing.kafka.KafkaBridge;
import io.althing.testkit.FreePorts;
import io.althing.testkit.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/// Topics are copied to a Kafka broker and back. The broker uses the same cluster as its ZooKeeper.
@Timeout(180)
@Tag("thorough")
class KafkaBridgeTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @Test
    void messagesAreCopiedInBothDirections(@TempDir Path folder) throws Exception {
        int port = FreePorts.take(1).getFirst();
        try (TestCluster cluster = TestCluster.start(
                        1, "--protocols=zookeeper", "--zookeeper-listen-urls=tcp://127.0.0.1:" + port);
                KafkaBroker broker = KafkaBroker.start("127.0.0.1:" + port, folder);
                Althing althing = cluster.connect()) {
            eachMessageIsCopiedOnce(broker, althing);
            aMessageComesBackWithAllItsParts(broker, althing);
            recordsThatKafkaHasDeletedAreReported(broker, althing);
            recordsThatTheClusterRefusesAreNamed(broker, althing);
            aRecordWithAKeyEndsTheCopyToATopicWithoutKeys(broker, althing);
            messagesThatKafkaRefusesAreNamed(broker, althing);
            aNewTopicOfTheClusterIsCopiedFromItsBeginning(broker, althing);
            aNewTopicOfKafkaIsCopiedFromItsBeginning(broker, althing);
        }
    }

    private static void eachMessageIsCopiedOnce(KafkaBroker broker, Althing althing) throws Exception {
        broker.createTopic("copy", 1);
        althing.messagingAdmin().create(TopicSettings.of("orders").queues(2)).await();
        althing.messagingAdmin().create(TopicSettings.of("back")).await();
        Map<String, Object> kafka = Map.of("bootstrap.servers", broker.address());
        List<String> sent = new ArrayList<>();
        for (int run = 0; run < 2; run++) {
            for (int i = 0; i < 50; i++) {
                String text = run + "-" + i;
                sent.add(text);
                althing.topic("orders")
                        .publish(NewMessage.of(text).orderKey("k" + i % 7).property("run", "" + run))
                        .await();
            }
            // Each pair of bridges continues after the last one.
            try (var there = KafkaBridge.toKafka(althing, "orders", kafka, "copy");
                    var back = KafkaBridge.fromKafka(althing, kafka, "copy", "back")) {
                await(althing, "back", sent.size());
                assertThat(there).isNotSameAs(back);
            }
        }
        assertThat(althing.topic("back").fetch(0, 0, 1_000, 0, Duration.ZERO).await())
                .extracting(ReceivedMessage::text)
                .containsExactlyInAnyOrderElementsOf(sent);
        assertThat(broker.receive("copy", sent.size(), LIMIT)).hasSameSizeAs(sent);
    }

    private static void aMessageComesBackWithAllItsParts(KafkaBroker broker, Althing althing) throws Exception {
        Map<String, Object> kafka = Map.of("bootstrap.servers", broker.address());
        broker.createTopic("parts", 1);
        althing.messagingAdmin().create(TopicSettings.of("before")).await();
        althing.messagingAdmin().create(TopicSettings.of("after")).await();
        althing.topic("before")
                .publish(NewMessage.of("a")
                        .id("17")
                        .orderKey("k")
                        .tag("paid")
                        .keys("1", "2")
                        .property("tag", "other"))
                .await();
        try (var _ = KafkaBridge.toKafka(althing, "before", kafka, "parts");
                var _ = KafkaBridge.fromKafka(althing, kafka, "parts", "after")) {
            await(althing, "after", 1);
        }
        assertThat(parts(althing, "after")).isEqualTo(parts(althing, "before"));
    }

    private static List<Object> parts(Althing althing, String topic) {
        var message =
                althing.topic(topic).fetch(0, 0, 1, 0, Duration.ZERO).await().getFirst();
        return List.of(
                message.text(),
                message.id(),
                message.orderKey(),
                message.tag(),
                message.keys(),
                message.properties(),
                message.sentAt());
    }

    private static void recordsThatKafkaHasDeletedAreReported(KafkaBroker broker, Althing althing) throws Exception {
        Map<String, Object> kafka = Map.of("bootstrap.servers", broker.address());
        broker.createTopic("short", 1);
        althing.messagingAdmin().create(TopicSettings.of("gap")).await();
        broker.send("short", List.of("a"));
        try (var _ = KafkaBridge.fromKafka(althing, kafka, "short", "gap")) {
            await(althing, "gap", 1);
        }
        broker.send("short", List.of("b", "c"));
        try (Admin admin = Admin.create(kafka)) {
            admin.deleteRecords(Map.of(new TopicPartition("short", 0), RecordsToDelete.beforeOffset(2)))
                    .all()
                    .get();
        }
        var logger = (Logger) LoggerFactory.getLogger("io.althing.kafka");
        var log = new ListAppender<ILoggingEvent>();
        log.start();
        logger.addAppender(log);
        try (var _ = KafkaBridge.fromKafka(althing, kafka, "short", "gap")) {
            await(althing, "gap", 2);
        } finally {
            logger.detachAppender(log);
        }
        assertThat(texts(althing, "gap")).containsExactly("a", "c");
        assertThat(log.list).anyMatch(event -> event.getFormattedMessage().contains("from the offsets {short-0=1}"));
    }

    private static void recordsThatTheClusterRefusesAreNamed(KafkaBroker broker, Althing althing) throws Exception {
        Map<String, Object> kafka = Map.of("bootstrap.servers", broker.address());
        broker.createTopic("large", 1, Map.of("max.message.bytes", "4000000"));
        broker.send("large", List.of("first", "x".repeat(1_000_001), "last"));
        althing.messagingAdmin().create(TopicSettings.of("accepted")).await();
        althing.messagingAdmin().create(TopicSettings.of("refused")).await();

        try (var stops = KafkaBridge.fromKafka(althing, kafka, "large", "accepted")) {
            assertThat(stops.ended())
                    .failsWithin(LIMIT)
                    .withThrowableOfType(ExecutionException.class)
                    .withMessageContaining("the cluster refuses the record at offset 1 in partition 0 of topic large")
                    .withMessageContaining("1000001 bytes");
        }
        assertThat(texts(althing, "accepted")).containsExactly("first");
        try (var continues = KafkaBridge.fromKafka(althing, kafka, "large", "accepted", "refused")) {
            await(althing, "accepted", 2);
            assertThat(continues.refused()).isEqualTo(1);
        }
        assertThat(texts(althing, "accepted")).containsExactly("first", "last");
        assertThat(althing.topic("refused").fetch(0, 0, 10, 0, Duration.ZERO).await())
                .singleElement()
                .satisfies(message -> assertThat(message.properties())
                        .containsEntry("refused.topic", "large")
                        .containsEntry("refused.partition", "0")
                        .containsEntry("refused.offset", "1"));
    }

    private static void aRecordWithAKeyEndsTheCopyToATopicWithoutKeys(KafkaBroker broker, Althing althing) {
        althing.messagingAdmin()
                .create(TopicSettings.of("unordered").type(TopicSettings.Type.NORMAL))
                .await();
        try (var stops =
                KafkaBridge.fromKafka(althing, Map.of("bootstrap.servers", broker.address()), "large", "unordered")) {
            assertThat(stops.ended())
                    .failsWithin(LIMIT)
                    .withThrowableOfType(ExecutionException.class)
                    .withMessageContaining("does not accept messages of this type");
        }
    }

    private static void messagesThatKafkaRefusesAreNamed(KafkaBroker broker, Althing althing) throws Exception {
        Map<String, Object> kafka = Map.of("bootstrap.servers", broker.address());
        broker.createTopic("small", 1, Map.of("max.message.bytes", "100000"));
        broker.createTopic("too-large", 1);
        althing.messagingAdmin().create(TopicSettings.of("mixed")).await();
        for (String text : List.of("first", "x".repeat(200_000), "last")) {
            althing.topic("mixed").publish(NewMessage.of(text)).await();
        }

        try (var stops = KafkaBridge.toKafka(althing, "mixed", kafka, "small")) {
            assertThat(stops.ended())
                    .failsWithin(LIMIT)
                    .withThrowableOfType(ExecutionException.class)
                    .withMessageContaining("Kafka refuses the record at offset 1 in partition 0 of topic mixed");
        }
        try (var continues = KafkaBridge.toKafka(althing, "mixed", kafka, "small", "too-large")) {
            assertThat(broker.receive("small", 2, LIMIT)).containsExactly("first", "last");
            assertThat(broker.receive("too-large", 1, LIMIT)).containsExactly("");
            assertThat(continues.ended()).isNotDone();
        }
    }

    private static void aNewTopicOfTheClusterIsCopiedFromItsBeginning(KafkaBroker broker, Althing althing)
            throws Exception {
        Map<String, Object> kafka = Map.of("bootstrap.servers", broker.address());
        broker.createTopic("kept", 1);
        createAgain(althing, "replaced", "a");
        try (var _ = KafkaBridge.toKafka(althing, "replaced", kafka, "kept")) {
            assertThat(broker.receive("kept", 1, LIMIT)).containsExactly("a");
        }

        createAgain(althing, "replaced", "b", "c");
        try (var _ = KafkaBridge.toKafka(althing, "replaced", kafka, "kept")) {
            assertThat(broker.receive("kept", 2, LIMIT)).containsExactly("b", "c");
            createAgain(althing, "replaced", "d");
            assertThat(broker.receive("kept", 1, LIMIT)).containsExactly("d");
        }
    }

    private static void aNewTopicOfKafkaIsCopiedFromItsBeginning(KafkaBroker broker, Althing althing) throws Exception {
        Map<String, Object> kafka = Map.of("bootstrap.servers", broker.address());
        althing.messagingAdmin().create(TopicSettings.of("collected")).await();
        broker.createTopic("exchanged", 1);
        broker.send("exchanged", List.of("a"));
        try (var _ = KafkaBridge.fromKafka(althing, kafka, "exchanged", "collected")) {
            await(althing, "collected", 1);
        }

        broker.createAgain("exchanged", LIMIT);
        broker.send("exchanged", List.of("b", "c"));
        try (var _ = KafkaBridge.fromKafka(althing, kafka, "exchanged", "collected")) {
            await(althing, "collected", 3);
            broker.createAgain("exchanged", LIMIT);
            broker.send("exchanged", List.of("d", "e", "f"));
            await(althing, "collected", 6);
        }
        assertThat(texts(althing, "collected")).containsExactly("a", "b", "c", "d", "e", "f");
    }

    /// Replaces a topic of the cluster by a new one with these messages.
    private static void createAgain(Althing althing, String topic, String... texts) {
        var admin = althing.messagingAdmin();
        admin.save(TopicSettings.of(topic)).await();
        admin.deleteTopic(topic).await();
        long endNanos = System.nanoTime() + LIMIT.toNanos();
        while (true) {
            try {
                admin.create(TopicSettings.of(topic)).await();
                break;
            } catch (AlthingException stillBeingDeleted) {
                if (System.nanoTime() - endNanos > 0) {
                    throw stillBeingDeleted;
                }
            }
        }
        for (String text : texts) {
            althing.topic(topic).publish(NewMessage.of(text)).await();
        }
    }

    private static List<String> texts(Althing althing, String topic) {
        return althing.topic(topic).fetch(0, 0, 1_000, 0, Duration.ZERO).await().stream()
                .map(ReceivedMessage::text)
                .toList();
    }

    private static void await(Althing althing, String topic, int count) {
        long endNanos = System.nanoTime() + LIMIT.toNanos();
        while (althing.topic(topic)
                .fetch(0, count - 1, 1, 0, Duration.ofSeconds(1))
                .await()
                .isEmpty()) {
            assertThat(System.nanoTime() - endNanos).isNegative();
        }
    }
}
