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
import io.althing.feature.messaging.state.entry.FailedMessage;
import io.althing.feature.messaging.state.entry.Isolation;
import io.althing.feature.messaging.state.entry.MessagingTables.BlockedKey;
import io.althing.feature.messaging.state.entry.MessagingTables.ConsumerKey;
import io.althing.feature.messaging.state.entry.MessagingTables.Generation;
import io.althing.feature.messaging.state.entry.MessagingTables.OrderKey;
import io.althing.feature.messaging.state.entry.MessagingTables.Retry;
import io.althing.feature.messaging.state.entry.MessagingTables.RetryKey;
import io.althing.feature.messaging.state.entry.MessagingTables.SubscriptionKey;
import io.althing.feature.messaging.state.entry.Offer;
import io.althing.feature.messaging.state.entry.Replays;
import io.althing.feature.messaging.state.entry.StoredDelivery;
import io.althing.feature.messaging.state.entry.StoredDelivery.Entry;
import io.althing.feature.messaging.state.entry.StoredSubscription;
import io.althing.feature.messaging.state.entry.TakenMessages;
import io.althing.feature.messaging.state.filter.MessageFilter;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.Delivery;
import io.althing.feature.messaging.state.model.Position;
import io.althing.feature.messaging.state.model.StoredMessage;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.platform.state.Row;
import io.althing.platform.state.Slice;
import io.althing.store.cluster.FeatureLevel;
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
    final Generation generation;
    final Replays replays;

    /// The offset of the next new message, by queue.
    private final List<Long> next;

    private StoredSubscription subscription;
    private boolean hasTakenIsolated;
    private int scanned;
    private long bytesLeft = BYTES_MAX;

    Dispatcher(Workspace keys, Topic topic, ConsumerGroup group, StoredSubscription subscription) {
        this.keys = keys;
        this.topic = topic;
        this.group = group;
        this.reader = new MessagingReader(keys);
        this.subscription = subscription;
        this.filter = MessageFilter.parse(subscription.filter(), keys.budget(), keys.featureLevel());
        this.generation = new Generation(topic.name(), group.name(), subscription.generation());
        this.replays = new Replays(keys, generation);
        this.next = new ArrayList<>(subscription.next());
    }

    ConsumerKey consumer(long id) {
        return new ConsumerKey(topic.name(), group.name(), id);
    }

    /// Assigns messages to the waiting consumers, in order of arrival.
    ///
    /// @return the number of messages examined, as a measure of the work done
    int serve() {
        do {
            hasTakenIsolated = false;
            serveInOrder();
        } while (hasEndedIsolation());
        return scanned;
    }

    /// Returns whether the last isolated message was just taken. Consumers that got nothing because
    /// of it can then be served again.
    boolean hasEndedIsolation() {
        return hasTakenIsolated && isolated().isEmpty(keys);
    }

    private void serveInOrder() {
        var waiters = WAITERS.where(topic.name(), group.name());
        for (var first = waiters.first(keys); first != null; first = waiters.first(keys)) {
            Offer offer = hasDoneEnough() ? null : offerTo(first);
            if (offer == Offer.NOTHING) {
                // The settlement or the end of what this consumer holds serves the group again.
                waiters = waiters.after(first.key());
            } else if (offer == null || !serve(first, offer)) {
                continueLater();
                if (offer != Offer.NOT_ISOLATED || isolated().isEmpty(keys)) {
                    return;
                }
                // A later consumer may be able to take an isolated message.
                waiters = waiters.after(first.key());
            }
        }
    }

    /// Below feature level 3, this does not load the request, so that it costs what it did before.
    private Offer offerTo(Row<ConsumerKey, Demand> waiter) {
        return keys.featureLevel() >= FeatureLevel.THIRD ? Offer.to(waiter.value(), generation, keys) : Offer.ALL;
    }

    private Slice<RetryKey, Retry> isolated() {
        return RETRIES.where(generation, RetryKey.ISOLATED);
    }

    /// Creates the delivery of a waiting consumer, and charges it to that consumer's user. A user
    /// far above its limit gets nothing. Its consumer then asks again, and is refused with the
    /// reason.
    ///
    /// @return false if there is nothing to deliver
    private boolean serve(Row<ConsumerKey, Demand> waiter, Offer offer) {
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
            var delivery = take(waiter.key().id(), waiter.value(), offer);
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
        return take(request, demand, Offer.to(demand, generation, keys));
    }

    private @Nullable Delivery take(long request, Demand demand, Offer offer) {
        if (offer == Offer.NOTHING
                || DELIVERIES.where(topic.name(), group.name()).count(keys) >= DELIVERIES_MAX) {
            return null;
        }
        var taken = new TakenMessages(demand.messagesMax(), Math.min(demand.bytesMax(), BYTES_MAX));
        Isolation required = offer == Offer.ISOLATED_FIRST ? takeIsolated(taken) : null;
        if (required == null) {
            takeRetries(taken, offer == Offer.ALL);
            takeNew(taken);
        }
        if (taken.isEmpty()) {
            return null;
        }
        var isolation = required != null ? required : offer.isolationOf(taken);
        bytesLeft -= taken.bytes();
        long expiresMillis = Delays.end(keys, demand.expiresAfterMillis(), Delays.ANSWER_MAX);
        long id = request + demand.delivered();
        Runnable save = () ->
                save(id, new StoredDelivery(expiresMillis, taken.entries(), isolation, null), demand.deliveryLease());
        if (demand.deliveryLease() != 0 && WAITERS.contains(keys, consumer(request))) {
            // The current request may be a producer's. It must not fail because the consumer's lease is at its
            // limit.
            keys.budget().withoutLimit(save);
        } else {
            save.run();
        }
        return new Delivery(id, expiresMillis, taken.messages(), required != null);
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

    /// Takes the first isolated message, and returns why it is isolated; null if there is none.
    private @Nullable Isolation takeIsolated(TakenMessages taken) {
        while (mayScan(taken) && isolated().first(keys) instanceof Row<RetryKey, Retry> row) {
            Retry retry = row.value();
            takeRetry(row.key(), retry, taken);
            if (!taken.isEmpty()) {
                return retry.isolation();
            }
        }
        return null;
    }

    private void takeRetries(TakenMessages taken, boolean includesIsolated) {
        var all = RETRIES.where(generation).through(generation, keys.timeMillis());
        var due = includesIsolated ? all : all.after(generation, RetryKey.ISOLATED);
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
        hasTakenIsolated |= key.dueMillis() == RetryKey.ISOLATED;
        if (message == null) {
            // The retention has deleted the message, so release the next message with its order key.
            finish(entry);
        } else {
            taken.add(entry, message);
        }
        return true;
    }

    private void takeNew(TakenMessages taken) {
        int scannedBefore = scanned;
        int first = (int) (keys.nextRevision() % topic.queues());
        for (int i = 0; i < topic.queues() && mayScan(taken); i++) {
            takeNew((first + i) % topic.queues(), taken);
        }
        if (scanned > scannedBefore) {
            saveOffsets();
        }
    }

    private void takeNew(int queue, TakenMessages taken) {
        long end = reader.end(topic.name(), queue).nextOffset();
        boolean hasDeadLetters = next.get(queue) < end && replays.mayHaveDeadLetters();
        boolean hasReadAll = next.get(queue) >= end
                || reader.visit(
                        topic.name(),
                        queue,
                        next.get(queue),
                        message -> takeNew(message, hasDeadLetters, taken) && mayScan(taken));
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
    private boolean takeNew(StoredMessage message, boolean hasDeadLetters, TakenMessages taken) {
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
        if (isWanted && hasDeadLetters && !replaceDeadLetter(message.position())) {
            return true;
        }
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

    /// If a message that the group reads again has a dead letter, removes that letter. A later replay
    /// would otherwise process the message once more.
    ///
    /// @return false if its dead letter is being replayed, so that the group has the message already
    private boolean replaceDeadLetter(Position original) {
        if (replays.deadLetterOf(original) instanceof Long offset) {
            if (replays.isUnderWay(offset)) {
                return false;
            }
            new FailureWriter(keys, group.name()).removeDeadLetter(offset, null);
        }
        return true;
    }

    /// Schedules a dead letter for delivery, unless the group will read its original anyway. The
    /// caller must call [#serve] afterwards.
    ///
    /// @return whether it was scheduled
    boolean replay(StoredMessage deadLetter) {
        long offset = deadLetter.position().offset();
        if (replays.isTracked() && !hasDeadLetter(offset)) {
            // The topic of dead letters is being deleted.
            return false;
        }
        if (replays.originalOf(offset) instanceof Position original
                && isAhead(original)
                && filter.test(deadLetter.message())) {
            return false;
        }
        replays.started(offset);
        retry(new Entry(new Position(Position.DEAD_LETTERS, offset), 0, ""), 0);
        return true;
    }

    boolean hasDeadLetter(long offset) {
        return reader.hasMessage(
                FailedMessage.Key.ofDeadLetter(group.name(), offset).message());
    }

    /// Returns whether the group has yet to reach a position in the topic.
    boolean isAhead(Position position) {
        return position.queue() < next.size() && position.offset() >= next.get(position.queue());
    }

    private boolean isBlocked(String orderKey) {
        return ORDER_KEYS.contains(keys, new OrderKey(generation, orderKey));
    }

    /// Records that the group is done with a message, and releases the next message with the same
    /// order key.
    void finish(Entry entry) {
        if (entry.position().queue() == Position.DEAD_LETTERS) {
            replays.ended(entry.position().offset());
        }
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
                new Retry(entry.attempt(), entry.orderKey(), null));
    }

    /// Schedules a message for immediate redelivery, like [#retry].
    ///
    /// @param isolation why the message must be delivered alone; null if it need not be
    void retryNow(Entry entry, @Nullable Isolation isolation) {
        RETRIES.put(
                keys,
                new RetryKey(generation, isolation == null ? 0 : RetryKey.ISOLATED, entry.position()),
                new Retry(entry.attempt(), entry.orderKey(), isolation));
    }
}
