package io.althing.feature.messaging.state;

import static io.althing.feature.messaging.state.entry.MessagingTables.DELIVERIES;
import static io.althing.feature.messaging.state.entry.MessagingTables.FAILURES;
import static io.althing.feature.messaging.state.entry.MessagingTables.TIMERS;
import static io.althing.feature.messaging.state.entry.MessagingTables.WAITERS;

import io.althing.feature.messaging.state.MessagingOperation.StopWaiting;
import io.althing.feature.messaging.state.entry.Delays;
import io.althing.feature.messaging.state.entry.DueTask;
import io.althing.feature.messaging.state.entry.FailedMessage;
import io.althing.feature.messaging.state.entry.MessagingTables.ConsumerKey;
import io.althing.feature.messaging.state.entry.MessagingTables.TaskTimer;
import io.althing.feature.messaging.state.entry.StoredDelivery;
import io.althing.feature.messaging.state.entry.StoredDelivery.Entry;
import io.althing.feature.messaging.state.model.FailureReport;
import io.althing.feature.messaging.state.model.Handle;
import io.althing.feature.messaging.state.model.MessagingRefusal;
import io.althing.feature.messaging.state.model.Position;
import io.althing.platform.state.Row;
import io.althing.store.module.Workspace;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/// Settles the deliveries of one group in one topic. Each message is acknowledged, scheduled for
/// redelivery, or turned into a dead letter.
final class DeliveryWriter {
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
        return remove(handles, (entry, _) -> acknowledge(entry, hasFailures));
    }

    /// Acknowledges messages, and refuses the request unless the consumer still has all of them.
    List<Boolean> acknowledgeAll(List<Handle> handles) {
        List<Boolean> known = acknowledge(handles);
        if (known.contains(false)) {
            Position lost = handles.get(known.indexOf(false)).position();
            throw MessagingRefusal.HANDLE_EXPIRED.because("this consumer no longer holds the message "
                    + dispatcher.topic.name() + "/" + lost.queue() + "/" + lost.offset()
                    + ", so nothing was changed: its delivery has expired, or it was already settled."
                    + " If this happens often, raise the processing time");
        }
        return known;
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
        return remove(handles, (entry, index) -> {
            long delay = delayMillis < 0 ? dispatcher.group.delayMillis(entry.attempt()) : delayMillis;
            var report = FailureReport.at(reports, index);
            fail(entry, report, delay == 0 ? 0 : Delays.end(keys, delay, Delays.RETRY_MAX));
        });
    }

    List<Boolean> giveBack(List<Handle> handles) {
        return remove(handles, (entry, _) -> giveBack(entry));
    }

    private void giveBack(Entry entry) {
        dispatcher.retry(new Entry(entry.position(), entry.attempt() - 1, entry.orderKey()), 0);
    }

    List<Boolean> giveUp(List<Handle> handles, List<FailureReport> reports) {
        return remove(handles, (entry, index) -> giveUp(entry, FailureReport.at(reports, index)));
    }

    private List<Boolean> remove(List<Handle> handles, ObjIntConsumer<Entry> each) {
        var changed = new TreeMap<Long, OpenDelivery>();
        var known = new ArrayList<Boolean>();
        for (Handle handle : handles) {
            var entry = changed.computeIfAbsent(handle.delivery(), this::open).remove(handle);
            known.add(entry != null);
            if (entry != null) {
                each.accept(entry, known.size() - 1);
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
            DELIVERIES.put(
                    keys, stored.key(), new StoredDelivery(stored.value().expiresMillis(), rest), stored.lease());
        }
    }

    private void delete(ConsumerKey key, StoredDelivery delivery) {
        DELIVERIES.delete(keys, key);
        TIMERS.delete(keys, new TaskTimer(delivery.expiresMillis(), new DueTask.EndDelivery(key)));
    }

    /// @param report null if the consumer has not responded
    private void fail(Entry entry, @Nullable FailureReport report, long dueMillis) {
        if (entry.attempt() >= dispatcher.group.maxAttempts()) {
            giveUp(entry, report);
        } else {
            rejected(entry, report);
            dispatcher.retry(entry, dueMillis);
        }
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
        dispatcher.save(id, new StoredDelivery(expiresMillis, List.of(entry)), stored.lease());
        return new Handle(id, handle.position(), expiresMillis);
    }

    /// Ends a delivery that has expired, or whose consumer has lost its lease. This counts as a
    /// failed attempt for its messages.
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
            boolean isLast = entry.attempt() >= dispatcher.group.maxAttempts();
            Runnable end =
                    isLast && keys.isAccountOverdrawn(account) ? () -> giveBack(entry) : () -> fail(entry, null, 0);
            keys.runOnAccount(account, end);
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
        for (long id : unreceived) {
            var key = dispatcher.consumer(id);
            var delivery = Objects.requireNonNull(DELIVERIES.get(keys, key));
            delete(key, delivery);
            delivery.entries().forEach(this::giveBack);
        }
        if (!unreceived.isEmpty()) {
            dispatcher.serve();
        }
    }
}
