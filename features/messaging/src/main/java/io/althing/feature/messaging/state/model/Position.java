package io.althing.feature.messaging.state.model;

/// The position of a message in its topic.
///
/// @param queue the number of the queue, starting at 0, or [#DEAD_LETTERS]
/// @param offset the number of the message in its queue, starting at 0 and without gaps
public record Position(int queue, long offset) implements Comparable<Position> {
    /// The queue number of a replayed dead letter. The offset then refers to a dead-letter topic
    /// of the receiving group.
    public static final int DEAD_LETTERS = 0xFFFF;

    @Override
    public int compareTo(Position other) {
        return queue != other.queue ? Integer.compare(queue, other.queue) : Long.compare(offset, other.offset);
    }
}
