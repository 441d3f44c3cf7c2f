package io.althing.feature.messaging.state.model;

/// Where a message is in its topic.
///
/// @param queue from 0, or [#DEAD_LETTERS]
/// @param offset from 0, without gaps in a queue
public record Position(int queue, long offset) implements Comparable<Position> {
    /// In the topic of dead letters of the group that gets the message again.
    public static final int DEAD_LETTERS = 0xFFFF;

    @Override
    public int compareTo(Position other) {
        return queue != other.queue ? Integer.compare(queue, other.queue) : Long.compare(offset, other.offset);
    }
}
