package io.althing.feature.messaging.state;

import io.althing.feature.messaging.state.entry.DueTask;
import io.althing.feature.messaging.state.entry.MessagingKeys;
import io.althing.feature.messaging.state.entry.QueueEnd;
import io.althing.feature.messaging.state.entry.RecordCodec;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.Message;
import io.althing.feature.messaging.state.model.Position;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import io.althing.store.module.Workspace;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// Adds messages to queues, and deletes old ones.
final class QueueWriter {
    /// How many keys one request deletes because a queue is too large. Each adds one, so queues shrink.
    private static final int TRIMMED_MAX = 16;

    /// How many keys one task deletes.
    private static final int DELETED_MAX = 500;

    private final Workspace keys;
    private final long nowMillis;
    private final MessagingReader reader;

    QueueWriter(Workspace keys, long nowMillis) {
        this.keys = keys;
        this.nowMillis = nowMillis;
        this.reader = new MessagingReader(keys);
    }

    /// @return their positions, in the same order
    List<Position> append(Topic topic, List<Message> messages) {
        var queues = new TreeMap<Integer, List<Message>>();
        var chosen = new ArrayList<Integer>();
        int next = (int) (keys.nextRevision() % topic.queues());
        for (Message message : messages) {
            int queue = message.orderKey().isEmpty()
                    ? next
                    : Math.floorMod(message.orderKey().hashCode(), topic.queues());
            chosen.add(queue);
            queues.computeIfAbsent(queue, _ -> new ArrayList<>()).add(message);
        }
        var offsets = new TreeMap<Integer, Long>();
        queues.forEach((queue, each) -> offsets.put(queue, append(topic, queue, each)));
        return chosen.stream()
                .map(queue -> new Position(queue, offsets.merge(queue, 1L, Long::sum) - 1))
                .toList();
    }

    /// @return the offset of the first one
    private long append(Topic topic, int queue, List<Message> messages) {
        var end = reader.end(topic.name(), queue);
        // The clocks of members differ.
        long millis = Math.max(nowMillis, end.lastMillis());
        int sizeBytes = messages.stream().mapToInt(Message::sizeBytes).sum();
        long next = end.nextOffset() + messages.size();
        keys.put(
                MessagingKeys.messages(topic.name(), queue, next - 1, millis, sizeBytes), RecordCodec.encode(messages));
        long timerMillis = end.timerMillis();
        if (timerMillis == 0) {
            timerMillis = Delays.end(millis, topic.retentionMillis(), Delays.RETENTION_MAX);
            keys.put(timer(topic.name(), queue, timerMillis), Bytes.EMPTY);
        }
        var full = new QueueEnd(next, end.sizeBytes() + sizeBytes, millis, timerMillis, end.firstOffset());
        keys.put(MessagingKeys.queue(topic.name(), queue), RecordCodec.encode(trim(topic, queue, full)));
        return end.nextOffset();
    }

    static Bytes timer(String topic, int queue, long millis) {
        return MessagingKeys.timer(millis, new DueTask(DueTask.Kind.DELETE_OLD, topic, "", queue));
    }

    /// Deletes the oldest messages of a queue that is too large. The latest ones stay, however large they are.
    private QueueEnd trim(Topic topic, int queue, QueueEnd end) {
        var left = end;
        for (int i = 0; i < TRIMMED_MAX && left.sizeBytes() > topic.queueBytesMax(); i++) {
            var oldest = keys.rangeWithoutValues(MessagingKeys.messagesFrom(topic.name(), queue, 0), 1)
                    .getFirst()
                    .key();
            var found = MessagingKeys.messages(oldest);
            if (found.lastOffset() == end.nextOffset() - 1) {
                break;
            }
            keys.delete(oldest);
            left = left.without(found.lastOffset(), found.sizeBytes());
        }
        return left;
    }

    /// Deletes messages that are too old or above a size that was lowered, and looks again when the next ones
    /// are.
    ///
    /// @return how many keys it has deleted
    int deleteOld(Topic topic, int queue) {
        var end = reader.end(topic.name(), queue);
        var left = end;
        long before = nowMillis - topic.retentionMillis();
        long timerMillis = 0;
        int deleted = 0;
        for (KeyValue pair :
                keys.rangeWithoutValues(MessagingKeys.messagesFrom(topic.name(), queue, 0), DELETED_MAX + 1)) {
            var found = MessagingKeys.messages(pair.key());
            boolean isTooLarge = left.sizeBytes() > topic.queueBytesMax() && found.lastOffset() < end.nextOffset() - 1;
            if (found.millis() > before && !isTooLarge || deleted == DELETED_MAX) {
                timerMillis = isTooLarge
                        ? nowMillis
                        : Delays.end(found.millis(), topic.retentionMillis(), Delays.RETENTION_MAX);
                break;
            }
            keys.delete(pair.key());
            left = left.without(found.lastOffset(), found.sizeBytes());
            deleted++;
        }
        if (timerMillis != 0) {
            keys.put(timer(topic.name(), queue, timerMillis), Bytes.EMPTY);
        }
        keys.put(
                MessagingKeys.queue(topic.name(), queue),
                RecordCodec.encode(new QueueEnd(
                        end.nextOffset(), left.sizeBytes(), end.lastMillis(), timerMillis, left.firstOffset())));
        return deleted;
    }

    /// Deletes a dead letter that was processed in the end. Each has a key of its own.
    void deleteDeadLetter(String group, long offset) {
        String topic = ConsumerGroup.deadLetters(group);
        var pair = keys.rangeWithoutValues(MessagingKeys.messagesFrom(topic, 0, offset), 1);
        if (!pair.isEmpty()) {
            var found = MessagingKeys.messages(pair.getFirst().key());
            if (found.lastOffset() == offset) {
                keys.delete(pair.getFirst().key());
                var end = reader.end(topic, 0);
                keys.put(
                        MessagingKeys.queue(topic, 0),
                        RecordCodec.encode(new QueueEnd(
                                end.nextOffset(),
                                end.sizeBytes() - found.sizeBytes(),
                                end.lastMillis(),
                                end.timerMillis(),
                                end.firstOffset())));
            }
        }
    }

    /// Adds a message that no consumer of a group could process. The topic begins to exist with the
    /// first one; while it is being deleted, this one is deleted too.
    void addDeadLetter(String group, Message message) {
        String name = ConsumerGroup.deadLetters(group);
        var entry = reader.topicEntry(name);
        if (entry == null) {
            entry = new RecordCodec.TopicEntry(Topic.of(name, TopicType.ANY), false);
            keys.put(MessagingKeys.named(MessagingKeys.TOPIC, name), RecordCodec.encode(entry));
        }
        if (!entry.isDeleted()) {
            append(entry.topic(), List.of(message));
            if (keys.count(MessagingKeys.allOf(MessagingKeys.WAITER, name)) > 0) {
                keys.put(MessagingKeys.timer(0, new DueTask(DueTask.Kind.SERVE, name, "", 0)), Bytes.EMPTY);
            }
        }
    }
}
