package io.althing.bench.client;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.Uninterruptibles;
import io.althing.api.mapping.StageFailures;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/// Sends and receives messages through Kafka's client with its default settings, such as
/// `acks=all`. The topic has one partition, with a replica on each broker.
final class KafkaMessages implements MessageClient {
    private static final Duration POLL = Duration.ofMillis(200);

    private final String servers;
    private final KafkaProducer<byte[], byte[]> producer;
    private volatile boolean isOver;
    private @Nullable Thread consumer;

    KafkaMessages(List<String> brokers) throws IOException {
        this.servers = String.join(",", brokers);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
            var topic = new NewTopic(TOPIC, 1, (short) brokers.size());
            Futures.getChecked(admin.createTopics(List.of(topic)).all(), IOException.class);
        }
        this.producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", servers), new ByteArraySerializer(), new ByteArraySerializer());
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // The callback receives the failure.
    public CompletionStage<?> send(byte[] body) {
        CompletableFuture<Void> acknowledged = new CompletableFuture<>();
        producer.send(
                new ProducerRecord<>(TOPIC, body), (_, failure) -> StageFailures.forward(acknowledged, null, failure));
        return acknowledged;
    }

    @Override
    public void receive(Consumer<byte[]> receiver) {
        consumer = Thread.ofPlatform().daemon().name("kafka consumer").start(() -> {
            try (KafkaConsumer<byte[], byte[]> messages = new KafkaConsumer<>(
                    Map.of("bootstrap.servers", servers, "group.id", "bench", "auto.offset.reset", "earliest"),
                    new ByteArrayDeserializer(),
                    new ByteArrayDeserializer())) {
                messages.subscribe(List.of(TOPIC));
                while (!isOver) {
                    for (ConsumerRecord<byte[], byte[]> message : messages.poll(POLL)) {
                        receiver.accept(message.value());
                    }
                }
            }
        });
    }

    @Override
    public void close() {
        isOver = true;
        producer.close();
        if (consumer != null) {
            Uninterruptibles.joinUninterruptibly(consumer);
        }
    }
}
