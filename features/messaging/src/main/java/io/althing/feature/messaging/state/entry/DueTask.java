package io.althing.feature.messaging.state.entry;

import static io.althing.feature.messaging.state.entry.MessagingTables.TIMERS;

import io.althing.feature.messaging.state.entry.MessagingTables.ConsumerKey;
import io.althing.feature.messaging.state.entry.MessagingTables.Generation;
import io.althing.feature.messaging.state.entry.MessagingTables.TaskTimer;
import io.althing.platform.encoding.Since;
import io.althing.store.module.Workspace;

/// A task that the state machine runs when its timer is due.
public sealed interface DueTask {
    /// Ends a delivery whose messages were not acknowledged in time, or whose lease has ended.
    record EndDelivery(ConsumerKey delivery) implements DueTask {}

    /// Assigns messages to the waiting consumers of one group.
    record ServeGroup(String topic, String group) implements DueTask {}

    /// Assigns messages to the waiting consumers of all groups of a topic.
    record ServeTopic(String topic) implements DueTask {}

    /// Continues to serve a topic with the groups whose names sort after `group`.
    record ServeLaterGroups(String topic, String group) implements DueTask {}

    /// Deletes the messages of a queue that are past their retention.
    record DeleteOld(String topic, int queue) implements DueTask {}

    /// Deletes the remaining rows of a deleted topic.
    record PurgeTopic(String topic) implements DueTask {}

    /// Deletes the retries and blocked messages of a generation that a group has abandoned.
    record PurgeGeneration(Generation generation) implements DueTask {}

    /// Deletes the deduplication records of a producer, unless it was seen recently.
    record ForgetProducer(String producer) implements DueTask {}

    /// Deletes the receipts of a producer whose time is over, from a sequence number on.
    @Since(2)
    record ForgetReceipts(String producer, long fromSequence) implements DueTask {}

    /// Deletes a prepared message, or its outcome, that is too old.
    record ForgetPrepared(String transaction) implements DueTask {}

    /// Sets a timer for this task.
    ///
    /// @param dueMillis the due time in milliseconds since 1970; 0 for immediately
    default void runAt(long dueMillis, Workspace keys) {
        TIMERS.add(keys, new TaskTimer(dueMillis, this));
    }
}
