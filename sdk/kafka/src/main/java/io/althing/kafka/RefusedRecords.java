package io.althing.kafka;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Handles records that the destination rejects. Either the bridge stops, or a separate topic at
/// the destination receives a message without a body that identifies the record.
final class RefusedRecords {
    private static final System.Logger LOG = System.getLogger(KafkaBridge.class.getName());

    /// The length to which a reason is truncated, so that it fits into a message's properties.
    private static final int REASON_LENGTH_MAX = 1_000;

    private final String target;
    private final @Nullable String topic;
    private final AtomicLong count = new AtomicLong();

    /// Creates a handler.
    ///
    /// @param target the destination's name in error messages: "Kafka" or "the cluster"
    /// @param topic the topic for refused records; null to stop the bridge instead
    RefusedRecords(String target, @Nullable String topic) {
        this.target = target;
        this.topic = topic;
    }

    /// Returns the topic that receives the notice about a rejected record.
    ///
    /// @throws RefusedRecordException if no such topic is configured
    String topicFor(String source, int partition, long offset, Throwable reason) {
        if (topic == null) {
            throw new RefusedRecordException(target, source, partition, offset, reason);
        }
        return topic;
    }

    /// Returns the properties of the notice that replaces a rejected record.
    static Map<String, String> describe(String source, int partition, long offset, Throwable reason) {
        String text = String.valueOf(reason.getMessage());
        Map<String, String> properties = new LinkedHashMap<>();
        properties.put("refused.topic", source);
        properties.put("refused.partition", Integer.toString(partition));
        properties.put("refused.offset", Long.toString(offset));
        properties.put("refused.reason", text.substring(0, Math.min(text.length(), REASON_LENGTH_MAX)));
        return properties;
    }

    /// Counts and logs a rejected record after its notice has been stored.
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
