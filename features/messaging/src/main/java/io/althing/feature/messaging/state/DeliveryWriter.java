package io.althing.feature.messaging.state;

import static io.althing.feature.messaging.state.entry.MessagingTables.BLOCKED;
import static io.althing.feature.messaging.state.entry.MessagingTables.DELIVERIES;
import static io.althing.feature.messaging.state.entry.MessagingTables.FAILURES;
import static io.althing.feature.messaging.state.entry.MessagingTables.RETRIES;
import static io.althing.feature.messaging.state.entry.MessagingTables.TIMERS;
import static io.althing.feature.messaging.state.entry.MessagingTables.WAITERS;

import io.althing.feature.messaging.state.MessagingOperation.StopWaiting;
import io.althing.feature.messaging.state.entry.Delays;
import io.althing.feature.messaging.state.entry.DueTask;
import io.althing.feature.messaging.state.entry.FailedMessage;
import io.althing.feature.messaging.state.entry.Isolation;
import io.althing.feature.messaging.state.entry.MessagingTables.ConsumerKey;
import io.althing.feature.messaging.state.entry.MessagingTables.TaskTimer;
import io.althing.feature.messaging.state.entry.StoredDelivery;
import io.althing.feature.messaging.state.entry.StoredDelivery.Entry;
import io.althing.feature.messaging.state.model.FailureReport;
import io.althing.feature.messaging.state.model.Handle;
import io.althing.feature.messaging.state.model.MessagingRefusal;
import io.althing.feature.messaging.state.model.Position;
import io.althing.platform.state.Refusal;
import io.althing.platform.state.Row;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Limit;
import io.althing.store.module.Workspace;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Settles the deliveries of one group in one topic. Each message is acknowledged, scheduled for
/// redelivery, or turned into a dead letter.
final class DeliveryWriter {
    @Limit(of = "retries and blocked messages of a group that is moved back to an offset", per = Limit.Per.REQUEST)
    private static final int REWOUND_MAX = 50_000;

    /// How long a message waits for its next try if it cannot become a dead letter yet.
    private static final long PURGE_WAIT_MILLIS = 1_000;

    private final Workspace keys;
    private final Dispatcher dispatcher;
    private final FailureWriter failures;
    private final MessagingReader reader;

    DeliveryWriter(Workspace keys, Dispatcher dispatcher) {
        this.keys = keys;
        this.dispatcher = dispatcher;
        this.failures = new FailureWriter(keys, dispatcher.group.name());
        this.reader = new MessagingReader(keys);
    }

    /// Acknowledges messages. Returns for each handle whether its message was still part of that
    /// delivery.
    List<Boolean> acknowledge(List<Handle> handles) {
        boolean hasFailures = failures.hasFailures(dispatcher.topic.name());
        return remove(handles, (entry, _, _) -> acknowledge(entry, hasFailures));
    }

    /// Acknowledges messages, and refuses the request unless the consumer still has all of them.
    List<Boolean> acknowledgeAll(List<Handle> handles) {
        var repeated = handles.stream().filter(this::isRepeatedReplay).toList();
        List<Boolean> known = new ArrayList<>(acknowledge(handles));
        repeated.forEach(handle -> known.set(handles.indexOf(handle), false));
        if (known.contains(false)) {
            Position lost = handles.get(known.indexOf(false)).position();
            throw MessagingRefusal.HANDLE_EXPIRED.because("this consumer no longer holds the message "
                    + dispatcher.topic.name() + "/" + lost.queue() + "/" + lost.offset()
                    + ", so nothing was changed: its delivery has expired, or it was already settled."
                    + " If this happens often, raise the processing time");
        }
        return known;
    }

    /// Returns whether a handle is for a second copy of a dead letter that is gone. Such copies
    /// remain from replays that were repeated below feature level 3.
    private boolean isRepeatedReplay(Handle handle) {
        Position position = handle.position();
        return position.queue() == Position.DEAD_LETTERS
                && dispatcher.replays.isTracked()
                && !dispatcher.replays.isUnderWay(position.offset())
                && !dispatcher.hasDeadLetter(position.offset());
    }

    private void acknowledge(Entry entry, boolean hasFailures) {
        if (entry.position().queue() == Position.DEAD_LETTERS) {
            failures.removeDeadLetter(entry.position().offset(), null);
        } else if (hasFailures) {
            FAILURES.delete(
                    keys, FailedMessage.Key.of(dispatcher.topic.name(), dispatcher.group.name(), entry.position()));
        }
        dispatcher.finish(entry);
    }

    /// Records a failed attempt for each message, so that it is retried or becomes a dead letter.
    ///
    /// @param delayMillis the delay until the retry; negative to use the group's delay
    List<Boolean> reject(List<Handle> handles, long delayMillis, List<FailureReport> reports) {
        return remove(handles, (entry, _, index) -> {
            long delay = delayMillis < 0 ? dispatcher.group.delayMillis(entry.attempt()) : delayMillis;
            var report = FailureReport.at(reports, index);
            fail(entry, report, delay == 0 ? 0 : Delays.end(keys, delay, Delays.RETRY_MAX));
        });
    }

    /// Schedules messages for redelivery, without counting an attempt.
    ///
    /// @param delayMillis the delay until the redelivery; 0 or less for none. A delay ends the
    ///     isolation of a message, because consumers ask for it after the handler has returned
    List<Boolean> giveBack(List<Handle> handles, long delayMillis) {
        return remove(handles, (entry, delivery, _) -> {
            if (delayMillis > 0) {
                dispatcher.retry(entry.uncounted(), Delays.end(keys, delayMillis, Delays.RETRY_MAX));
            } else {
                giveBack(entry, delivery.earlierIsolation());
            }
        });
    }

    private void giveBack(Entry entry, @Nullable Isolation isolation) {
        dispatcher.retryNow(entry.uncounted(), isolation);
    }

    private void giveBack(ConsumerKey key) {
        var delivery = Objects.requireNonNull(DELIVERIES.get(keys, key));
        delete(key, delivery);
        delivery.entries().forEach(entry -> giveBack(entry, delivery.earlierIsolation()));
    }

    List<Boolean> giveUp(List<Handle> handles, List<FailureReport> reports) {
        return remove(handles, (entry, _, index) -> giveUp(entry, FailureReport.at(reports, index)));
    }

    private interface Settlement {
        /// @param index the index of the message's handle in the request
        void apply(Entry entry, StoredDelivery delivery, int index);
    }

    private List<Boolean> remove(List<Handle> handles, Settlement each) {
        var changed = new TreeMap<Long, OpenDelivery>();
        var known = new ArrayList<Boolean>();
        for (Handle handle : handles) {
            var delivery = changed.computeIfAbsent(handle.delivery(), this::open);
            var entry = delivery.remove(handle);
            known.add(entry != null);
            if (entry != null) {
                each.apply(entry, Objects.requireNonNull(delivery.stored()).value(), known.size() - 1);
            }
        }
        changed.values().forEach(this::save);
        dispatcher.serve();
        return known;
    }

    /// A working copy of a delivery, from which settled messages are removed.
    ///
    /// @param stored the row as it was read; null if the delivery does not exist
    /// @param rest the messages that are not settled yet
    private record OpenDelivery(@Nullable Row<ConsumerKey, StoredDelivery> stored, SequencedMap<Position, Entry> rest) {
        @Nullable
        Entry remove(Handle handle) {
            return rest.remove(handle.position());
        }
    }

    private OpenDelivery open(long id) {
        var stored = DELIVERIES.row(keys, dispatcher.consumer(id));
        var rest = new LinkedHashMap<Position, Entry>();
        if (stored != null) {
            stored.value().entries().forEach(entry -> rest.put(entry.position(), entry));
        }
        return new OpenDelivery(stored, rest);
    }

    private void save(OpenDelivery delivery) {
        var stored = delivery.stored();
        if (stored == null) {
            return;
        }
        if (delivery.rest().isEmpty()) {
            delete(stored.key(), stored.value());
        } else {
            var rest = List.copyOf(delivery.rest().values());
            DELIVERIES.put(keys, stored.key(), stored.value().withEntries(rest), stored.lease());
        }
    }

    private void delete(ConsumerKey key, StoredDelivery delivery) {
        DELIVERIES.delete(keys, key);
        TIMERS.delete(keys, new TaskTimer(delivery.expiresMillis(), new DueTask.EndDelivery(key)));
    }

    private void fail(Entry entry, FailureReport report, long dueMillis) {
        if (isLastAttempt(entry)) {
            giveUp(entry, report);
        } else {
            rejected(entry, report);
            dispatcher.retry(entry, dueMillis);
        }
    }

    private boolean isLastAttempt(Entry entry) {
        return entry.attempt() >= dispatcher.group.maxAttempts();
    }

    private void rejected(Entry entry, @Nullable FailureReport report) {
        if (report != null) {
            failures.failed(dispatcher.topic.name(), entry.position(), FailedMessage.State.REJECTED, report);
        }
    }

    private void giveUp(Entry entry, @Nullable FailureReport report) {
        var message = reader.message(dispatcher.topic.name(), dispatcher.group.name(), entry.position());
        // A replayed message is still in its dead-letter topic, so it is not added again.
        if (message != null && entry.position().queue() != Position.DEAD_LETTERS) {
            if (failures.wouldDropDeadLetter()) {
                dispatcher.retry(entry.uncounted(), keys.timeAfter(PURGE_WAIT_MILLIS));
                return;
            }
            failures.addDeadLetter(dispatcher.topic.name(), entry.position(), message.message(), report);
        } else {
            rejected(entry, report);
        }
        dispatcher.finish(entry);
    }

    /// Moves a message into a new delivery with a new expiry time, and returns its new handle.
    ///
    /// @param id the id of the new delivery
    Handle extend(Handle handle, long expiresAfterMillis, long id) {
        var delivery = open(handle.delivery());
        var stored = delivery.stored();
        var entry = delivery.remove(handle);
        if (stored == null || entry == null) {
            throw MessagingRefusal.HANDLE_EXPIRED.because(
                    "this consumer no longer holds the message: its delivery has expired, or it"
                            + " was already"
                            + " acknowledged");
        }
        save(delivery);
        long expiresMillis = Delays.end(keys, expiresAfterMillis, Delays.ANSWER_MAX);
        var isolation = stored.value().isolation();
        dispatcher.save(id, new StoredDelivery(expiresMillis, List.of(entry), isolation, null), stored.lease());
        return new Handle(id, handle.position(), expiresMillis);
    }

    /// Ends a delivery that has expired, or whose consumer has lost its lease. The delivery decides
    /// whether this counts as a failed attempt, and whether its messages are isolated.
    ///
    /// @param account is charged for the retries and dead letters. While it is overdrawn, a message
    ///     gets a further attempt instead of being copied into a dead letter
    /// @return the number of messages examined, as a measure of the work done
    int expire(ConsumerKey key, long account) {
        var delivery = DELIVERIES.get(keys, key);
        if (delivery == null) {
            return 1;
        }
        delete(key, delivery);
        endRequestOf(key);
        for (Entry entry : delivery.entries()) {
            boolean isLast = isLastAttempt(entry);
            boolean isFree = !delivery.costsAttempt() || isLast && keys.isAccountOverdrawn(account);
            keys.runOnAccount(account, () -> {
                if (isFree) {
                    giveBack(entry, delivery.nextIsolation());
                } else if (isLast) {
                    giveUp(entry, null);
                } else {
                    dispatcher.retryNow(entry, delivery.nextIsolation());
                }
            });
        }
        return delivery.entries().size() + dispatcher.serve();
    }

    /// Ends the request that has got this delivery, if it still waits for more. Its consumer may be
    /// gone, and the request would then take the same messages again until they have no attempt
    /// left.
    private void endRequestOf(ConsumerKey delivery) {
        long firstId = Math.max(0, delivery.id() - MessagingOperation.Take.MORE_DELIVERIES_MAX);
        WAITERS
                .where(delivery.topic(), delivery.group())
                .from(delivery.topic(), delivery.group(), firstId)
                .through(delivery.topic(), delivery.group(), delivery.id())
                .rows(keys, MessagingOperation.Take.MORE_DELIVERIES_MAX + 1)
                .stream()
                .filter(waiter ->
                        delivery.id() - waiter.key().id() < waiter.value().delivered())
                .forEach(waiter -> WAITERS.delete(keys, waiter.key()));
    }

    /// Cancels a waiting request. Messages that were assigned to it meanwhile never reached the
    /// consumer, so they are given back without counting an attempt.
    void stopWaiting(StopWaiting stop) {
        WAITERS.delete(keys, dispatcher.consumer(stop.id()));
        var unreceived = reader.deliveryIds(stop);
        unreceived.forEach(id -> giveBack(dispatcher.consumer(id)));
        if (!unreceived.isEmpty()) {
            dispatcher.serve();
        }
    }

    /// Cancels the waiting requests of the consumer with this lease, and gives back its messages.
    void disconnect(long lease) {
        Predicate<ConsumerKey> isOwn = key -> key.equals(dispatcher.consumer(key.id()));
        WAITERS.attachedTo(keys, lease).stream().filter(isOwn).forEach(key -> WAITERS.delete(keys, key));
        DELIVERIES.attachedTo(keys, lease).stream().filter(isOwn).forEach(this::giveBack);
        dispatcher.serve();
    }

    /// Forgets the unsettled messages of a queue from a position on, before the group is moved back
    /// to that position. The group would otherwise have them twice.
    void forgetFrom(Position start) {
        if (keys.featureLevel() < FeatureLevel.THIRD || dispatcher.isAhead(start)) {
            return;
        }
        var retries = RETRIES.where(dispatcher.generation);
        var blocked = BLOCKED.where(dispatcher.generation);
        if (retries.count(keys) + blocked.count(keys) > REWOUND_MAX) {
            throw Refusal.Kind.FAILED_PRECONDITION.because("the group " + dispatcher.group.name() + " has more than "
                    + REWOUND_MAX + " messages that wait for a retry: move it to a time instead of an offset");
        }
        Predicate<Position> isReadAgain = each -> isReadAgain(each, start);
        // The blocked messages go first, so that finishing the others does not release them.
        blocked.keys(keys, REWOUND_MAX).stream()
                .filter(key -> isReadAgain.test(key.position()))
                .forEach(key -> BLOCKED.delete(keys, key));
        for (var row : retries.rows(keys, REWOUND_MAX)) {
            if (isReadAgain.test(row.key().position())) {
                RETRIES.delete(keys, row.key());
                dispatcher.finish(new Entry(row.key().position(), 0, row.value().orderKey()));
            }
        }
        var deliveries = DELIVERIES.where(dispatcher.topic.name(), dispatcher.group.name());
        for (var key : deliveries.keys(keys, Integer.MAX_VALUE)) {
            var delivery = open(key.id());
            var forgotten =
                    delivery.rest().keySet().stream().filter(isReadAgain).toList();
            if (!forgotten.isEmpty()) {
                forgotten.forEach(each ->
                        dispatcher.finish(Objects.requireNonNull(delivery.rest().remove(each))));
                save(delivery);
            }
        }
    }

    private boolean isReadAgain(Position position, Position start) {
        if (position.queue() != Position.DEAD_LETTERS) {
            return position.queue() == start.queue() && position.offset() >= start.offset();
        }
        // If an operator has deleted a replayed dead letter, its original is no longer known, and can be any message.
        return !dispatcher.hasDeadLetter(position.offset())
                || dispatcher.replays.originalOf(position.offset()) instanceof Position original
                        && isReadAgain(original, start);
    }
}
