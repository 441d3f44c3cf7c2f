package io.althing.kafka;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// What happens to records that the target refuses: the copy stops, or another topic of the target gets a
/// message without a body that says where the record is.
final class RefusedRecords {
    private static final System.Logger LOG = System.getLogger(KafkaBridge.class.getName());

    /// Fits the properties of a message.
    private static final int REASON_LENGTH_MAX = 1_000;

    private final String target;
    private final @Nullable String topic;
    private final AtomicLong count = new AtomicLong();

    /// @param target for people: Kafka or the cluster
    /// @param topic null to stop
    RefusedRecords(String target, @Nullable String topic) {
        this.target = target;
        this.topic = topic;
    }

    /// Returns the topic that gets [#describe] instead.
    ///
    /// @throws RefusedRecordException if there is none
    String topicFor(String source, int partition, long offset, Throwable reason) {
        if (topic == null) {
            throw new RefusedRecordException(target, source, partition, offset, reason);
        }
        return topic;
    }

    /// The properties of the message that replaces a record.
    static Map<String, String> describe(String source, int partition, long offset, Throwable reason) {
        String text = String.valueOf(reason.getMessage());
        Map<String, String> properties = new LinkedHashMap<>();
        properties.put("refused.topic", source);
        properties.put("refused.partition", Integer.toString(partition));
        properties.put("refused.offset", Long.toString(offset));
        properties.put("refused.reason", text.substring(0, Math.min(text.length(), REASON_LENGTH_MAX)));
        return properties;
    }

    /// The message that replaces a record is stored.
    void replaced(String source, int partition, long offset, Throwable reason) {
        count.incrementAndGet();
        LOG.log(
                System.Logger.Level.WARNING,
                "{0} refuses the record at offset {1} in partition {2} of topic {3}; topic {4} names it: {5}",
                target,
                Long.toString(offset),
                partition,
                source,
                topic,
                reason.getMessage());
    }

    long count() {
        return count.get();
    }
}
