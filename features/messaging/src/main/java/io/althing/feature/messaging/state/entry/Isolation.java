package io.althing.feature.messaging.state.entry;

/// Says whether a message has its consumer to itself. The cluster cannot see which of several
/// messages has crashed or blocked a consumer, so it blames only a message that was alone. To find
/// that message, it *isolates* all messages that a consumer has left unsettled.
public enum Isolation {
    /// The consumer got the message with or after other messages that it had not settled.
    SHARED,
    /// The consumer happened to hold no other message when it got this one.
    ALONE,
    /// The processing time of the message has expired before. The message goes only to a consumer
    /// that holds nothing else, so that its handler begins at once. Other messages may follow it,
    /// because a handler that hangs must not stop its whole consumer.
    AFTER_EXPIRY,
    /// A consumer has crashed while it held the message. The message goes only to a consumer that
    /// holds nothing else, and that consumer gets nothing more until it has settled the message.
    AFTER_CRASH;

    /// Returns whether the message must be delivered alone.
    public boolean isRequired() {
        return this == AFTER_EXPIRY || this == AFTER_CRASH;
    }
}
