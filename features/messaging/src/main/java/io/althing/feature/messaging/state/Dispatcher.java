package io.althing.feature.messaging.state;

import io.althing.feature.messaging.state.entry.DueTask;
import io.althing.feature.messaging.state.entry.MessagingKeys;
import io.althing.feature.messaging.state.entry.RecordCodec;
import io.althing.feature.messaging.state.entry.StoredDelivery;
import io.althing.feature.messaging.state.entry.StoredDelivery.Entry;
import io.althing.feature.messaging.state.entry.Subscription;
import io.althing.feature.messaging.state.entry.Waiter;
import io.althing.feature.messaging.state.filter.MessageFilter;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.Delivery;
import io.althing.feature.messaging.state.model.StoredMessage;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import io.althing.store.module.Workspace;
import org.jspecify.annotations.Nullable;

/// Gives the messages of one topic to the consumers of one group.
final class Dispatcher {
    /// Consumers that acknowledge nothing get no more after so many deliveries.
    static final int DELIVERIES_MAX = 10_000;

    /// So many messages can be blocked by others with their order key before all have to wait.
    static final int BLOCKED_MAX = 10_000;

    /// How many messages one request looks at, and how large those are that it delivers: all members
    /// stand still meanwhile.
    private static final int SCANNED_MAX = 1_000;

    private static final int BYTES_MAX = 4 << 20;

    final Topic topic;
    final ConsumerGroup group;
    private final Workspace keys;
    private final long nowMillis;
    private final MessagingReader reader;
    private final Subscription subscription;
    private final MessageFilter filter;
    private final String generation;
    private int scanned;
    private long bytesLeft = BYTES_MAX;

    Dispatcher(Workspace keys, long nowMillis, Topic topic, ConsumerGroup group, Subscription subscription) {
        this.keys = keys;
        this.nowMillis = nowMillis;
        this.topic = topic;
        this.group = group;
        this.reader = new MessagingReader(keys);
        this.subscription = subscription;
        this.filter = MessageFilter.parse(subscription.filter);
        this.generation = MessagingKeys.generation(group.name(), subscription.generation);
    }

    /// Gives messages to the consumers that wait, first come, first served.
    ///
    /// @return how many messages it has looked at
    int serve() {
        var waiters = MessagingKeys.allOf(MessagingKeys.WAITER, topic.name(), group.name());
        while (true) {
            var first = keys.range(waiters, 1);
            if (first.isEmpty()) {
                return scanned;
            }
            if (hasDoneEnough() || take(RecordCodec.waiter(first.getFirst())) == null) {
                continueLater();
                return scanned;
            }
            keys.delete(first.getFirst().key());
        }
    }

    private boolean hasDoneEnough() {
        return scanned >= SCANNED_MAX || bytesLeft <= 0;
    }

    /// Makes sure that consumers that wait get what they cannot have yet. The clock of this request can
    /// differ from that of the leader, which runs the task.
    void continueLater() {
        if (hasDoneEnough()) {
            serveAt(0);
            return;
        }
        var all = MessagingKeys.allOf(MessagingKeys.RETRY, topic.name(), generation);
        var later = MessagingKeys.after(MessagingKeys.retriesUntil(topic.name(), generation, nowMillis), all);
        var next = keys.rangeWithoutValues(later, 1);
        if (!next.isEmpty()) {
            serveAt(MessagingKeys.retryMillis(next.getFirst().key()));
        }
    }

    private void serveAt(long millis) {
        var task = new DueTask(DueTask.Kind.SERVE, topic.name(), group.name(), 0);
        keys.put(MessagingKeys.timer(millis, task), Bytes.EMPTY);
    }

    /// Returns the messages that a consumer gets now; null if there are none.
    @Nullable
    Delivery take(Waiter waiter) {
        if (keys.count(MessagingKeys.allOf(MessagingKeys.DELIVERY, topic.name(), group.name())) >= DELIVERIES_MAX) {
            return null;
        }
        var taken = new TakenMessages(waiter.messagesMax(), Math.min(waiter.bytesMax(), BYTES_MAX));
        takeRetries(taken);
        int scannedBefore = scanned;
        int first = (int) (keys.nextRevision() % topic.queues());
        for (int i = 0; i < topic.queues(); i++) {
            takeNew((first + i) % topic.queues(), taken);
        }
        if (scanned > scannedBefore) {
            save();
        }
        if (taken.isEmpty()) {
            return null;
        }
        bytesLeft -= taken.bytes();
        long expiresMillis = Delays.end(nowMillis, waiter.expiresAfterMillis(), Delays.ANSWER_MAX);
        save(new StoredDelivery(
                waiter.id(), expiresMillis, waiter.endsWithLease() ? waiter.lease() : 0, taken.entries()));
        return new Delivery(waiter.id(), expiresMillis, taken.messages());
    }

    void save(StoredDelivery delivery) {
        keys.put(
                MessagingKeys.numbered(MessagingKeys.DELIVERY, topic.name(), group.name(), delivery.id()),
                RecordCodec.encode(delivery),
                delivery.lease());
        keys.put(timer(delivery), Bytes.EMPTY);
    }

    Bytes timer(StoredDelivery delivery) {
        var task = new DueTask(DueTask.Kind.END_DELIVERY, topic.name(), group.name(), delivery.id());
        return MessagingKeys.timer(delivery.expiresMillis(), task);
    }

    void save() {
        keys.put(
                MessagingKeys.named(MessagingKeys.SUBSCRIPTION, topic.name(), group.name()),
                RecordCodec.encode(subscription));
    }

    private void takeRetries(TakenMessages taken) {
        var due = MessagingKeys.retriesUntil(topic.name(), generation, nowMillis);
        while (mayScan(taken)) {
            var pairs = keys.range(due, Math.min(taken.countLeft(), SCANNED_MAX - scanned));
            if (pairs.isEmpty()) {
                return;
            }
            for (KeyValue pair : pairs) {
                if (!takeRetry(pair, taken)) {
                    return;
                }
            }
        }
    }

    /// Returns whether to continue with the next message.
    private boolean takeRetry(KeyValue pair, TakenMessages taken) {
        var entry = RecordCodec.retry(pair);
        var message = reader.message(topic.name(), group.name(), entry.position());
        if (message != null && !taken.fits(message)) {
            return false;
        }
        scanned++;
        keys.delete(pair.key());
        if (message == null) {
            // Its retention is over. Another one can follow it at once.
            finish(entry);
        } else {
            taken.add(entry, message);
        }
        return true;
    }

    private void takeNew(int queue, TakenMessages taken) {
        long end = reader.end(topic.name(), queue).nextOffset();
        while (subscription.next[queue] < end && mayScan(taken)) {
            var pair = keys.range(MessagingKeys.messagesFrom(topic.name(), queue, subscription.next[queue]), 1);
            if (pair.isEmpty()) {
                subscription.next[queue] = end;
                scanned++;
                return;
            }
            boolean wantsMore = RecordCodec.messages(
                    queue, pair.getFirst(), subscription.next[queue], message -> takeNew(message, taken));
            if (!wantsMore) {
                return;
            }
        }
    }

    private boolean mayScan(TakenMessages taken) {
        return taken.countLeft() > 0 && scanned < SCANNED_MAX;
    }

    /// Returns whether to continue with the next message.
    private boolean takeNew(StoredMessage message, TakenMessages taken) {
        boolean isWanted = filter.test(message.message());
        if (!mayScan(taken) || isWanted && !taken.fits(message)) {
            return false;
        }
        boolean isOrdered = group.isOrdered() || topic.type() == TopicType.ORDERED;
        String orderKey = isOrdered ? message.message().orderKey() : "";
        boolean isBlocked = isWanted && !orderKey.isEmpty() && isBlocked(orderKey);
        if (isBlocked
                && keys.count(MessagingKeys.allOf(MessagingKeys.BLOCKED, topic.name(), generation)) >= BLOCKED_MAX) {
            return false;
        }
        scanned++;
        subscription.next[message.position().queue()] = message.position().offset() + 1;
        if (isBlocked) {
            keys.put(MessagingKeys.blocked(topic.name(), generation, orderKey, message.position()), Bytes.EMPTY);
        } else if (isWanted) {
            if (!orderKey.isEmpty()) {
                keys.put(MessagingKeys.order(topic.name(), generation, orderKey), Bytes.EMPTY);
            }
            taken.add(new Entry(message.position(), 1, orderKey), message);
        }
        return true;
    }

    private boolean isBlocked(String orderKey) {
        return keys.get(MessagingKeys.order(topic.name(), generation, orderKey)) != null;
    }

    /// The group is done with a message: the next one with its order key can follow.
    void finish(Entry entry) {
        if (entry.orderKey().isEmpty()) {
            return;
        }
        var next = keys.rangeWithoutValues(MessagingKeys.blocked(topic.name(), generation, entry.orderKey()), 1);
        if (next.isEmpty()) {
            keys.delete(MessagingKeys.order(topic.name(), generation, entry.orderKey()));
        } else {
            keys.delete(next.getFirst().key());
            var position = MessagingKeys.position(next.getFirst().key());
            retry(new Entry(position, 0, entry.orderKey()), 0);
        }
    }

    /// Delivers a message again. [#serve] has to follow.
    ///
    /// @param entry with the number of attempts that count
    /// @param dueMillis 0 for at once
    void retry(Entry entry, long dueMillis) {
        keys.put(
                MessagingKeys.retry(topic.name(), generation, dueMillis, entry.position()),
                RecordCodec.encode(entry.attempt(), entry.orderKey()));
    }
}
