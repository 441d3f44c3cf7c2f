package io.althing.kafka;

import io.althing.client.Althing;
import io.althing.client.messaging.MessagingAdmin;
import io.althing.client.messaging.MessagingAdmin.TopicState;
import io.althing.client.messaging.NewMessage;
import io.althing.client.messaging.ReceivedMessage;
import io.althing.client.messaging.Topic;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/// Copies messages from the cluster to Kafka. Each Kafka transaction stores the records together
/// with the copied offsets. The offsets are kept as the metadata of a committed offset, in a
/// consumer group that reads nothing.
final class ToKafka implements KafkaBridge.Connection {
    private static final System.Logger LOG = System.getLogger(ToKafka.class.getName());
    private static final Duration WAIT = Duration.ofMillis(500);
    private static final int MESSAGES_MAX = 500;

    /// The default `batch.size` of Kafka's producer.
    private static final int BATCH_BYTES_DEFAULT = 16_384;

    private final Topic topic;
    private final String from;
    private final String kafkaTopic;
    private final RefusedRecords refused;
    private final String name;
    private final TopicPartition offsetsPartition;
    private final KafkaProducer<byte[], byte[]> producer;
    private final int batchBytes;
    private final MessagingAdmin admin;
    private CopiedOffsets copied;
    private int queues;
    private int queue;

    ToKafka(Althing althing, String topic, Map<String, Object> kafka, String kafkaTopic, RefusedRecords refused) {
        this.topic = althing.topic(topic);
        this.from = topic;
        this.refused = refused;
        this.kafkaTopic = kafkaTopic;
        this.name = "althing-bridge/" + topic + "/" + kafkaTopic;
        this.offsetsPartition = new TopicPartition(kafkaTopic, 0);
        this.admin = althing.messagingAdmin();
        TopicState state = admin.topic(topic).await();
        String topicId = Long.toString(state.createRevision());
        this.queues = state.settings().queues();
        Map<String, Object> settings = new HashMap<>(kafka);
        this.batchBytes = Integer.parseInt(String.valueOf(settings.getOrDefault("batch.size", BATCH_BYTES_DEFAULT)));
        // Kafka fences earlier producers with this id, so no message is copied twice.
        settings.put("transactional.id", name);
        this.producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
        try {
            producer.initTransactions();
            this.copied = stored(kafka, topicId).in(topic, topicId);
        } catch (RuntimeException e) {
            producer.close(Duration.ZERO);
            throw e;
        }
    }

    private CopiedOffsets stored(Map<String, Object> kafka, String topicId) {
        Map<String, Object> settings = new HashMap<>(kafka);
        settings.put("group.id", name);
        settings.put("isolation.level", "read_committed");
        try (KafkaConsumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            OffsetAndMetadata committed =
                    consumer.committed(Set.of(offsetsPartition)).get(offsetsPartition);
            return committed == null ? CopiedOffsets.none(topicId) : CopiedOffsets.parse(committed.metadata(), topicId);
        }
    }

    @Override
    public void copy() {
        // Split the wait among the queues, because they are polled one after the other.
        Duration wait = WAIT.dividedBy(queues);
        long next = copied.next().getOrDefault(queue, 0L);
        List<ReceivedMessage> messages =
                topic.fetch(queue, next, MESSAGES_MAX, 0, wait).await();
        // Check after the fetch, because its offset may have belonged to a deleted topic. When idle, check once per
        // round.
        if ((!messages.isEmpty() || queue == 0) && restartIfReplaced()) {
            return;
        }
        if (!messages.isEmpty()) {
            long first = messages.get(0).offset();
            if (next > 0 && first > next) {
                LOG.log(
                        System.Logger.Level.ERROR,
                        "the messages " + next + " to " + (first - 1) + " in queue " + queue + " of " + from
                                + " were deleted before they were copied to Kafka: raise its retention");
            }
            copy(messages);
        }
        queue = (queue + 1) % queues;
    }

    /// Restarts the copy from the beginning if the topic was deleted and recreated, and returns
    /// whether it was.
    private boolean restartIfReplaced() {
        TopicState state = admin.topic(from).await();
        CopiedOffsets current = copied.in(from, Long.toString(state.createRevision()));
        if (current.equals(copied)) {
            return false;
        }
        copied = current;
        queues = state.settings().queues();
        queue = 0;
        return true;
    }

    /// Copies a batch of messages. Kafka rejects a whole transaction for one bad record without
    /// always naming it, so a rejected batch is split until that record is isolated.
    private void copy(List<ReceivedMessage> messages) {
        ReceivedMessage last = messages.get(messages.size() - 1);
        Exception reason = send(messages.stream().map(this::convert).toList(), last.offset());
        if (reason == null) {
            return;
        }
        if (messages.size() > 1) {
            int middle = messages.size() / 2;
            copy(messages.subList(0, middle));
            copy(messages.subList(middle, messages.size()));
            return;
        }
        Exception other = send(List.of(instead(last.offset(), reason)), last.offset());
        if (other != null) {
            throw new KafkaException("the topic for refused records refuses one, too", other);
        }
        refused.replaced(from, queue, last.offset(), reason);
    }

    /// Sends records in one Kafka transaction.
    ///
    /// @param offset the source offset of the last record
    /// @return null on success, or the error with which Kafka permanently rejects one of the
    ///     records
    @SuppressWarnings("FutureReturnValueIgnored") // A failed send also fails the commit of the transaction.
    private @Nullable Exception send(List<ProducerRecord<byte[], byte[]>> records, long offset) {
        AtomicReference<@Nullable Exception> refusal = new AtomicReference<>();
        CopiedOffsets after = copied.with(Map.of(queue, offset + 1));
        producer.beginTransaction();
        try {
            for (ProducerRecord<byte[], byte[]> each : records) {
                producer.send(each, (stored, failure) -> {
                    if (failure instanceof RecordTooLargeException || failure instanceof InvalidRecordException) {
                        refusal.set(failure);
                    }
                });
                if (each.value() != null && each.value().length > batchBytes / 2) {
                    // Flush, so that a large record does not share its batch with later ones. Kafka's client splits
                    // a rejected batch, but never below the batch size, so it could retry forever.
                    producer.flush();
                }
            }
            producer.sendOffsetsToTransaction(
                    Map.of(offsetsPartition, new OffsetAndMetadata(0, after.text())), new ConsumerGroupMetadata(name));
            producer.commitTransaction();
        } catch (KafkaException e) {
            if (refusal.get() == null) {
                throw e;
            }
            producer.abortTransaction();
            return refusal.get();
        }
        copied = after;
        return null;
    }

    private ProducerRecord<byte[], byte[]> instead(long offset, Exception reason) {
        ProducerRecord<byte[], byte[]> out =
                new ProducerRecord<>(refused.topicFor(from, queue, offset, reason), null, new byte[0]);
        RefusedRecords.describe(from, queue, offset, reason)
                .forEach((property, value) -> out.headers().add(property, value.getBytes(StandardCharsets.UTF_8)));
        return out;
    }

    private ProducerRecord<byte[], byte[]> convert(ReceivedMessage message) {
        return KafkaRecords.record(
                kafkaTopic,
                new NewMessage(
                        message.body(),
                        message.id(),
                        message.orderKey(),
                        message.tag(),
                        message.keys(),
                        message.properties(),
                        message.sentAt()));
    }

    @Override
    public void close() {
        producer.close();
    }
}
