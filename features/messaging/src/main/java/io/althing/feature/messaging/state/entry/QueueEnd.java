package io.althing.feature.messaging.state.entry;

/// The end of a queue.
///
/// @param nextOffset of the next message
/// @param sizeBytes of all messages that are kept
/// @param timerMillis when the oldest message is looked at to delete it; 0 if the queue was empty then
/// @param firstOffset of the oldest message; dead letters can have a later one
public record QueueEnd(long nextOffset, long sizeBytes, long timerMillis, long firstOffset) {
    public static final QueueEnd EMPTY = new QueueEnd(0, 0, 0, 0);

    /// Returns this end after the oldest messages were deleted.
    ///
    /// @param lastOffset of the last one of them
    public QueueEnd without(long lastOffset, long bytes) {
        return new QueueEnd(nextOffset, sizeBytes - bytes, timerMillis, lastOffset + 1);
    }
}
