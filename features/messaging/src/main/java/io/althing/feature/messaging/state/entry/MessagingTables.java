package io.althing.feature.messaging.state.entry;

import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.GroupMember;
import io.althing.feature.messaging.state.model.Message;
import io.althing.feature.messaging.state.model.Position;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.platform.encoding.Lazy;
import io.althing.platform.state.Empty;
import io.althing.platform.state.Table;
import io.althing.platform.state.Timer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// All that the state machine stores.
public final class MessagingTables {
    /// @param isDeleted whether its messages still have to be deleted
    public record TopicEntry(Topic topic, boolean isDeleted) {}

    public record QueueKey(String topic, int queue) {}

    /// Says all that the retention needs to know, so that it reads no values.
    ///
    /// @param millis when the messages were stored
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

    public record SubscriptionKey(String topic, String group) {}

    public record TopicOfGroup(String group, String topic) {}

    /// @param id of the delivery that a consumer has, or waits for
    public record ConsumerKey(String topic, String group, long id) {}

    /// Begins the keys of what a group has to get again or is blocked. A group that forgets all of it
    /// goes on with another number, because there can be millions of keys to delete.
    public record Generation(String topic, String group, long number) {}

    public record RetryKey(Generation generation, long dueMillis, Position position) {}

    /// @param attempts those that count so far
    /// @param orderKey that the message blocks for its group; empty if none
    public record Retry(int attempts, String orderKey) {}

    public record OrderKey(Generation generation, String orderKey) {}

    public record BlockedKey(OrderKey behind, Position position) {}

    /// @param dueMillis 0 for at once
    public record TaskTimer(long dueMillis, DueTask task) implements Timer {}

    public record ScheduledKey(long dueMillis, long number) implements Timer {}

    /// @param queue the queue that the sender has chosen; null if the cluster chooses
    public record ScheduledMessage(
            String topic, Message message, @Nullable Integer queue) {}

    /// When the sender of a prepared message has to be asked.
    public record SenderCheck(long dueMillis, String transaction) implements Timer {}

    public record RequestKey(String producer, long sequence) {}

    /// A consumer connects to several members of the cluster. It has one row for each connection, and
    /// stays in its group until the last of these rows is deleted.
    ///
    /// @param lease the lease of the connection
    public record MemberKey(String group, String client, long lease) {}

    public record QueueOfGroup(String group, QueueKey queue) {}

    public record Seek(long offset) {}

    public static final Table<String, TopicEntry> TOPICS = Table.of(1, "topics", String.class, TopicEntry.class);
    public static final Table<String, ConsumerGroup> GROUPS = Table.of(2, "groups", String.class, ConsumerGroup.class);
    public static final Table<QueueKey, QueueEnd> QUEUES = Table.of(3, "queues", QueueKey.class, QueueEnd.class);
    public static final Table<BatchKey, Batch> BATCHES = Table.of(4, "batches", BatchKey.class, Batch.class);

    public static final Table<TopicOfGroup, Empty> TOPICS_OF_GROUPS =
            Table.ofKeys(5, "topics of groups", TopicOfGroup.class);
    public static final Table<SubscriptionKey, StoredSubscription> SUBSCRIPTIONS = Table.of(
                    6, "subscriptions", SubscriptionKey.class, StoredSubscription.class)
            .indexedBy(TOPICS_OF_GROUPS, (key, _) -> List.of(new TopicOfGroup(key.group, key.topic)));

    /// A row is attached to the lease that ends the delivery, if there is one.
    public static final Table<ConsumerKey, StoredDelivery> DELIVERIES =
            Table.of(7, "deliveries", ConsumerKey.class, StoredDelivery.class);

    /// Requests that wait for messages, each attached to a lease.
    public static final Table<ConsumerKey, Demand> WAITERS = Table.of(8, "waiters", ConsumerKey.class, Demand.class);

    public static final Table<RetryKey, Retry> RETRIES = Table.of(9, "retries", RetryKey.class, Retry.class);

    /// The order keys of which one message is not acknowledged.
    public static final Table<OrderKey, Empty> ORDER_KEYS = Table.ofKeys(10, "order keys", OrderKey.class);

    public static final Table<BlockedKey, Empty> BLOCKED = Table.ofKeys(11, "blocked", BlockedKey.class);
    public static final Table<TaskTimer, Empty> TIMERS = Table.ofKeys(12, "timers", TaskTimer.class);
    public static final Table<ScheduledKey, ScheduledMessage> SCHEDULED =
            Table.of(13, "scheduled", ScheduledKey.class, ScheduledMessage.class);

    public static final Table<SenderCheck, Empty> CHECKS = Table.ofKeys(14, "checks", SenderCheck.class);
    public static final Table<String, PreparedEntry> PREPARED = Table.of(
                    15, "prepared", String.class, PreparedEntry.class)
            .indexedBy(
                    CHECKS,
                    (id, entry) -> entry instanceof PreparedEntry.Open open
                            ? List.of(new SenderCheck(open.checkMillis(), id))
                            : List.of());

    public static final Table<String, ProducerWindow> PRODUCERS =
            Table.of(16, "producers", String.class, ProducerWindow.class);

    /// The number of the first message for later that a request has brought.
    public static final Table<RequestKey, Long> SCHEDULED_BY =
            Table.of(17, "scheduled by", RequestKey.class, Long.class);

    /// Consumers that read by offset, each attached to the lease of its connection.
    public static final Table<MemberKey, GroupMember> MEMBERS =
            Table.of(18, "members", MemberKey.class, GroupMember.class);

    /// The consumer that alone may read a queue. A row is attached to a lease that ends the lock.
    public static final Table<QueueOfGroup, String> QUEUE_LOCKS =
            Table.of(19, "queue locks", QueueOfGroup.class, String.class);

    /// Where an operator has moved a group that has members. A row is attached to the lease of one of them.
    public static final Table<QueueOfGroup, Seek> SEEKS = Table.of(20, "seeks", QueueOfGroup.class, Seek.class);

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
            SEEKS);

    private MessagingTables() {}
}
