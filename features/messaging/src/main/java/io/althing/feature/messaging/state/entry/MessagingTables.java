package io.althing.feature.messaging.state.entry;

import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.GroupMember;
import io.althing.feature.messaging.state.model.Message;
import io.althing.feature.messaging.state.model.Position;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.platform.encoding.Lazy;
import io.althing.platform.encoding.Since;
import io.althing.platform.state.Empty;
import io.althing.platform.state.Retention;
import io.althing.platform.state.Table;
import io.althing.platform.state.Timer;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Bytes;
import io.althing.store.module.ClusterTime;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Defines all tables of the messaging state machine, with their key and value types.
public final class MessagingTables {
    /// A stored topic.
    ///
    /// @param isDeleted whether the topic was deleted and its messages are still being removed
    /// @param orderQueues the number of queues over which order keys are spread; 0 for all queues.
    ///     It stays when queues are added, so that no message overtakes an earlier one with its key
    public record TopicEntry(Topic topic, boolean isDeleted, int orderQueues) {}

    public record QueueKey(String topic, int queue) {}

    /// The key of a batch of messages. It contains all that the retention needs, so that the
    /// retention never reads values.
    ///
    /// @param millis the time at which the messages were stored
    public record BatchKey(String topic, int queue, long lastOffset, int count, long millis, int sizeBytes) {
        public long firstOffset() {
            return lastOffset - count + 1;
        }

        public boolean has(long offset) {
            return offset >= firstOffset() && offset <= lastOffset;
        }
    }

    /// The messages that one request has added to a queue.
    public record Batch(@Lazy List<Message> messages) {}

    public record MessageKey(String topic, int queue, long offset) {}

    /// The hashes of the keys of one message.
    ///
    /// @param millis the time at which the message was stored
    public record KeyHashes(long millis, List<Long> hashes) {}

    /// An entry of the index that finds messages by the hash of a key.
    ///
    /// @param age [Long#MAX_VALUE] minus the time of the message, so that the newest comes first
    public record ByKey(String topic, long hash, long age, int queue, long offset) {}

    /// The hashes of the ids of consecutive messages in a queue, with four bytes for each message.
    public record IdHashes(Bytes hashes) {}

    public record SubscriptionKey(String topic, String group) {}

    public record TopicOfGroup(String group, String topic) {}

    /// The key of a delivery, or of the request that waits for it.
    ///
    /// @param id the id of the delivery
    public record ConsumerKey(String topic, String group, long id) {}

    /// The key prefix of a subscription's retries, order keys and blocked messages. To discard them
    /// all, the subscription switches to a new number, because deleting millions of keys at once
    /// would take too long.
    public record Generation(String topic, String group, long number) {}

    /// The key of a retry.
    ///
    /// @param dueMillis when the message may be delivered again; 0 for immediately, or [#ISOLATED]
    public record RetryKey(Generation generation, long dueMillis, Position position) {
        /// The due time of the messages that must be delivered alone. They are due immediately, and
        /// sort before all other retries.
        public static final long ISOLATED = -1;
    }

    /// A dead letter that is on its way to a subscription.
    ///
    /// @param offset the offset in the group's dead-letter topic
    public record ReplayKey(Generation generation, long offset) {}

    /// A message that is waiting to be delivered again.
    ///
    /// @param attempts the number of attempts that the message has used so far
    /// @param orderKey the order key that the message blocks for its group; empty if none
    /// @param isolation why the message must be delivered alone; null if it need not be
    public record Retry(
            int attempts,
            String orderKey,
            @Since(3) @Nullable Isolation isolation) {}

    public record OrderKey(Generation generation, String orderKey) {}

    public record BlockedKey(OrderKey behind, Position position) {}

    /// A timer that runs a task.
    ///
    /// @param dueMillis the due time in milliseconds since 1970; 0 for immediately
    public record TaskTimer(long dueMillis, DueTask task) implements Timer {}

    /// The key of a delayed message.
    ///
    /// @param dueMillis the date that the sender has given. If the sender has given a delay, it is
    ///     the end of the delay in steady time plus [#DELAYS], and so is negative
    public record ScheduledKey(long dueMillis, long number) implements Timer {
        public static final long DELAYS = Long.MIN_VALUE;

        /// Returns the key for a delay that starts now.
        public static ScheduledKey after(ClusterTime time, long delayMillis, long number) {
            return new ScheduledKey(time.after(delayMillis) + (time.isSteady() ? DELAYS : 0), number);
        }
    }

    /// A delayed message that is waiting for its delivery time.
    ///
    /// @param queue the queue that the sender has chosen; null if the cluster chooses
    /// @param notBeforeMillis for a message from an export, the date at which its delay ends, because
    ///     its key may have the steady time of another cluster; otherwise 0
    public record ScheduledMessage(
            String topic,
            Message message,
            @Nullable Integer queue,
            @Since(2) long notBeforeMillis) {}

    /// The timer at which the sender of a prepared message must be asked for its decision.
    public record SenderCheck(long dueMillis, String transaction) implements Timer {}

    public record RequestKey(String producer, long sequence) {}

    /// What is kept of a numbered request that was applied. The revision of the row is that of the
    /// request, and the last three fields are those of its response.
    ///
    /// @param digest a hash of the request's content; 0 if it is not known
    /// @param forgetMillis the time from which the row may be deleted
    public record Receipt(
            long digest, long forgetMillis, List<Position> positions, long scheduled, long deliverAtMillis) {}

    /// A consumer connects to several members of the cluster. It has one row for each connection,
    /// and stays in its group until the last of these rows is deleted.
    ///
    /// @param lease the lease of the connection
    public record MemberKey(String group, String client, long lease) {}

    public record QueueOfGroup(String group, QueueKey queue) {}

    public record Seek(long offset) {}

    /// The use of a group that is removed when it is idle.
    ///
    /// @param usedMillis the last use that the group's subscriptions do not show
    /// @param checkedMillis the group is examined again one idle period after this time
    /// @param barredUntilMillis for a group that was deleted while in use, the time until which no
    ///     consumer of the native API may create it again; otherwise 0
    public record GroupUse(
            long usedMillis, long checkedMillis, @Since(3) long barredUntilMillis) {}

    public record GroupCheck(long checkedMillis, String group) {}

    public static final Table<String, TopicEntry> TOPICS = Table.of(1, "topics", String.class, TopicEntry.class)
            .retention(Retention.ownedByUsers(
                    "A user deletes the topic. Empty topics for retries and dead letters are removed with"
                            + " their idle or deleted group."));
    public static final Table<String, ConsumerGroup> GROUPS = Table.of(2, "groups", String.class, ConsumerGroup.class)
            .retention(Retention.ownedByUsers(
                    "A user deletes the group. A group that a consumer has created is removed when it is idle"
                            + " (`--consumer-group-retention`)."));
    public static final Table<QueueKey, QueueEnd> QUEUES = Table.of(3, "queues", QueueKey.class, QueueEnd.class)
            .retention(Retention.ownedByUsers(
                    "A user deletes the topic. Empty topics for retries and dead letters are removed with"
                            + " their idle or deleted group."));
    public static final Table<BatchKey, Batch> BATCHES = Table.of(4, "batches", BatchKey.class, Batch.class)
            .retention(Retention.automatic(
                            "The topic's retention deletes old messages and dead letters: by default after 3 days, or"
                                    + " beyond 1 GiB.")
                    .harmlessBecause(
                            "Unless you choose another size, the size deletes no dead letter, and no message that"
                                    + " a protected group has yet to acknowledge."));

    public static final Table<TopicOfGroup, Empty> TOPICS_OF_GROUPS =
            Table.ofKeys(5, "topics of groups", TopicOfGroup.class);
    public static final Table<SubscriptionKey, StoredSubscription> SUBSCRIPTIONS = Table.of(
                    6, "subscriptions", SubscriptionKey.class, StoredSubscription.class)
            .indexedBy(TOPICS_OF_GROUPS, (key, _) -> List.of(new TopicOfGroup(key.group, key.topic)))
            .retention(Retention.automatic("The topic or the group is removed."));

    /// The deliveries that have unacknowledged messages. If a delivery ends with a lease, its row
    /// is attached to that lease.
    public static final Table<ConsumerKey, StoredDelivery> DELIVERIES = Table.of(
                    7, "deliveries", ConsumerKey.class, StoredDelivery.class)
            .retention(Retention.automatic("The messages are settled, or the delivery expires."));

    /// Requests that wait for messages, each attached to a lease.
    public static final Table<ConsumerKey, Demand> WAITERS = Table.of(8, "waiters", ConsumerKey.class, Demand.class)
            .retention(Retention.automatic("The consumer's connection ends."));

    public static final Table<RetryKey, Retry> RETRIES = Table.of(9, "retries", RetryKey.class, Retry.class)
            .retention(Retention.automatic(
                    "The message is acknowledged, becomes a dead letter, or is discarded with its" + " subscription."));

    /// The order keys that are blocked, because one message with that key is delivered or awaiting
    /// a retry.
    public static final Table<OrderKey, Empty> ORDER_KEYS = Table.ofKeys(10, "order keys", OrderKey.class)
            .retention(Retention.automatic(
                    "The message is acknowledged, becomes a dead letter, or is discarded with its" + " subscription."));

    public static final Table<BlockedKey, Empty> BLOCKED = Table.ofKeys(11, "blocked", BlockedKey.class)
            .retention(Retention.automatic(
                    "The message is acknowledged, becomes a dead letter, or is discarded with its" + " subscription."));
    public static final Table<TaskTimer, Empty> TIMERS =
            Table.ofKeys(12, "timers", TaskTimer.class).retention(Retention.automatic("The timer fires."));
    public static final Table<ScheduledKey, ScheduledMessage> SCHEDULED = Table.of(
                    13, "scheduled", ScheduledKey.class, ScheduledMessage.class)
            .retention(Retention.automatic("The delayed message is delivered or cancelled."));

    public static final Table<SenderCheck, Empty> CHECKS = Table.ofKeys(14, "checks", SenderCheck.class);
    public static final Table<String, PreparedEntry> PREPARED = Table.of(
                    15, "prepared", String.class, PreparedEntry.class)
            .indexedBy(
                    CHECKS,
                    (id, entry) -> entry instanceof PreparedEntry.Open open
                            ? List.of(new SenderCheck(open.checkMillis(), id))
                            : List.of())
            .retention(Retention.automatic("The message was prepared a day ago."));

    public static final Table<String, ProducerWindow> PRODUCERS = Table.of(
                    16, "producers", String.class, ProducerWindow.class)
            .retention(Retention.automatic("The producer has sent nothing for an hour."));

    /// The number of the first delayed message of each producer request, which a repetition of the
    /// request returns.
    public static final Table<RequestKey, Long> SCHEDULED_BY = Table.of(
                    17, "scheduled by", RequestKey.class, Long.class)
            .retention(Retention.automatic("The producer has sent nothing for an hour."));

    /// Consumers that read by offset, each attached to the lease of its connection.
    public static final Table<MemberKey, GroupMember> MEMBERS = Table.of(
                    18, "members", MemberKey.class, GroupMember.class)
            .retention(Retention.automatic("The consumer's connection ends."));

    /// The queue locks. Each maps a queue of a group to the only consumer that may read it, and is
    /// attached to a lease that ends the lock.
    public static final Table<QueueOfGroup, String> QUEUE_LOCKS = Table.of(
                    19, "queue locks", QueueOfGroup.class, String.class)
            .retention(Retention.automatic("The consumer has not renewed the lock for a minute."));

    /// The offset resets that operators have made while a group had connected members. Each row is
    /// attached to the lease of one of those members.
    public static final Table<QueueOfGroup, Seek> SEEKS = Table.of(20, "seeks", QueueOfGroup.class, Seek.class)
            .retention(Retention.automatic("The consumer's connection ends."));

    /// The groups whose consumers must not broadcast.
    public static final Table<String, Empty> BROADCAST_BANS = Table.ofKeys(21, "broadcast bans", String.class)
            .retention(Retention.ownedByUsers(
                    "A user deletes the group. A group that a consumer has created is removed when it is idle"
                            + " (`--consumer-group-retention`)."));

    public static final Table<GroupCheck, Empty> GROUP_CHECKS = Table.ofKeys(23, "group checks", GroupCheck.class);

    /// The groups that consumers have created, and the deleted groups that are barred or whose
    /// topics still exist.
    public static final Table<String, GroupUse> GROUP_USES = Table.of(22, "group uses", String.class, GroupUse.class)
            .indexedBy(GROUP_CHECKS, (group, use) -> List.of(new GroupCheck(use.checkedMillis, group)))
            .retention(Retention.automatic("The idle group is removed, or a user saves it."));

    public static final Table<ByKey, Empty> BY_KEY = Table.ofKeys(25, "by key", ByKey.class);

    /// One row for each message that has keys.
    public static final Table<MessageKey, KeyHashes> KEY_HASHES = Table.of(
                    24, "key hashes", MessageKey.class, KeyHashes.class)
            .indexedBy(
                    BY_KEY,
                    (at, row) -> row.hashes.stream()
                            .map(hash -> new ByKey(at.topic, hash, Long.MAX_VALUE - row.millis, at.queue, at.offset))
                            .toList())
            .retention(Retention.automatic("The message is deleted."));

    /// One row for each block of messages with ids. Its key names the last message of the block.
    public static final Table<MessageKey, IdHashes> ID_HASHES = Table.of(
                    26, "id hashes", MessageKey.class, IdHashes.class)
            .retention(Retention.automatic("The last message of the block is deleted."));

    public static final Table<RequestKey, Receipt> RECEIPTS = Table.of(27, "receipts", RequestKey.class, Receipt.class)
            .since(FeatureLevel.SECOND)
            .retention(Retention.automatic(
                    "The producer declares that it has the response, or the request is one to two hours old."));

    /// For each producer that has receipts, the number below which it will repeat no request.
    public static final Table<String, Long> ANSWERED = Table.of(28, "answered", String.class, Long.class)
            .since(FeatureLevel.SECOND)
            .retention(Retention.automatic("The last receipt of the producer is deleted."));

    public static final Table<FailedMessage.Key, FailedMessage> FAILURES = Table.of(
                    29, "failures", FailedMessage.Key.class, FailedMessage.class)
            .since(FeatureLevel.SECOND)
            .retention(Retention.automatic("The message is acknowledged or deleted."));

    /// The replayed dead letters that are delivered, or wait to be delivered.
    public static final Table<ReplayKey, Empty> REPLAYS = Table.ofKeys(30, "replays", ReplayKey.class)
            .since(FeatureLevel.THIRD)
            .retention(Retention.automatic(
                    "The replayed message is acknowledged, fails again, or is discarded with its subscription."));

    public static final List<Table<?, ?>> ALL = List.of(
            TOPICS,
            GROUPS,
            QUEUES,
            BATCHES,
            SUBSCRIPTIONS,
            DELIVERIES,
            WAITERS,
            RETRIES,
            ORDER_KEYS,
            BLOCKED,
            TIMERS,
            SCHEDULED,
            PREPARED,
            PRODUCERS,
            SCHEDULED_BY,
            MEMBERS,
            QUEUE_LOCKS,
            SEEKS,
            BROADCAST_BANS,
            GROUP_USES,
            KEY_HASHES,
            ID_HASHES,
            RECEIPTS,
            ANSWERED,
            FAILURES,
            REPLAYS);

    private MessagingTables() {}
}
