package io.althing.feature.messaging.state.entry;

import static io.althing.feature.messaging.state.entry.MessagingTables.TIMERS;

import io.althing.feature.messaging.state.entry.MessagingTables.ConsumerKey;
import io.althing.feature.messaging.state.entry.MessagingTables.Generation;
import io.althing.feature.messaging.state.entry.MessagingTables.TaskTimer;
import io.althing.store.module.Workspace;

/// What the state machine does when a timer is due.
public sealed interface DueTask {
    /// The messages of a delivery were not acknowledged in time.
    record EndDelivery(ConsumerKey delivery) implements DueTask {}

    /// A group has messages for consumers that wait.
    record ServeGroup(String topic, String group) implements DueTask {}

    /// All groups of a topic have messages for consumers that wait.
    record ServeTopic(String topic) implements DueTask {}

    /// The groups of a topic that follow this one were not served yet.
    record ServeLaterGroups(String topic, String group) implements DueTask {}

    /// A queue has messages that are too old.
    record DeleteOld(String topic, int queue) implements DueTask {}

    /// A topic was deleted, and its rows are left.
    record PurgeTopic(String topic) implements DueTask {}

    /// A group has forgotten what it had of a topic.
    record PurgeGeneration(Generation generation) implements DueTask {}

    /// A producer was not seen for long.
    record ForgetProducer(String producer) implements DueTask {}

    /// A prepared message is too old, or its outcome is.
    record ForgetPrepared(String transaction) implements DueTask {}

    /// Sets a timer for this task.
    ///
    /// @param dueMillis since 1970; 0 for at once
    default void runAt(long dueMillis, Workspace keys) {
        TIMERS.add(keys, new TaskTimer(dueMillis, this));
    }
}
