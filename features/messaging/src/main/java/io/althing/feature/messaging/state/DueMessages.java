package io.althing.feature.messaging.state;

import static io.althing.feature.messaging.state.entry.MessagingTables.BATCHES;
import static io.althing.feature.messaging.state.entry.MessagingTables.BLOCKED;
import static io.althing.feature.messaging.state.entry.MessagingTables.DELIVERIES;
import static io.althing.feature.messaging.state.entry.MessagingTables.GROUPS;
import static io.althing.feature.messaging.state.entry.MessagingTables.ORDER_KEYS;
import static io.althing.feature.messaging.state.entry.MessagingTables.PREPARED;
import static io.althing.feature.messaging.state.entry.MessagingTables.QUEUES;
import static io.althing.feature.messaging.state.entry.MessagingTables.REPLAYS;
import static io.althing.feature.messaging.state.entry.MessagingTables.RETRIES;
import static io.althing.feature.messaging.state.entry.MessagingTables.SCHEDULED;
import static io.althing.feature.messaging.state.entry.MessagingTables.SUBSCRIPTIONS;
import static io.althing.feature.messaging.state.entry.MessagingTables.TIMERS;
import static io.althing.feature.messaging.state.entry.MessagingTables.TOPICS;
import static io.althing.feature.messaging.state.entry.MessagingTables.WAITERS;

import io.althing.feature.messaging.state.entry.DueTask;
import io.althing.feature.messaging.state.entry.MessagingTables.ConsumerKey;
import io.althing.feature.messaging.state.entry.MessagingTables.ScheduledKey;
import io.althing.feature.messaging.state.entry.MessagingTables.ScheduledMessage;
import io.althing.feature.messaging.state.entry.MessagingTables.TaskTimer;
import io.althing.feature.messaging.state.model.Message;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.platform.state.Table;
import io.althing.store.module.Workspace;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Executes [MessagingOperation.RunDue]: runs a bounded number of the timers that are due, and
/// publishes delayed messages that are due.
final class DueMessages {
    private static final int TASKS_MAX = 100;

    /// No further task starts once a request has examined this many messages or rows.
    private static final int LOOKED_MAX = 1_000;

    /// The maximum number of rows that one task deletes.
    private static final int DELETED_MAX = 500;

    private static final int MESSAGES_MAX = 500;
    private static final int BYTES_MAX = 1 << 20;

    private final Workspace keys;
    private final MessagingWriter writer;
    private final MessagingReader reader;

    DueMessages(Workspace keys, MessagingWriter writer) {
        this.keys = keys;
        this.writer = writer;
        this.reader = new MessagingReader(keys);
    }

    void run() {
        int looked = 0;
        for (TaskTimer timer : TIMERS.all().through(keys.timeMillis()).keys(keys, TASKS_MAX)) {
            if (looked >= LOOKED_MAX) {
                break;
            }
            TIMERS.delete(keys, timer);
            looked += run(timer.task());
            if (keys.budget().isSpent()) {
                break;
            }
        }
        sendScheduled();
    }

    /// Runs one task. Does nothing if the task's topic or group was deleted meanwhile.
    ///
    /// @return the number of messages or rows examined, as a measure of the work done
    private int run(DueTask task) {
        return switch (task) {
            case DueTask.EndDelivery(var key) ->
                writer.dispatcher(reader.topic(key.topic()), key.group()) instanceof Dispatcher dispatcher
                        ? new DeliveryWriter(keys, dispatcher).expire(key, accountOf(key))
                        : 1;
            case DueTask.ServeGroup(var topic, var group) -> writer.serve(reader.topic(topic), group);
            case DueTask.ServeTopic(var name) -> reader.topic(name) instanceof Topic topic ? writer.serve(topic) : 1;
            case DueTask.ServeLaterGroups(var name, var group) ->
                reader.topic(name) instanceof Topic topic ? writer.serveAfter(topic, group) : 1;
            case DueTask.DeleteOld(var name, int queue) ->
                reader.topic(name) instanceof Topic topic ? new QueueWriter(keys).deleteOld(topic, queue) : 1;
            case DueTask.PurgeTopic(var topic) -> {
                if (!new MessageIndex(keys).purge(topic)) {
                    task.runAt(0, keys);
                    yield LOOKED_MAX;
                }
                int deleted = purge(
                        task,
                        topic,
                        List.of(
                                WAITERS,
                                DELIVERIES,
                                RETRIES,
                                ORDER_KEYS,
                                BLOCKED,
                                REPLAYS,
                                SUBSCRIPTIONS,
                                BATCHES,
                                QUEUES));
                if (deleted < DELETED_MAX) {
                    TOPICS.delete(keys, topic);
                }
                yield deleted;
            }
            case DueTask.PurgeGeneration(var generation) ->
                purge(task, generation, List.of(RETRIES, ORDER_KEYS, BLOCKED, REPLAYS));
            case DueTask.ForgetProducer(var producer) -> new ProducerWindows(keys).forgetProducer(producer);
            case DueTask.ForgetReceipts forget -> new NumberedRequests(keys).forget(forget);
            case DueTask.ForgetPrepared(var transaction) -> {
                PREPARED.delete(keys, transaction);
                yield 1;
            }
        };
    }

    /// Returns the account that is charged for the retries and dead letters of a delivery: that of
    /// the user who created or saved the group or, if no user is charged for it, of the consumer.
    private long accountOf(ConsumerKey delivery) {
        long ofGroup = keys.accountOf(GROUPS.bytesOf(delivery.group()));
        return ofGroup != 0 ? ofGroup : keys.accountOf(DELIVERIES.bytesOf(delivery));
    }

    /// Deletes a bounded number of the rows whose keys start with `part`, and schedules the task
    /// again if rows may be left.
    ///
    /// @return the number of rows deleted
    private int purge(DueTask task, Object part, List<Table<?, ?>> tables) {
        int deleted = 0;
        for (Table<?, ?> table : tables) {
            if (table.existsAt(keys.featureLevel())) {
                deleted += table.where(part).delete(keys, DELETED_MAX - deleted);
            }
            if (deleted == DELETED_MAX) {
                task.runAt(0, keys);
                break;
            }
        }
        return deleted;
    }

    /// Moves the delayed messages that are due into their topics, in the order of their due times.
    private void sendScheduled() {
        Topic topic = null;
        long knownRevision = Long.MAX_VALUE;
        var messages = new ArrayList<Message>();
        long account = 0;
        Integer queue = null;
        int bytes = 0;
        boolean isFirst = true;
        var due = SCHEDULED.all().from(0L).through(keys.dateMillis()).scan(keys);
        if (keys.time().isSteady()) {
            due = Stream.concat(
                    SCHEDULED
                            .all()
                            .through(ScheduledKey.DELAYS + keys.timeMillis())
                            .scan(keys),
                    due);
        }
        for (var row : due.limit(MESSAGES_MAX).toList()) {
            if (bytes > BYTES_MAX || !isFirst && keys.budget().isSpent()) {
                break;
            }
            isFirst = false;
            ScheduledMessage next = row.value();
            long sender = keys.accountOf(SCHEDULED.bytesOf(row.key()));
            if (sender != account || !Objects.equals(queue, next.queue())) {
                send(topic, queue, messages, account);
                account = sender;
                queue = next.queue();
            }
            SCHEDULED.delete(keys, row.key());
            // Reuse the topic of the previous message. Reading it for each message would take most of the time.
            if (topic == null || !topic.name().equals(next.topic()) || row.createRevision() < knownRevision) {
                Topic found = reader.topic(next.topic(), row.createRevision());
                if (found == null) {
                    continue;
                }
                if (topic != null && !topic.equals(found)) {
                    send(topic, queue, messages, account);
                }
                topic = found;
                knownRevision = row.createRevision();
            }
            if (next.notBeforeMillis() > keys.dateMillis()) {
                keys.runOnAccount(sender, () -> postpone(row.key().number(), next));
                continue;
            }
            messages.add(next.message());
            bytes += next.message().sizeBytes();
        }
        send(topic, queue, messages, account);
    }

    /// Lets a restored message wait for its date. Its number is from another cluster, and so may be
    /// in use here.
    private void postpone(long number, ScheduledMessage message) {
        var key = new ScheduledKey(message.notBeforeMillis(), number);
        while (SCHEDULED.contains(keys, key)) {
            key = new ScheduledKey(key.dueMillis(), key.number() + 1);
        }
        SCHEDULED.put(keys, key, message);
    }

    /// Appends messages to a topic, and clears the list. The messages still count towards the
    /// stored bytes of their sender's account.
    private void send(@Nullable Topic topic, @Nullable Integer queue, List<Message> messages, long account) {
        if (topic != null && !messages.isEmpty()) {
            keys.onAccount(account, () -> writer.send(topic, queue, messages));
            messages.clear();
        }
    }
}
