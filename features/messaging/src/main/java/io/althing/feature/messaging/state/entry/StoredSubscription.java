package io.althing.feature.messaging.state.entry;

import java.util.List;

/// How far a group has read a topic.
///
/// @param next the offset of the next new message, by queue
/// @param usedMillis when a consumer was last seen with this filter, since 1970, to a few seconds; 0 for
///     never
public record StoredSubscription(String filter, long generation, List<Long> next, long usedMillis) {
    /// In `next`: a consumer that reads by offset has stored one for other queues only. It counts as 0.
    public static final long NO_OFFSET = -1;

    public StoredSubscription {
        next = List.copyOf(next);
    }

    public StoredSubscription withFilter(String other, long otherUsedMillis) {
        return new StoredSubscription(other, generation, next, otherUsedMillis);
    }

    public StoredSubscription movedTo(long otherGeneration, List<Long> offsets) {
        return new StoredSubscription(filter, otherGeneration, offsets, usedMillis);
    }

    /// Returns `next` without [#NO_OFFSET].
    public List<Long> offsets() {
        return next.stream().map(offset -> Math.max(0, offset)).toList();
    }
}
