package io.althing.feature.messaging.state.model;

import io.althing.platform.encoding.Validated;
import io.althing.store.data.Limit;

/// The settings of a topic. The retention deletes old messages, whereas the quota refuses new
/// messages.
///
/// @param queues the number of queues, 1 to 64, which can only grow. The cluster puts all
///     messages with the same order key into the same queue
/// @param retentionMillis the age at which messages are deleted, whether or not they were consumed
/// @param retentionBytes the size of all queues together above which the oldest messages are
///     deleted
/// @param quotaMessages the maximum number of stored messages. A send that would exceed it is
///     refused; 0 for no limit
/// @param quotaBytes the maximum size of the stored messages, at most `retentionBytes`. A send that
///     would exceed it is refused; 0 for no limit
public record Topic(
        String name,
        TopicType type,
        int queues,
        long retentionMillis,
        long retentionBytes,
        long quotaMessages,
        long quotaBytes)
        implements Validated {
    @Limit(of = "queues of a topic", per = Limit.Per.OWNER)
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

    /// Returns the size above which a queue deletes its oldest messages. This is normally an equal
    /// share of `retentionBytes`. With a byte quota, one queue may use all of it, because senders
    /// are refused before the topic grows too large.
    public long queueBytesMax() {
        return quotaBytes != 0 ? retentionBytes : Math.max(1, retentionBytes / queues);
    }

    /// Returns whether clients may send messages of this type to the topic.
    public boolean accepts(TopicType ofMessage) {
        boolean isTransactionalDeadLetter = ofMessage == TopicType.TRANSACTIONAL && ConsumerGroup.isDeadLetters(name);
        return !isTransactionalDeadLetter && (type == TopicType.ANY || type == ofMessage);
    }

    public boolean hasQuota() {
        return quotaMessages != 0 || quotaBytes != 0;
    }

    /// Returns a topic with one queue, the default retention and no quota.
    public static Topic of(String name, TopicType type) {
        return of(name, type, 1);
    }

    public static Topic of(String name, TopicType type, int queues) {
        return new Topic(name, type, queues, RETENTION_MILLIS_DEFAULT, RETENTION_BYTES_DEFAULT);
    }
}
