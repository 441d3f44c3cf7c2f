package io.althing.kafka;

import io.althing.client.Althing;
import io.althing.client.error.InvalidRequestException;
import io.althing.client.error.RefusedException;
import io.althing.client.kv.KeyValue;
import io.althing.client.messaging.NewMessage;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// Copies records from Kafka to the cluster. Each commit stores the messages together with a key
/// that holds the copied offsets. If another bridge copies the same topic, it changes that key, and
/// this bridge's next commit is rejected.
final class FromKafka implements KafkaBridge.Connection {
    private static final System.Logger LOG = System.getLogger(FromKafka.class.getName());
    private static final Duration WAIT = Duration.ofMillis(500);
    private static final long PARTITIONS_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int DESCRIBE_MILLIS = 10_000;
    private static final int BYTES_MAX = 900_000;
    private static final int MESSAGES_MAX = 500;

    private static final int BODY_BYTES_MAX = 1_000_000;

    /// The cluster's reason for refusing a message that the type of its topic does not allow.
    private static final String WRONG_TYPE = "WRONG_TYPE";

    private final Althing althing;
    private final String kafkaTopic;
    private final String topic;
    private final String key;
    private final RefusedRecords refused;
    private final KafkaConsumer<byte[], byte[]> consumer;
    private final Admin admin;
    private CopiedOffsets copied;
    private long revision;
    private long assignedNanos;

    FromKafka(Althing althing, Map<String, Object> kafka, String kafkaTopic, String topic, RefusedRecords refused) {
        this.althing = althing;
        this.kafkaTopic = kafkaTopic;
        this.topic = topic;
        this.refused = refused;
        this.key = "althing-bridge/" + kafkaTopic + "/" + topic;
        Map<String, Object> settings = new HashMap<>(kafka);
        settings.put("isolation.level", "read_committed");
        settings.put("max.poll.records", MESSAGES_MAX);
        // Otherwise the consumer would silently skip records that Kafka has deleted.
        settings.put("auto.offset.reset", "none");
        settings.put("enable.auto.commit", "false");
        // Otherwise the consumer would recreate a deleted topic with the broker's default settings.
        settings.put("allow.auto.create.topics", "false");
        this.consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        try {
            this.admin = Admin.create(kafka);
        } catch (RuntimeException e) {
            consumer.close(Duration.ZERO);
            throw e;
        }
        try {
            this.copied = stored();
            assign();
        } catch (RuntimeException e) {
            admin.close(Duration.ZERO);
            consumer.close(Duration.ZERO);
            throw e;
        }
    }

    private CopiedOffsets stored() {
        Optional<KeyValue> stored = althing.kv().get(key).await();
        revision = stored.map(KeyValue::modRevision).orElse(0L);
        String topicId = topicId();
        return stored.map(pair -> CopiedOffsets.parse(pair.value().utf8(), topicId))
                .orElse(CopiedOffsets.none(topicId))
                .in(kafkaTopic, topicId);
    }

    /// Returns the id of the Kafka topic. Brokers before Kafka 2.8 return the same id for all
    /// topics.
    private String topicId() {
        return admin.describeTopics(List.of(kafkaTopic), new DescribeTopicsOptions().timeoutMs(DESCRIBE_MILLIS))
                .allTopicNames()
                .thenApply(all ->
                        Objects.requireNonNull(all.get(kafkaTopic)).topicId().toString())
                .toCompletionStage()
                .toCompletableFuture()
                .join();
    }

    /// Assigns all partitions, including new ones, to the consumer, and seeks to the first record
    /// that is not copied yet.
    private void assign() {
        assignedNanos = System.nanoTime();
        List<TopicPartition> partitions = consumer.partitionsFor(kafkaTopic).stream()
                .map(each -> new TopicPartition(kafkaTopic, each.partition()))
                .toList();
        consumer.assign(partitions);
        for (TopicPartition each : partitions) {
            Long offset = copied.next().get(each.partition());
            if (offset == null) {
                consumer.seekToBeginning(List.of(each));
            } else {
                consumer.seek(each, offset);
            }
        }
    }

    @Override
    public void copy() {
        if (System.nanoTime() - assignedNanos > PARTITIONS_NANOS) {
            assign();
        }
        ConsumerRecords<byte[], byte[]> polled = poll();
        // Check even if there are no records: the consumer may be waiting at an offset of the deleted topic.
        checkSameTopic();
        List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
        int bytes = 0;
        for (ConsumerRecord<byte[], byte[]> each : polled) {
            int size = size(each);
            if (bytes + size > BYTES_MAX && !records.isEmpty()) {
                copy(records);
                records.clear();
                bytes = 0;
            }
            records.add(each);
            bytes += size;
        }
        if (!records.isEmpty()) {
            copy(records);
        }
    }

    private ConsumerRecords<byte[], byte[]> poll() {
        try {
            return consumer.poll(WAIT);
        } catch (OffsetOutOfRangeException e) {
            checkSameTopic();
            LOG.log(
                    System.Logger.Level.ERROR,
                    "Kafka has deleted records before they were copied, from the offsets "
                            + e.offsetOutOfRangePartitions()
                            + " on: raise the retention of its topic. The copy continues with the oldest ones");
            consumer.seekToBeginning(e.partitions());
            return ConsumerRecords.empty();
        }
    }

    private void checkSameTopic() {
        if (!topicId().equals(copied.topicId())) {
            // The bridge reconnects with a new consumer, which has no state from the deleted topic.
            throw new KafkaException("topic " + kafkaTopic + " was deleted and created again");
        }
    }

    private static int size(ConsumerRecord<byte[], byte[]> record) {
        int size = record.value() == null ? 0 : record.value().length;
        size += record.key() == null ? 0 : record.key().length;
        for (Header header : record.headers()) {
            size += header.key().length() + (header.value() == null ? 0 : header.value().length);
        }
        return size;
    }

    /// Copies a batch of records. If the cluster rejects the batch because of one record, splits
    /// the batch until that record is isolated.
    private void copy(List<ConsumerRecord<byte[], byte[]>> records) {
        ConsumerRecord<byte[], byte[]> first = records.get(0);
        try {
            if (first.value() != null && first.value().length > BODY_BYTES_MAX) {
                // Check this locally, because a much larger record would not even reach the cluster.
                throw new InvalidRequestException(
                        "it has " + first.value().length + " bytes, and a message can have " + BODY_BYTES_MAX, null);
            }
            commit(records, topic, records.stream().map(KafkaRecords::message).toList());
        } catch (InvalidRequestException | RefusedException e) {
            if (e instanceof RefusedException refusal && !WRONG_TYPE.equals(refusal.reason())) {
                // The rejection may be temporary, for example if another bridge has copied these records.
                throw refusal;
            }
            if (records.size() > 1) {
                int middle = records.size() / 2;
                copy(records.subList(0, middle));
                copy(records.subList(middle, records.size()));
                return;
            }
            String instead = refused.topicFor(kafkaTopic, first.partition(), first.offset(), e);
            NewMessage message = NewMessage.of(new byte[0]);
            for (Map.Entry<String, String> each : RefusedRecords.describe(
                            kafkaTopic, first.partition(), first.offset(), e)
                    .entrySet()) {
                message = message.property(each.getKey(), each.getValue());
            }
            commit(records, instead, List.of(message));
            refused.replaced(kafkaTopic, first.partition(), first.offset(), e);
        }
    }

    /// Stores the messages and the new offsets atomically. If the outcome is unknown, the exception
    /// ends this connection, and the next connection reads the stored offsets.
    private void commit(List<ConsumerRecord<byte[], byte[]>> records, String to, List<NewMessage> messages) {
        Map<Integer, Long> next = new HashMap<>();
        records.forEach(each -> next.put(each.partition(), each.offset() + 1));
        CopiedOffsets after = copied.with(next);
        revision = althing.changes()
                .putIfUnchanged(key, after.text().getBytes(StandardCharsets.UTF_8), revision)
                .publish(to, messages.toArray(NewMessage[]::new))
                .commit()
                .await();
        copied = after;
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
        consumer.close();
    }
}
