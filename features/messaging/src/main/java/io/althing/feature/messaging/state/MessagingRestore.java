package io.althing.feature.messaging.state;

import io.althing.feature.messaging.state.entry.Delays;
import io.althing.feature.messaging.state.entry.DueTask;
import io.althing.feature.messaging.state.entry.MessagingTables;
import io.althing.feature.messaging.state.entry.MessagingTables.ScheduledKey;
import io.althing.feature.messaging.state.entry.MessagingTables.ScheduledMessage;
import io.althing.feature.messaging.state.entry.QueueEnd;
import io.althing.feature.messaging.state.entry.StoredSubscription;
import io.althing.feature.messaging.state.entry.TopicBacklog;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.platform.state.Row;
import io.althing.platform.state.TeamRestore;
import io.althing.store.data.Bytes;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import org.jspecify.annotations.Nullable;

/// Restores the topics and groups of a team. The end of a queue never goes back, so deleted
/// messages leave a gap in its offsets. A group continues at its oldest message that was not
/// acknowledged.
public final class MessagingRestore {

    public static final TeamRestore RULES = TeamRestore.of()
            .derived(
                    MessagingTables.KEY_HASHES,
                    MessagingTables.ID_HASHES,
                    MessagingTables.DELIVERIES,
                    MessagingTables.RETRIES,
                    MessagingTables.ORDER_KEYS,
                    MessagingTables.BLOCKED,
                    MessagingTables.REPLAYS)
            .rewritten(MessagingTables.TOPICS, MessagingRestore::topic)
            .rewritten(MessagingTables.QUEUES, MessagingRestore::queue)
            .rewritten(MessagingTables.BATCHES, MessagingRestore::batch)
            .rewritten(MessagingTables.FAILURES, (keys, key, wanted) -> {
                boolean hasMessage = new MessagingReader(keys).hasMessage(key.message());
                TeamRestore.copy(MessagingTables.FAILURES, keys, key, hasMessage ? wanted : null);
            })
            .copied(MessagingTables.GROUP_USES)
            .rewritten(MessagingTables.GROUPS, (keys, name, wanted) -> {
                if (wanted == null) {
                    new TopicWriter(keys).deleteGroup(name);
                } else {
                    MessagingTables.GROUPS.put(keys, name, wanted);
                }
            })
            .exportedAs(MessagingTables.SUBSCRIPTIONS, MessagingRestore::rewound)
            .rewritten(MessagingTables.SUBSCRIPTIONS, MessagingRestore::subscription)
            .exportedAs(MessagingTables.SCHEDULED, MessagingRestore::withEndOfDelay)
            .rewritten(MessagingTables.PREPARED, (keys, id, wanted) -> {
                if (!MessagingTables.PREPARED.contains(keys, id)) {
                    new DueTask.ForgetPrepared(id).runAt(keys.timeAfter(PreparedWriter.KEPT_MILLIS), keys);
                }
                TeamRestore.copy(MessagingTables.PREPARED, keys, id, wanted);
            });

    private MessagingRestore() {}

    /// Returns the permission key of a topic's rows. Dead letters belong to their group.
    public static Bytes permissionKey(Bytes topic) {
        String name = new String(topic.array(), StandardCharsets.UTF_8);
        String dead = ConsumerGroup.deadLetters("");
        return Bytes.utf8(name.startsWith(dead) ? "consumer-group/" + name.substring(dead.length()) : "topic/" + name);
    }

    private static void topic(Workspace keys, String name, MessagingTables.@Nullable TopicEntry wanted) {
        if (wanted == null || wanted.isDeleted()) {
            if (new MessagingReader(keys).topic(name) != null) {
                new TopicWriter(keys).delete(name);
            }
            return;
        }
        TeamRestore.require(wanted.topic().name().equals(name), "the row has the name of another topic");
        if (MessagingTables.TOPICS.contains(keys, name)) {
            new TopicWriter(keys).save(wanted.topic(), false);
        } else {
            MessagingTables.TOPICS.put(keys, name, wanted);
        }
    }

    /// Only raises the end. The batches maintain the rest, and the row is deleted with its topic.
    private static void queue(Workspace keys, MessagingTables.QueueKey key, @Nullable QueueEnd wanted) {
        var reader = new MessagingReader(keys);
        QueueEnd end = reader.end(key.topic(), key.queue());
        if (wanted != null && wanted.nextOffset() > end.nextOffset()) {
            reader.requireQueue(key.topic(), key.queue());
            long first = end.sizeBytes() == 0 ? wanted.nextOffset() : end.firstOffset();
            MessagingTables.QUEUES.put(
                    keys,
                    key,
                    new QueueEnd(wanted.nextOffset(), end.sizeBytes(), end.timerMillis(), first, Bytes.EMPTY));
        }
    }

    private static void batch(Workspace keys, MessagingTables.BatchKey key, MessagingTables.@Nullable Batch wanted) {
        QueueEnd end = new MessagingReader(keys).end(key.topic(), key.queue());
        long sizeBytes = end.sizeBytes();
        long timerMillis = end.timerMillis();
        if (MessagingTables.BATCHES.contains(keys, key)) {
            MessagingTables.BATCHES.delete(keys, key);
            MessagingTables.KEY_HASHES
                    .where(key.topic(), key.queue())
                    .from(key.topic(), key.queue(), key.firstOffset())
                    .through(key.topic(), key.queue(), key.lastOffset())
                    .delete(keys, Integer.MAX_VALUE);
            sizeBytes -= key.sizeBytes();
        }
        if (wanted != null) {
            timerMillis = add(keys, key, wanted, end);
            sizeBytes += key.sizeBytes();
        }
        var oldest = MessagingTables.BATCHES.where(key.topic(), key.queue()).keys(keys, 1);
        long first = oldest.isEmpty() ? end.nextOffset() : oldest.getFirst().firstOffset();
        MessagingTables.QUEUES.put(
                keys,
                new MessagingTables.QueueKey(key.topic(), key.queue()),
                new QueueEnd(end.nextOffset(), sizeBytes, timerMillis, first, end.idHashes()));
    }

    /// Adds a batch, and returns the next time at which the retention checks its queue.
    private static long add(Workspace keys, MessagingTables.BatchKey key, MessagingTables.Batch batch, QueueEnd end) {
        Topic topic = new MessagingReader(keys).requireTopic(key.topic());
        var later = MessagingTables.BATCHES
                .where(key.topic(), key.queue())
                .from(key.topic(), key.queue(), key.firstOffset())
                .keys(keys, 1);
        TeamRestore.require(
                key.lastOffset() < end.nextOffset()
                        && (later.isEmpty() || later.getFirst().firstOffset() > key.lastOffset()),
                "other messages have these offsets");
        long dueMillis = Delays.retentionEnd(keys, key.millis(), topic);
        TeamRestore.require(dueMillis > keys.timeMillis(), "the messages are older than the retention of their topic");
        MessagingTables.BATCHES.put(keys, key, batch);
        Bytes ids = new MessageIndex(keys).add(key, batch.messages(), Bytes.EMPTY);
        var last = new MessagingTables.MessageKey(key.topic(), key.queue(), key.lastOffset());
        if (!ids.isEmpty() && !MessagingTables.ID_HASHES.contains(keys, last)) {
            MessagingTables.ID_HASHES.put(keys, last, new MessagingTables.IdHashes(ids));
        }
        if (end.timerMillis() != 0 && end.timerMillis() <= dueMillis) {
            return end.timerMillis();
        }
        new DueTask.DeleteOld(key.topic(), key.queue()).runAt(dueMillis, keys);
        return dueMillis;
    }

    private static ScheduledMessage withEndOfDelay(KeyspaceView keys, Row<ScheduledKey, ScheduledMessage> row) {
        ScheduledMessage stored = row.value();
        if (row.key().dueMillis() >= 0 || stored.notBeforeMillis() != 0) {
            return stored;
        }
        long endMillis = keys.time().dateOf(row.key().dueMillis() - ScheduledKey.DELAYS);
        return new ScheduledMessage(stored.topic(), stored.message(), stored.queue(), endMillis);
    }

    /// Returns the subscription with the offsets of its oldest unacknowledged messages.
    private static StoredSubscription rewound(
            KeyspaceView keys, Row<MessagingTables.SubscriptionKey, StoredSubscription> row) {
        var next = row.value().rewoundTo(TopicBacklog.unsettled(keys, row));
        return new StoredSubscription(row.value().filter(), 0, next, 0);
    }

    private static void subscription(
            Workspace keys, MessagingTables.SubscriptionKey key, @Nullable StoredSubscription wanted) {
        var topics = new TopicWriter(keys);
        if (wanted == null) {
            topics.unsubscribe(key.topic(), key.group());
            return;
        }
        var reader = new MessagingReader(keys);
        Topic topic = reader.requireTopic(key.topic());
        TeamRestore.require(reader.group(key.group()) != null, "the group is missing");
        var next = new ArrayList<Long>();
        for (int queue = 0; queue < topic.queues(); queue++) {
            long offset = queue < wanted.next().size() ? wanted.next().get(queue) : 0;
            next.add(Math.clamp(
                    offset,
                    StoredSubscription.NO_OFFSET,
                    reader.end(key.topic(), queue).nextOffset()));
        }
        var current = MessagingTables.SUBSCRIPTIONS.row(keys, key);
        if (current != null) {
            if (current.value().next().equals(next)
                    && current.value().filter().equals(wanted.filter())
                    && MessagingTables.DELIVERIES
                            .where(key.topic(), key.group())
                            .isEmpty(keys)
                    && MessagingTables.RETRIES
                            .where(key.topic(), key.group(), current.value().generation())
                            .isEmpty(keys)) {
                return;
            }
            topics.forgetDeliveries(key.topic(), key.group(), current.value());
        }
        var writer = new MessagingWriter(keys);
        var restored = new StoredSubscription(
                wanted.filter(),
                writer.number(),
                next,
                current == null ? 0 : current.value().usedMillis());
        MessagingTables.SUBSCRIPTIONS.put(keys, key, restored);
        new DueTask.ServeGroup(key.topic(), key.group()).runAt(0, keys);
        new OffsetWriter(keys, writer).announceSeek(key.group(), key.topic(), 0, restored.offsets());
    }
}
