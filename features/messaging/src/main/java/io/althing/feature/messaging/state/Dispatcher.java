package io.althing.feature.messaging.state;

import static io.althing.feature.messaging.state.entry.MessagingTables.BLOCKED;
import static io.althing.feature.messaging.state.entry.MessagingTables.DELIVERIES;
import static io.althing.feature.messaging.state.entry.MessagingTables.ORDER_KEYS;
import static io.althing.feature.messaging.state.entry.MessagingTables.RETRIES;
import static io.althing.feature.messaging.state.entry.MessagingTables.SUBSCRIPTIONS;
import static io.althing.feature.messaging.state.entry.MessagingTables.WAITERS;

import io.althing.feature.messaging.state.entry.Demand;
import io.althing.feature.messaging.state.entry.DueTask;
import io.althing.feature.messaging.state.entry.MessagingTables.BlockedKey;
import io.althing.feature.messaging.state.entry.MessagingTables.ConsumerKey;
import io.althing.feature.messaging.state.entry.MessagingTables.Generation;
import io.althing.feature.messaging.state.entry.MessagingTables.OrderKey;
import io.althing.feature.messaging.state.entry.MessagingTables.Retry;
import io.althing.feature.messaging.state.entry.MessagingTables.RetryKey;
import io.althing.feature.messaging.state.entry.MessagingTables.SubscriptionKey;
import io.althing.feature.messaging.state.entry.StoredDelivery;
import io.althing.feature.messaging.state.entry.StoredDelivery.Entry;
import io.althing.feature.messaging.state.entry.StoredSubscription;
import io.althing.feature.messaging.state.filter.MessageFilter;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.Delivery;
import io.althing.feature.messaging.state.model.StoredMessage;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.store.data.Limit;
import io.althing.store.module.Workspace;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Gives the messages of one topic to the consumers of one group.
final class Dispatcher {
    /// Consumers that acknowledge nothing get no more after so many deliveries.
    @Limit(of = "unacknowledged deliveries of a consumer group in one topic", beyond = "the group gets no messages")
    static final int DELIVERIES_MAX = 10_000;

    /// So many messages can be blocked by others with their order key before all have to wait.
    @Limit(
            of = "messages of a consumer group that wait behind their order key",
            beyond = "later messages of the queue wait, too")
    static final int BLOCKED_MAX = 10_000;

    /// How many messages one request looks at, and how large those are that it delivers: all members
    /// stand still meanwhile.
    private static final int SCANNED_MAX = 1_000;

    private static final int BYTES_MAX = 4 << 20;

    final Topic topic;
    final ConsumerGroup group;
    private final Workspace keys;
    private final MessagingReader reader;
    private final StoredSubscription subscription;
    private final MessageFilter filter;
    private final Generation generation;

    /// The offset of the next new message, by queue.
    private final List<Long> next;

    private int scanned;
    private long bytesLeft = BYTES_MAX;

    Dispatcher(Workspace keys, Topic topic, ConsumerGroup group, StoredSubscription subscription) {
        this.keys = keys;
        this.topic = topic;
        this.group = group;
        this.reader = new MessagingReader(keys);
        this.subscription = subscription;
        this.filter = MessageFilter.parse(subscription.filter(), keys.budget());
        this.generation = new Generation(topic.name(), group.name(), subscription.generation());
        this.next = new ArrayList<>(subscription.next());
    }

    ConsumerKey consumer(long id) {
        return new ConsumerKey(topic.name(), group.name(), id);
    }

    /// Gives messages to the consumers that wait, first come, first served.
    ///
    /// @return how many messages it has looked at
    int serve() {
        var waiters = WAITERS.where(topic.name(), group.name());
        for (var first = waiters.first(keys); first != null; first = waiters.first(keys)) {
            if (hasDoneEnough() || take(first.key().id(), first.value()) == null) {
                continueLater();
                break;
            }
            WAITERS.delete(keys, first.key());
        }
        return scanned;
    }

    private boolean hasDoneEnough() {
        return scanned >= SCANNED_MAX || bytesLeft <= 0 || isBudgetSpent();
    }

    /// Each request looks at one message at least, so no message can block its group.
    private boolean isBudgetSpent() {
        return scanned > 0 && keys.budget().isSpent();
    }

    /// Makes sure that consumers that wait get what they cannot have yet.
    void continueLater() {
        var task = new DueTask.ServeGroup(topic.name(), group.name());
        if (hasDoneEnough()) {
            task.runAt(0, keys);
            return;
        }
        var later =
                RETRIES.where(generation).after(generation, keys.timeMillis()).first(keys);
        if (later != null) {
            task.runAt(later.key().dueMillis(), keys);
        }
    }

    /// Returns the messages that a consumer gets now; null if there are none.
    ///
    /// @param id of the delivery
    @Nullable
    Delivery take(long id, Demand demand) {
        if (DELIVERIES.where(topic.name(), group.name()).count(keys) >= DELIVERIES_MAX) {
            return null;
        }
        var taken = new TakenMessages(demand.messagesMax(), Math.min(demand.bytesMax(), BYTES_MAX));
        takeRetries(taken);
        int scannedBefore = scanned;
        int first = (int) (keys.nextRevision() % topic.queues());
        for (int i = 0; i < topic.queues() && mayScan(taken); i++) {
            takeNew((first + i) % topic.queues(), taken);
        }
        if (scanned > scannedBefore) {
            saveOffsets();
        }
        if (taken.isEmpty()) {
            return null;
        }
        bytesLeft -= taken.bytes();
        long expiresMillis = Delays.end(keys, demand.expiresAfterMillis(), Delays.ANSWER_MAX);
        save(id, new StoredDelivery(expiresMillis, taken.entries()), demand.deliveryLease());
        return new Delivery(id, expiresMillis, taken.messages());
    }

    void save(long id, StoredDelivery delivery, long lease) {
        if (lease != 0 && WAITERS.contains(keys, consumer(id))) {
            // The request may be that of a sender, which a consumer's full lease must not make fail.
            keys.budget().withoutLimit(() -> DELIVERIES.put(keys, consumer(id), delivery, lease));
        } else {
            DELIVERIES.put(keys, consumer(id), delivery, lease);
        }
        new DueTask.EndDelivery(consumer(id)).runAt(delivery.expiresMillis(), keys);
    }

    /// Lets the group continue at an offset of a queue.
    ///
    /// @return the nearest offset that the queue has
    long seek(int queue, long offset) {
        long nearest = Math.clamp(offset, 0, reader.end(topic.name(), queue).nextOffset());
        next.set(queue, nearest);
        saveOffsets();
        serve();
        return nearest;
    }

    void saveOffsets() {
        SUBSCRIPTIONS.put(
                keys, new SubscriptionKey(topic.name(), group.name()), subscription.movedTo(generation.number(), next));
    }

    private void takeRetries(TakenMessages taken) {
        var due = RETRIES.where(generation).through(generation, keys.timeMillis());
        while (mayScan(taken)) {
            var rows = due.rows(keys, Math.min(taken.countLeft(), SCANNED_MAX - scanned));
            if (rows.isEmpty()
                    || !rows.stream().allMatch(row -> takeRetry(row.key(), row.value(), taken) && !isBudgetSpent())) {
                return;
            }
        }
    }

    /// Returns whether to continue with the next message.
    private boolean takeRetry(RetryKey key, Retry retry, TakenMessages taken) {
        var entry = new Entry(key.position(), retry.attempts() + 1, retry.orderKey());
        var message = reader.message(topic.name(), group.name(), entry.position());
        if (message != null && !taken.fits(message)) {
            return false;
        }
        scanned++;
        RETRIES.delete(keys, key);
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
        boolean hasReadAll = next.get(queue) >= end
                || reader.visit(
                        topic.name(), queue, next.get(queue), message -> takeNew(message, taken) && mayScan(taken));
        if (hasReadAll && next.get(queue) < end) {
            // The last messages were deleted.
            next.set(queue, end);
            scanned++;
        }
    }

    private boolean mayScan(TakenMessages taken) {
        return taken.countLeft() > 0 && scanned < SCANNED_MAX && !isBudgetSpent();
    }

    /// Returns whether to continue with the next message.
    private boolean takeNew(StoredMessage message, TakenMessages taken) {
        boolean isWanted = filter.test(message.message());
        if (isWanted && !taken.fits(message)) {
            return false;
        }
        boolean isOrdered = group.isOrdered() || topic.type() == TopicType.ORDERED;
        String orderKey = isOrdered ? message.message().orderKey() : "";
        boolean isBlocked = isWanted && !orderKey.isEmpty() && isBlocked(orderKey);
        if (isBlocked && BLOCKED.where(generation).count(keys) >= BLOCKED_MAX) {
            return false;
        }
        scanned++;
        next.set(message.position().queue(), message.position().offset() + 1);
        if (isBlocked) {
            BLOCKED.add(keys, new BlockedKey(new OrderKey(generation, orderKey), message.position()));
        } else if (isWanted) {
            if (!orderKey.isEmpty()) {
                ORDER_KEYS.add(keys, new OrderKey(generation, orderKey));
            }
            taken.add(new Entry(message.position(), 1, orderKey), message);
        }
        return true;
    }

    private boolean isBlocked(String orderKey) {
        return ORDER_KEYS.contains(keys, new OrderKey(generation, orderKey));
    }

    /// The group is done with a message: the next one with its order key can follow.
    void finish(Entry entry) {
        if (entry.orderKey().isEmpty()) {
            return;
        }
        var orderKey = new OrderKey(generation, entry.orderKey());
        var blocked = BLOCKED.where(orderKey).first(keys);
        if (blocked == null) {
            ORDER_KEYS.delete(keys, orderKey);
        } else {
            BLOCKED.delete(keys, blocked.key());
            retry(new Entry(blocked.key().position(), 0, entry.orderKey()), 0);
        }
    }

    /// Delivers a message again. [#serve] has to follow.
    ///
    /// @param entry with the number of attempts that count
    /// @param dueMillis 0 for at once
    void retry(Entry entry, long dueMillis) {
        RETRIES.put(
                keys,
                new RetryKey(generation, dueMillis, entry.position()),
                new Retry(entry.attempt(), entry.orderKey()));
    }
}
