package io.althing.compatibility.programs;

import io.althing.testkit.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import kafka.server.KafkaConfig;
import kafka.server.KafkaServer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Time;
import scala.Option;

/// A Kafka broker in ZooKeeper mode, and clients of it.
final class KafkaBroker implements AutoCloseable {
    private final KafkaServer server;
    private final String address;

    private KafkaBroker(KafkaServer server, String address) {
        this.server = server;
        this.address = address;
    }

    /// @param zookeeper the address of the ensemble
    static KafkaBroker start(String zookeeper, Path folder) throws IOException {
        String address = "127.0.0.1:" + FreePorts.take(1).getFirst();
        Properties settings = new Properties();
        settings.putAll(Map.of(
                "zookeeper.connect", zookeeper + "/kafka",
                "broker.id", "1",
                "listeners", "PLAINTEXT://" + address,
                "log.dirs", folder.resolve("kafka").toString(),
                "offsets.topic.replication.factor", "1",
                "offsets.topic.num.partitions", "1",
                "transaction.state.log.replication.factor", "1",
                "transaction.state.log.min.isr", "1",
                "group.initial.rebalance.delay.ms", "0",
                "log.cleaner.enable", "false"));
        // The only broker has no other one to hand its partitions to.
        settings.setProperty("controlled.shutdown.enable", "false");
        KafkaServer server = new KafkaServer(KafkaConfig.fromProps(settings), Time.SYSTEM, Option.empty(), false);
        server.startup();
        return new KafkaBroker(server, address);
    }

    String address() {
        return address;
    }

    void createTopic(String topic, int partitions) throws ExecutionException, InterruptedException {
        createTopic(topic, partitions, Map.of());
    }

    void createTopic(String topic, int partitions, Map<String, String> settings)
            throws ExecutionException, InterruptedException {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", address))) {
            admin.createTopics(
                            List.of(new NewTopic(topic, Optional.of(partitions), Optional.empty()).configs(settings)))
                    .all()
                    .get();
        }
    }

    /// Replaces a topic by an empty one with one partition.
    void createAgain(String topic, Duration limit) throws ExecutionException, InterruptedException {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", address))) {
            admin.deleteTopics(List.of(topic)).all().get();
        }
        long endNanos = System.nanoTime() + limit.toNanos();
        while (true) {
            try {
                createTopic(topic, 1);
                return;
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof TopicExistsException) || System.nanoTime() - endNanos > 0) {
                    throw e;
                }
            }
        }
    }

    void send(String topic, List<String> messages) throws ExecutionException, InterruptedException {
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", address, "max.request.size", 4_000_000),
                new StringSerializer(),
                new StringSerializer())) {
            for (String message : messages) {
                producer.send(new ProducerRecord<>(topic, message, message)).get();
            }
        }
    }

    /// Reads with a consumer group from the beginning, until it has `count` messages.
    List<String> receive(String topic, int count, Duration limit) {
        List<String> messages = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers", address,
                        "group.id", "readers",
                        "auto.offset.reset", "earliest",
                        "isolation.level", "read_committed"),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            long endNanos = System.nanoTime() + limit.toNanos();
            while (messages.size() < count && System.nanoTime() - endNanos < 0) {
                for (ConsumerRecord<String, String> received : consumer.poll(Duration.ofMillis(100))) {
                    messages.add(received.value());
                }
            }
        }
        return messages;
    }

    @Override
    public void close() {
        server.shutdown();
        server.awaitShutdown();
    }
}
