package io.althing.feature.messaging.state;

import io.althing.feature.messaging.state.entry.DueTask;
import io.althing.feature.messaging.state.entry.MessagingKeys;
import io.althing.feature.messaging.state.entry.RecordCodec;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.module.KeyspaceView;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// What must hold between the keys of the module. For tests.
final class MessagingInvariants {
    private final KeyspaceView keys;
    private final MessagingReader reader;

    /// Tasks as keys without their time.
    private final SortedSet<Bytes> timers = new TreeSet<>();

    MessagingInvariants(KeyspaceView keys) {
        this.keys = keys;
        this.reader = new MessagingReader(keys);
    }

    void check() {
        keys.rangeWithoutValues(MessagingKeys.all(MessagingKeys.TIMER), Integer.MAX_VALUE)
                .forEach(pair -> timers.add(MessagingKeys.timer(0, MessagingKeys.task(pair.key()))));
        reader.topics("", Integer.MAX_VALUE).forEach(this::check);
        for (KeyValue pair :
                keys.rangeWithoutValues(MessagingKeys.all(MessagingKeys.TOPIC_OF_GROUP), Integer.MAX_VALUE)) {
            String group = MessagingKeys.first(pair.key());
            var topic = reader.topic(MessagingKeys.second(pair.key()));
            require(reader.group(group) != null, "group " + group + " exists");
            // What a deleted topic had is deleted in steps.
            if (topic != null) {
                check(topic, group);
            }
        }
    }

    private void check(Topic topic) {
        for (int queue = 0; queue < topic.queues(); queue++) {
            var end = reader.end(topic.name(), queue);
            long size = 0;
            long last = -1;
            for (KeyValue pair : messages(topic.name(), queue)) {
                var key = MessagingKeys.messages(pair.key());
                size += key.sizeBytes();
                require(key.lastOffset() > last && key.lastOffset() < end.nextOffset(), "offsets grow in " + topic);
                last = key.lastOffset();
            }
            require(size == end.sizeBytes(), "the size of " + topic + " is known");
            require(size == 0 || end.timerMillis() != 0, "old messages of " + topic + " are deleted");
        }
    }

    private Iterable<KeyValue> messages(String topic, int queue) {
        return keys.rangeWithoutValues(MessagingKeys.messagesFrom(topic, queue, 0), Integer.MAX_VALUE);
    }

    private void check(Topic topic, String group) {
        var subscription = reader.subscription(topic.name(), group);
        if (subscription == null) {
            throw new IllegalStateException("does not hold: " + group + " reads " + topic);
        }
        String generation = MessagingKeys.generation(group, subscription.generation);
        checkOrder(topic.name(), group, generation);
        boolean isServed = isEmpty(MessagingKeys.WAITER, topic.name(), group)
                || hasTimer(new DueTask(DueTask.Kind.SERVE, topic.name(), group, 0))
                || hasTimer(new DueTask(DueTask.Kind.SERVE, topic.name(), "", 0))
                || count(MessagingKeys.DELIVERY, topic.name(), group) >= Dispatcher.DELIVERIES_MAX
                || count(MessagingKeys.BLOCKED, topic.name(), generation) >= Dispatcher.BLOCKED_MAX;
        if (!isServed) {
            // Messages that are due by the clock of a request are delivered by it. So there are none.
            require(isEmpty(MessagingKeys.RETRY, topic.name(), generation), "consumers of " + group + " are served");
            for (int queue = 0; queue < topic.queues(); queue++) {
                require(
                        subscription.next[queue]
                                == reader.end(topic.name(), queue).nextOffset(),
                        "consumers of " + group + " are served");
            }
        }
    }

    /// Of the messages with the same order key, one is not blocked.
    private void checkOrder(String topic, String group, String generation) {
        var active = new TreeMap<String, Integer>();
        for (KeyValue pair : all(MessagingKeys.DELIVERY, topic, group)) {
            var delivery = RecordCodec.delivery(pair);
            require(!delivery.entries().isEmpty(), "a delivery has messages");
            require(
                    hasTimer(new DueTask(DueTask.Kind.END_DELIVERY, topic, group, delivery.id())),
                    "a delivery of " + group + " ends");
            delivery.entries().forEach(entry -> active.merge(entry.orderKey(), 1, Integer::sum));
        }
        for (KeyValue pair : all(MessagingKeys.RETRY, topic, generation)) {
            active.merge(RecordCodec.retry(pair).orderKey(), 1, Integer::sum);
        }
        active.remove("");
        active.forEach((orderKey, count) -> {
            require(count == 1, orderKey + " has one message at a time");
            require(keys.get(MessagingKeys.order(topic, generation, orderKey)) != null, orderKey + " blocks others");
        });
        require(
                active.size() == keys.count(MessagingKeys.allOf(MessagingKeys.ORDER, topic, generation)),
                "each order key that blocks has a message");
    }

    private boolean hasTimer(DueTask task) {
        return timers.contains(MessagingKeys.timer(0, task));
    }

    private boolean isEmpty(char kind, String topic, String second) {
        return count(kind, topic, second) == 0;
    }

    private int count(char kind, String topic, String second) {
        return keys.count(MessagingKeys.allOf(kind, topic, second));
    }

    private Iterable<KeyValue> all(char kind, String topic, String group) {
        KeyRange range = MessagingKeys.allOf(kind, topic, group);
        return keys.range(range, Integer.MAX_VALUE);
    }

    private static void require(boolean holds, String invariant) {
        if (!holds) {
            throw new IllegalStateException("does not hold: " + invariant);
        }
    }
}
