package io.althing.bench.message;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/// The handlers of [StepTrial] with Kafka's transactions. Each has a partition and a transactional
/// producer. It keeps its state in memory, and writes each change to a topic, as Kafka Streams does.
final class KafkaSteps implements StepTrial.Handlers {
    private static final Duration POLL = Duration.ofMillis(200);

    private final String servers;
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean isOver;
    private volatile @Nullable Throwable failure;

    KafkaSteps(List<String> brokers, String topic, int handlers, byte[] body, LongAdder commits) throws IOException {
        this.servers = String.join(",", brokers);
        KafkaMessages.createTopic(brokers, topic, handlers);
        KafkaMessages.createTopic(brokers, topic + "-state", handlers);
        for (int i = 0; i < handlers; i++) {
            var partition = new TopicPartition(topic, i);
            threads.add(Thread.ofPlatform()
                    .daemon()
                    .uncaughtExceptionHandler((_, e) -> failure = e)
                    .start(() -> run(partition, body, commits)));
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The commit fails if a send has failed.
    private void run(TopicPartition partition, byte[] body, LongAdder commits) {
        String topic = partition.topic();
        // The default pauses would make each transaction wait for the end of the previous one for 20 ms.
        Map<String, Object> producing = Map.of(
                "bootstrap.servers",
                servers,
                "transactional.id",
                partition.toString(),
                "linger.ms",
                0,
                "retry.backoff.ms",
                1);
        Map<String, Object> consuming = Map.of(
                "bootstrap.servers",
                servers,
                "group.id",
                topic,
                "isolation.level",
                "read_committed",
                "enable.auto.commit",
                false,
                "auto.offset.reset",
                "earliest");
        try (var producer = new KafkaProducer<>(producing, new ByteArraySerializer(), new ByteArraySerializer());
                var consumer =
                        new KafkaConsumer<>(consuming, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            var next = new ProducerRecord<byte[], byte[]>(topic, partition.partition(), null, body);
            producer.initTransactions();
            producer.beginTransaction();
            IntStream.range(0, StepTrial.BACKLOG).forEach(_ -> producer.send(next));
            producer.commitTransaction();
            consumer.assign(List.of(partition));
            for (long count = 0; !isOver; ) {
                for (var records = consumer.poll(POLL).iterator(); records.hasNext() && !isOver; ) {
                    var offset = new OffsetAndMetadata(records.next().offset() + 1);
                    byte[] state = Long.toString(++count).getBytes(StandardCharsets.UTF_8);
                    producer.beginTransaction();
                    producer.send(new ProducerRecord<>(topic + "-state", partition.partition(), null, state));
                    producer.send(next);
                    producer.sendOffsetsToTransaction(Map.of(partition, offset), consumer.groupMetadata());
                    producer.commitTransaction();
                    commits.increment();
                }
            }
        }
    }

    @Override
    public void close() {
        isOver = true;
        try {
            for (Thread thread : threads) {
                thread.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (failure != null) {
            throw new IllegalStateException("a handler has failed, so the rate is too low: " + failure, failure);
        }
    }
}
