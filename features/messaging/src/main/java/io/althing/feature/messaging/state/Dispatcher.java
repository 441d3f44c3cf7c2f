package io.althing.feature.messaging.state;

import static io.althing.feature.messaging.state.entry.MessagingTables.BLOCKED;
import static io.althing.feature.messaging.state.entry.MessagingTables.DELIVERIES;
import static io.althing.feature.messaging.state.entry.MessagingTables.ORDER_KEYS;
import static io.althing.feature.messaging.state.entry.MessagingTables.RETRIES;
import static io.althing.feature.messaging.state.entry.MessagingTables.SUBSCRIPTIONS;
import static io.althing.feature.messaging.state.entry.MessagingTables.WAITERS;

import io.althing.feature.messaging.state.entry.Delays;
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
import io.althing.feature.messaging.state.entry.TakenMessages;
import io.althing.feature.messaging.state.filter.MessageFilter;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.Delivery;
import io.althing.feature.messaging.state.model.StoredMessage;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.platform.state.Row;
import io.althing.store.data.Limit;
import io.althing.store.module.Workspace;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Assigns the messages of one topic to the consumers of one group.
final class Dispatcher {
    /// The maximum number of unacknowledged deliveries. A group whose consumers acknowledge nothing
    /// gets no more messages after this.
    @Limit(
            of = "unacknowledged deliveries of a consumer group in one topic",
            per = Limit.Per.OWNER,
            beyond = "the group gets no messages")
    static final int DELIVERIES_MAX = 10_000;

    /// The maximum number of messages that wait behind an earlier message with the same order key.
    /// At this limit, the next such message stalls its whole queue.
    @Limit(
            of = "messages of a consumer group that wait behind their order key",
            per = Limit.Per.OWNER,
            beyond = "later messages of the queue wait, too")
    static final int BLOCKED_MAX = 10_000;

    /// The limits for how many messages one request examines, and how many bytes it delivers.
    /// Members apply nothing else in the meantime.
    private static final int SCANNED_MAX = 1_000;

    private static final int BYTES_MAX = 4 << 20;

    final Topic topic;
    final ConsumerGroup group;
    private final Workspace keys;
    private final MessagingReader reader;
    private final MessageFilter filter;
    private final Generation generation;

    /// The offset of the next new message, by queue.
    private final List<Long> next;

    private StoredSubscription subscription;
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

    /// Assigns messages to the waiting consumers, in order of arrival.
    ///
    /// @return the number of messages examined, as a measure of the work done
    int serve() {
        var waiters = WAITERS.where(topic.name(), group.name());
        for (var first = waiters.first(keys); first != null; first = waiters.first(keys)) {
            if (hasDoneEnough() || !serve(first)) {
                continueLater();
                break;
            }
        }
        return scanned;
    }

    /// Creates the delivery of a waiting consumer, and charges it to that consumer's user. A user
    /// far above its limit gets nothing. Its consumer then asks again, and is refused with the
    /// reason.
    ///
    /// @return false if there is nothing to deliver
    private boolean serve(Row<ConsumerKey, Demand> waiter) {
        long account = keys.accountOf(WAITERS.bytesOf(waiter.key()));
        // Senders choose the ids. If those of two requests overlap, one delivery must not replace the other.
        boolean isIdInUse = DELIVERIES.contains(
                keys, consumer(waiter.key().id() + waiter.value().delivered()));
        if (isIdInUse || keys.isAccountOverdrawn(account)) {
            scanned++;
            WAITERS.delete(keys, waiter.key());
            return true;
        }
        return keys.onAccount(account, () -> {
            var delivery = take(waiter.key().id(), waiter.value());
            if (delivery == null) {
                return false;
            }
            // A request that went on waiting would stay first in line, so it ends if others wait.
            if (waiter.value().after(delivery) instanceof Demand rest && waiters() == 1) {
                keys.budget().withoutLimit(() -> WAITERS.put(keys, waiter.key(), rest, waiter.lease()));
            } else {
                WAITERS.delete(keys, waiter.key());
            }
            return true;
        });
    }

    /// Returns the number of the group's requests that wait for messages.
    int waiters() {
        return WAITERS.where(topic.name(), group.name()).count(keys);
    }

    private boolean hasDoneEnough() {
        return scanned >= SCANNED_MAX || bytesLeft <= 0 || isBudgetSpent();
    }

    /// Returns whether the request has used up its work budget. It always examines at least one
    /// message, so that no message can block its group forever.
    private boolean isBudgetSpent() {
        return scanned > 0 && keys.budget().isSpent();
    }

    /// Sets a timer that serves the waiting consumers again: at once if this request has reached
    /// its work limit, and otherwise when the next retry is due.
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

    /// Creates a delivery from the due retries and the new messages. Returns null if no message can
    /// be delivered now.
    ///
    /// @param request the id of the consumer's request
    @Nullable
    Delivery take(long request, Demand demand) {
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
        long id = request + demand.delivered();
        Runnable save = () -> save(id, new StoredDelivery(expiresMillis, taken.entries()), demand.deliveryLease());
        if (demand.deliveryLease() != 0 && WAITERS.contains(keys, consumer(request))) {
            // The current request may be a producer's. It must not fail because the consumer's lease is at its
            // limit.
            keys.budget().withoutLimit(save);
        } else {
            save.run();
        }
        return new Delivery(id, expiresMillis, taken.messages());
    }

    void save(long id, StoredDelivery delivery, long lease) {
        DELIVERIES.put(keys, consumer(id), delivery, lease);
        new DueTask.EndDelivery(consumer(id)).runAt(delivery.expiresMillis(), keys);
    }

    /// Moves the group to an offset in a queue.
    ///
    /// @return the offset that was set, which is clamped between 0 and the end of the queue
    long seek(int queue, long offset) {
        long nearest = Math.clamp(offset, 0, reader.end(topic.name(), queue).nextOffset());
        next.set(queue, nearest);
        saveOffsets();
        serve();
        return nearest;
    }

    void saveOffsets() {
        subscription = subscription.movedTo(generation.number(), next);
        SUBSCRIPTIONS.put(keys, new SubscriptionKey(topic.name(), group.name()), subscription);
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

    /// Adds a due retry to the delivery if it fits. Returns whether to continue with the next
    /// message.
    private boolean takeRetry(RetryKey key, Retry retry, TakenMessages taken) {
        var entry = new Entry(key.position(), retry.attempts() + 1, retry.orderKey());
        var message = reader.message(topic.name(), group.name(), entry.position());
        if (message != null && !taken.fits(message)) {
            return false;
        }
        scanned++;
        RETRIES.delete(keys, key);
        if (message == null) {
            // The retention has deleted the message, so release the next message with its order key.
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
            // The remaining messages were deleted, so skip to the end of the queue.
            next.set(queue, end);
            scanned++;
        }
    }

    private boolean mayScan(TakenMessages taken) {
        return taken.countLeft() > 0 && scanned < SCANNED_MAX && !isBudgetSpent();
    }

    /// Delivers, blocks or skips one new message. Returns whether to continue with the next
    /// message.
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

    /// Records that the group is done with a message, and releases the next message with the same
    /// order key.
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

    /// Schedules a message for redelivery. The caller must call [#serve] afterwards.
    ///
    /// @param entry the message, with the number of attempts that it has used so far
    /// @param dueMillis when the message may be delivered again; 0 for immediately
    void retry(Entry entry, long dueMillis) {
        RETRIES.put(
                keys,
                new RetryKey(generation, dueMillis, entry.position()),
                new Retry(entry.attempt(), entry.orderKey()));
    }
}
