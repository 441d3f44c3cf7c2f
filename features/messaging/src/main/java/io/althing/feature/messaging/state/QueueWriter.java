package io.althing.feature.messaging.state;

import static io.althing.feature.messaging.state.entry.MessagingTables.BATCHES;
import static io.althing.feature.messaging.state.entry.MessagingTables.KEY_HASHES;
import static io.althing.feature.messaging.state.entry.MessagingTables.QUEUES;
import static io.althing.feature.messaging.state.entry.MessagingTables.TOPICS;
import static io.althing.feature.messaging.state.entry.MessagingTables.WAITERS;

import io.althing.feature.messaging.state.entry.Delays;
import io.althing.feature.messaging.state.entry.DueTask;
import io.althing.feature.messaging.state.entry.MessagingTables.Batch;
import io.althing.feature.messaging.state.entry.MessagingTables.BatchKey;
import io.althing.feature.messaging.state.entry.MessagingTables.Generation;
import io.althing.feature.messaging.state.entry.MessagingTables.MessageKey;
import io.althing.feature.messaging.state.entry.MessagingTables.QueueKey;
import io.althing.feature.messaging.state.entry.MessagingTables.TopicEntry;
import io.althing.feature.messaging.state.entry.QueueEnd;
import io.althing.feature.messaging.state.entry.Replays;
import io.althing.feature.messaging.state.entry.TopicBacklog;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.Message;
import io.althing.feature.messaging.state.model.Position;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Bytes;
import io.althing.store.module.Workspace;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/// Adds messages to queues, and deletes old ones.
final class QueueWriter {
    /// The maximum number of batches that one append deletes from a queue that is too large. An
    /// append adds only one batch, so the queue shrinks over time.
    private static final int TRIMMED_MAX = 16;

    /// The maximum number of batches that one retention task deletes.
    private static final int DELETED_MAX = 500;

    private final Workspace keys;
    private final MessagingReader reader;
    private final MessageIndex index;

    QueueWriter(Workspace keys) {
        this.keys = keys;
        this.reader = new MessagingReader(keys);
        this.index = new MessageIndex(keys);
    }

    /// Appends messages to a topic, and returns their positions in the same order. A message with
    /// an order key goes to the queue for that key's hash.
    List<Position> append(Topic topic, List<Message> messages) {
        var queues = new TreeMap<Integer, List<Message>>();
        var chosen = new ArrayList<Integer>();
        int next = (int) (keys.nextRevision() % topic.queues());
        int orderQueues = 0;
        for (Message message : messages) {
            if (orderQueues == 0 && !message.orderKey().isEmpty()) {
                orderQueues = orderQueues(topic);
            }
            int queue = message.orderKey().isEmpty()
                    ? next
                    : Math.floorMod(message.orderKey().hashCode(), orderQueues);
            chosen.add(queue);
            queues.computeIfAbsent(queue, _ -> new ArrayList<>()).add(message);
        }
        var offsets = new TreeMap<Integer, Long>();
        var backlog = new TopicBacklog(keys, topic);
        queues.forEach((queue, each) -> offsets.put(queue, append(topic, queue, each, backlog)));
        return chosen.stream()
                .map(queue -> new Position(queue, offsets.merge(queue, 1L, Long::sum) - 1))
                .toList();
    }

    private int orderQueues(Topic topic) {
        var entry = topic.queues() == 1 ? null : TOPICS.get(keys, topic.name());
        return entry == null || entry.orderQueues() == 0 ? topic.queues() : entry.orderQueues();
    }

    /// Appends messages to one queue as one batch, and returns the offset of the first message.
    long append(Topic topic, int queue, List<Message> messages) {
        return append(topic, queue, messages, new TopicBacklog(keys, topic));
    }

    private long append(Topic topic, int queue, List<Message> messages, TopicBacklog backlog) {
        var end = reader.end(topic.name(), queue);
        long millis = keys.calendarMillis();
        int sizeBytes = messages.stream().mapToInt(Message::sizeBytes).sum();
        long next = end.nextOffset() + messages.size();
        var batch = new BatchKey(topic.name(), queue, next - 1, messages.size(), millis, sizeBytes);
        BATCHES.put(keys, batch, new Batch(messages));
        Bytes idHashes = index.add(batch, messages, end.idHashes());
        long timerMillis = end.timerMillis();
        if (timerMillis == 0) {
            timerMillis = Delays.retentionEnd(keys, millis, topic);
            new DueTask.DeleteOld(topic.name(), queue).runAt(timerMillis, keys);
        }
        var full = new QueueEnd(next, end.sizeBytes() + sizeBytes, timerMillis, end.firstOffset(), idHashes);
        QUEUES.put(keys, new QueueKey(topic.name(), queue), trim(topic, queue, full, backlog));
        return end.nextOffset();
    }

    /// Deletes the oldest batches of a queue that is too large. The newest batch is always kept,
    /// however large it is.
    private QueueEnd trim(Topic topic, int queue, QueueEnd end, TopicBacklog backlog) {
        var left = end;
        for (int i = 0; i < TRIMMED_MAX && left.sizeBytes() > topic.queueBytesMax(); i++) {
            var found = BATCHES.where(topic.name(), queue).keys(keys, 1).getFirst();
            if (found.lastOffset() == end.nextOffset() - 1 || backlog.neededBy(found) != null) {
                break;
            }
            BATCHES.delete(keys, found);
            left = left.without(found.lastOffset(), found.sizeBytes());
        }
        if (left.firstOffset() != end.firstOffset()) {
            index.deleteBefore(topic.name(), queue, left.firstOffset());
        }
        return left;
    }

    /// Deletes the batches of a queue that are past the retention time or beyond the retention
    /// size, and sets the timer for the next deletion.
    ///
    /// @return the number of batches and index rows deleted
    int deleteOld(Topic topic, int queue) {
        var end = reader.end(topic.name(), queue);
        var left = end;
        long before = keys.time().timestampAgo(topic.retentionMillis());
        long timerMillis = 0;
        int deleted = 0;
        var backlog = new TopicBacklog(keys, topic);
        for (BatchKey found : BATCHES.where(topic.name(), queue).keys(keys, DELETED_MAX + 1)) {
            boolean isTooLarge = left.sizeBytes() > topic.queueBytesMax()
                    && found.lastOffset() < end.nextOffset() - 1
                    && (found.millis() <= before || backlog.neededBy(found) == null);
            if (found.millis() > before && !isTooLarge || deleted == DELETED_MAX) {
                timerMillis = isTooLarge ? keys.timeMillis() : Delays.retentionEnd(keys, found.millis(), topic);
                break;
            }
            BATCHES.delete(keys, found);
            left = left.without(found.lastOffset(), found.sizeBytes());
            deleted++;
        }
        if (timerMillis != 0) {
            new DueTask.DeleteOld(topic.name(), queue).runAt(timerMillis, keys);
        }
        Bytes idHashes = left.sizeBytes() == 0 ? Bytes.EMPTY : end.idHashes();
        QUEUES.put(
                keys,
                new QueueKey(topic.name(), queue),
                new QueueEnd(end.nextOffset(), left.sizeBytes(), timerMillis, left.firstOffset(), idHashes));
        return deleted
                + index.deleteBefore(
                        topic.name(), queue, reader.queue(topic.name(), queue).firstOffset());
    }

    /// Deletes a dead letter, and returns whether it existed. Each dead letter is a batch of its own,
    /// so no other message is affected.
    boolean deleteDeadLetter(String group, long offset) {
        String topic = ConsumerGroup.deadLetters(group);
        var batch = reader.batch(topic, group, new Position(0, offset));
        if (batch != null) {
            BATCHES.delete(keys, batch.key());
            KEY_HASHES.delete(keys, new MessageKey(topic, 0, offset));
            var end = reader.end(topic, 0);
            long sizeBytes = end.sizeBytes() - batch.key().sizeBytes();
            QUEUES.put(
                    keys,
                    new QueueKey(topic, 0),
                    new QueueEnd(end.nextOffset(), sizeBytes, end.timerMillis(), end.firstOffset(), end.idHashes()));
        }
        return batch != null;
    }

    /// Lets a new dead-letter topic begin after the offsets that are still being replayed from a
    /// deleted one. Those replays would otherwise deliver or remove the new dead letters.
    private void skipReplayedOffsets(String group) {
        String name = ConsumerGroup.deadLetters(group);
        if (keys.featureLevel() < FeatureLevel.THIRD || reader.end(name, 0).nextOffset() > 0) {
            return;
        }
        long first = 0;
        for (String topic : reader.topicsOf(group)) {
            long generation =
                    Objects.requireNonNull(reader.subscription(topic, group)).generation();
            first = new Replays(keys, new Generation(topic, group, generation)).unusedOffset(first);
        }
        if (first > 0) {
            QUEUES.put(keys, new QueueKey(name, 0), new QueueEnd(first, 0, 0, first, Bytes.EMPTY));
        }
    }

    /// Appends the messages that a client has sent to a dead-letter topic. Each becomes a batch of its
    /// own, so that it can be discarded alone.
    List<Position> addDeadLetters(String group, List<Message> messages) {
        return messages.stream()
                .map(each -> new Position(0, addDeadLetter(group, each)))
                .toList();
    }

    /// Appends a message to the group's dead-letter topic, and creates that topic if needed. If
    /// that topic is being deleted, the message is dropped.
    ///
    /// @return the offset of the new message; -1 if it was dropped
    long addDeadLetter(String group, Message message) {
        String name = ConsumerGroup.deadLetters(group);
        var entry = TOPICS.get(keys, name);
        if (entry == null) {
            entry = new TopicEntry(Topic.of(name, TopicType.ANY), false, 0);
            TOPICS.put(keys, name, entry);
        }
        if (entry.isDeleted()) {
            return -1;
        }
        skipReplayedOffsets(group);
        long offset = append(entry.topic(), List.of(message)).getFirst().offset();
        if (!WAITERS.where(name).isEmpty(keys)) {
            new DueTask.ServeTopic(name).runAt(0, keys);
        }
        return offset;
    }
}
