package io.althing.feature.messaging.state.entry;

/// What [MessagingOperation.RunDue] does at a time.
///
/// @param name of the topic, the producer or the transaction
/// @param second of the group, or [MessagingKeys#generation]; empty if the task has none
/// @param number of the delivery or the queue; 0 if the task has none
public record DueTask(Kind kind, String name, String second, long number) {
    /// Ordinals are on disk.
    public enum Kind {
        /// The messages of a delivery were not acknowledged in time.
        END_DELIVERY,
        /// A group has messages for consumers that wait, or all groups of a topic have.
        SERVE,
        /// A queue has messages that are too old.
        DELETE_OLD,
        /// A topic was deleted, or a group has forgotten what it had of it.
        DELETE_ALL,
        /// A producer was not seen for long.
        FORGET_PRODUCER,
        /// A prepared message is too old, or its outcome.
        FORGET_PREPARED
    }
}
