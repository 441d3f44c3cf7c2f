package io.althing.feature.messaging.state.model;

import io.althing.platform.encoding.Validated;
import io.althing.store.data.Limit;

/// A topic as its operator defines it.
///
/// @param queues 1 to 64; cannot be changed. All messages with the same order key are in one queue
/// @param retentionMillis after which messages are deleted, consumed or not
/// @param retentionBytes of all queues together; the oldest messages are deleted first
/// @param quotaMessages senders are refused after which the topic would keep more; 0 for no limit
/// @param quotaBytes the same for the size; at most `retentionBytes`
public record Topic(
        String name,
        TopicType type,
        int queues,
        long retentionMillis,
        long retentionBytes,
        long quotaMessages,
        long quotaBytes)
        implements Validated {
    @Limit(of = "queues of a topic")
    public static final int QUEUES_MAX = 64;

    public static final long RETENTION_MILLIS_DEFAULT = 3 * 86_400_000L;
    public static final long RETENTION_BYTES_DEFAULT = 1L << 30;

    @Override
    public void validate() {
        MessagingNames.check("topic", name);
        if (queues < 1 || queues > QUEUES_MAX) {
            throw new IllegalArgumentException("a topic has 1 to " + QUEUES_MAX + " queues, not " + queues);
        }
        if (ConsumerGroup.isDeadLetters(name) && queues != 1) {
            throw new IllegalArgumentException("a topic of dead letters has 1 queue, not " + queues);
        }
        if (retentionMillis < 1 || retentionBytes < 1) {
            throw new IllegalArgumentException("the retention of a topic needs a positive time and size, not "
                    + retentionMillis + " ms and " + retentionBytes + " bytes");
        }
        if (quotaMessages < 0 || quotaBytes < 0) {
            throw new IllegalArgumentException("the quota of a topic cannot be negative");
        }
        if (quotaBytes > retentionBytes) {
            throw new IllegalArgumentException(
                    "the quota of " + quotaBytes + " bytes is never reached, as messages" + " above the retention of "
                            + retentionBytes + " bytes are deleted: the retention must be at least the quota");
        }
    }

    /// Creates a topic without a quota.
    public Topic(String name, TopicType type, int queues, long retentionMillis, long retentionBytes) {
        this(name, type, queues, retentionMillis, retentionBytes, 0, 0);
    }

    /// The size above which a queue deletes its oldest messages. With a quota of bytes, a queue may take
    /// more than its share: senders are refused before the topic is too large.
    public long queueBytesMax() {
        return quotaBytes != 0 ? retentionBytes : Math.max(1, retentionBytes / queues);
    }

    /// Whether senders can send messages of this type.
    public boolean accepts(TopicType ofMessage) {
        return !ConsumerGroup.isDeadLetters(name) && (type == TopicType.ANY || type == ofMessage);
    }

    public boolean hasQuota() {
        return quotaMessages != 0 || quotaBytes != 0;
    }

    /// Returns a topic with defaults for all else.
    public static Topic of(String name, TopicType type) {
        return of(name, type, 1);
    }

    public static Topic of(String name, TopicType type, int queues) {
        return new Topic(name, type, queues, RETENTION_MILLIS_DEFAULT, RETENTION_BYTES_DEFAULT);
    }
}
