package io.althing.feature.messaging.state;

import io.althing.feature.messaging.state.MessagingResponse.Reason;
import io.althing.feature.messaging.state.entry.DueTask;
import io.althing.feature.messaging.state.entry.MessagingKeys;
import io.althing.feature.messaging.state.entry.ProducerWindow;
import io.althing.feature.messaging.state.entry.RecordCodec;
import io.althing.feature.messaging.state.entry.RecordCodec.TopicEntry;
import io.althing.feature.messaging.state.entry.Subscription;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.Message;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.module.Workspace;
import java.util.List;

/// Creates, changes and deletes topics, groups, and what the module remembers of producers.
final class TopicWriter {
    private static final long PRODUCER_MILLIS = 3_600_000;

    private final Workspace keys;
    private final MessagingReader reader;

    TopicWriter(Workspace keys) {
        this.keys = keys;
        this.reader = new MessagingReader(keys);
    }

    /// Returns whether it did not exist before.
    boolean save(Topic topic, boolean isNew) throws RefusalException {
        var existing = reader.topicEntry(topic.name());
        if (existing != null && existing.isDeleted()) {
            throw new RefusalException(Reason.BEING_DELETED, topic.name());
        }
        if (existing != null && existing.topic().equals(topic)) {
            return false;
        }
        if (existing != null && (isNew || existing.topic().queues() != topic.queues())) {
            throw new RefusalException(Reason.EXISTS, topic.name());
        }
        keys.put(
                MessagingKeys.named(MessagingKeys.TOPIC, topic.name()),
                RecordCodec.encode(new TopicEntry(topic, false)));
        if (existing != null
                && (existing.topic().retentionMillis() != topic.retentionMillis()
                        || existing.topic().retentionBytes() > topic.retentionBytes())) {
            for (int queue = 0; queue < topic.queues(); queue++) {
                keys.put(QueueWriter.timer(topic.name(), queue, 0), Bytes.EMPTY);
            }
        }
        return existing == null;
    }

    /// Only for what clients send: messages that were accepted for later are delivered in any case.
    void checkQuota(Topic topic, List<Message> messages) throws RefusalException {
        if (!topic.hasQuota()) {
            return;
        }
        long count = 0;
        long bytes = 0;
        for (int queue = 0; queue < topic.queues(); queue++) {
            var end = reader.end(topic.name(), queue);
            count += end.nextOffset() - end.firstOffset();
            bytes += end.sizeBytes();
        }
        checkQuota(topic, "messages", count, messages.size(), topic.quotaMessages());
        long more = messages.stream().mapToLong(Message::sizeBytes).sum();
        checkQuota(topic, "bytes", bytes, more, topic.quotaBytes());
    }

    private static void checkQuota(Topic topic, String unit, long kept, long more, long quota) throws RefusalException {
        if (quota != 0 && kept + more > quota) {
            throw new RefusalException(
                    Reason.TOPIC_FULL,
                    topic.name() + " keeps " + kept + " " + unit + " of " + quota + ", and the request has " + more);
        }
    }

    void delete(String name) throws RefusalException {
        var topic = reader.topic(name);
        if (topic == null) {
            throw new RefusalException(Reason.NO_SUCH_TOPIC, name);
        }
        keys.put(MessagingKeys.named(MessagingKeys.TOPIC, name), RecordCodec.encode(new TopicEntry(topic, true)));
        keys.put(MessagingKeys.timer(0, new DueTask(DueTask.Kind.DELETE_ALL, name, "", 0)), Bytes.EMPTY);
    }

    /// Returns whether it did not exist before.
    boolean save(ConsumerGroup group, boolean isNew) throws RefusalException {
        var existing = reader.group(group.name());
        if (isNew && existing != null && !existing.equals(group)) {
            throw new RefusalException(Reason.EXISTS, group.name());
        }
        if (!group.equals(existing)) {
            keys.put(MessagingKeys.named(MessagingKeys.GROUP, group.name()), RecordCodec.encode(group));
        }
        return existing == null;
    }

    void deleteGroup(String name) throws RefusalException {
        if (reader.group(name) == null) {
            throw new RefusalException(Reason.NO_SUCH_GROUP, name);
        }
        for (String topic : reader.topicsOf(name)) {
            unsubscribe(topic, name);
        }
        keys.delete(MessagingKeys.named(MessagingKeys.GROUP, name));
    }

    /// Returns the group that a consumer names. One that is new is ordered if its topic is.
    ConsumerGroup groupOrNew(String name, Topic topic) {
        var existing = reader.group(name);
        if (existing != null) {
            return existing;
        }
        var created = ConsumerGroup.of(name, topic.type() == TopicType.ORDERED);
        keys.put(MessagingKeys.named(MessagingKeys.GROUP, name), RecordCodec.encode(created));
        return created;
    }

    /// Returns how far a group has read a topic. One that begins gets all messages that are kept.
    ///
    /// @param generation for a new one
    Subscription subscription(Topic topic, ConsumerGroup group, long generation) {
        var existing = reader.subscription(topic.name(), group.name());
        if (existing != null) {
            return existing;
        }
        var created = new Subscription("", generation, new long[topic.queues()], 0);
        keys.put(
                MessagingKeys.named(MessagingKeys.SUBSCRIPTION, topic.name(), group.name()),
                RecordCodec.encode(created));
        keys.put(MessagingKeys.named(MessagingKeys.TOPIC_OF_GROUP, group.name(), topic.name()), Bytes.EMPTY);
        return created;
    }

    private void unsubscribe(String topic, String group) {
        var subscription = reader.subscription(topic, group);
        if (subscription != null) {
            forgetDeliveries(topic, group, subscription);
        }
        deleteAll(MessagingKeys.allOf(MessagingKeys.WAITER, topic, group));
        keys.delete(MessagingKeys.named(MessagingKeys.SUBSCRIPTION, topic, group));
        keys.delete(MessagingKeys.named(MessagingKeys.TOPIC_OF_GROUP, group, topic));
    }

    /// Forgets what was delivered to a group or has to be repeated. There is a bound for deliveries, and
    /// the rest is deleted later: the group has to go on with another generation.
    void forgetDeliveries(String topic, String group, Subscription subscription) {
        deleteAll(MessagingKeys.allOf(MessagingKeys.DELIVERY, topic, group));
        String generation = MessagingKeys.generation(group, subscription.generation);
        keys.put(MessagingKeys.timer(0, new DueTask(DueTask.Kind.DELETE_ALL, topic, generation, 0)), Bytes.EMPTY);
    }

    /// Returns how many keys it has deleted.
    private int deleteAll(KeyRange range) {
        var pairs = keys.rangeWithoutValues(range, Integer.MAX_VALUE);
        pairs.forEach(pair -> keys.delete(pair.key()));
        return pairs.size();
    }

    /// Remembers a request of a producer.
    ///
    /// @return false if it was applied before
    boolean isFirst(String producer, long sequence, long nowMillis) {
        var key = MessagingKeys.named(MessagingKeys.PRODUCER, producer);
        var pair = keys.get(key);
        var window = pair == null ? ProducerWindow.NEW : RecordCodec.producer(pair);
        if (window.contains(sequence)) {
            return false;
        }
        if (pair == null) {
            remindOf(producer, nowMillis);
        }
        keys.put(key, RecordCodec.encode(window.with(sequence, nowMillis)));
        return true;
    }

    /// Keeps the number of a message for later, so that a repeated request returns it, too.
    void rememberScheduled(String producer, long sequence, long number) {
        keys.put(MessagingKeys.scheduledBy(producer, sequence), Bytes.utf8(Long.toString(number)));
        // Each request adds one and deletes one, so a producer has no more than its window.
        var all = MessagingKeys.allOf(MessagingKeys.SCHEDULED_BY, producer);
        if (keys.count(all) > ProducerWindow.SIZE_MAX) {
            keys.delete(keys.rangeWithoutValues(all, 1).getFirst().key());
        }
    }

    /// Returns what [#rememberScheduled] has kept; 0 for nothing.
    long scheduledBy(String producer, long sequence) {
        var pair = keys.get(MessagingKeys.scheduledBy(producer, sequence));
        return pair == null ? 0 : Long.parseLong(pair.value().toString());
    }

    private void remindOf(String producer, long seenMillis) {
        var task = new DueTask(DueTask.Kind.FORGET_PRODUCER, producer, "", 0);
        keys.put(MessagingKeys.timer(seenMillis + PRODUCER_MILLIS, task), Bytes.EMPTY);
    }

    /// Forgets a producer that was not seen for an hour.
    ///
    /// @return how many keys it has looked at
    int forgetProducer(String producer, long nowMillis) {
        var key = MessagingKeys.named(MessagingKeys.PRODUCER, producer);
        var pair = keys.get(key);
        if (pair == null) {
            return 1;
        }
        long seenMillis = RecordCodec.producer(pair).seenMillis();
        if (seenMillis + PRODUCER_MILLIS > nowMillis) {
            remindOf(producer, seenMillis);
            return 1;
        }
        keys.delete(key);
        return 1 + deleteAll(MessagingKeys.allOf(MessagingKeys.SCHEDULED_BY, producer));
    }
}
