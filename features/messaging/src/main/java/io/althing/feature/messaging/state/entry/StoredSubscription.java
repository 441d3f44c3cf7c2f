package io.althing.feature.messaging.state.entry;

import java.util.List;

/// The filter and the progress of one group in one topic.
///
/// @param next the offset of the next new message, by queue
/// @param usedMillis when a consumer was last seen with this filter, in steady time and
///     accurate to a few seconds; 0 for never
public record StoredSubscription(String filter, long generation, List<Long> next, long usedMillis) {
    /// The value in `next` for a queue in which a consumer that reads by offset has not committed
    /// an offset yet. It counts as 0.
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

    /// Returns `next`, with each [#NO_OFFSET] replaced by 0.
    public List<Long> offsets() {
        return next.stream().map(offset -> Math.max(0, offset)).toList();
    }
}
