package io.althing.feature.messaging.state.entry;

import io.althing.feature.messaging.state.model.Position;
import io.althing.platform.encoding.Since;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The filter and the progress of one group in one topic.
///
/// @param next the offset of the next new message, by queue
/// @param usedMillis when a consumer was last seen with this filter, in steady time and
///     accurate to a few seconds; 0 for never
/// @param settledBelow for each queue, an offset below which the group is known to have settled all
///     messages. It is empty until a full topic needs to know that
public record StoredSubscription(
        String filter,
        long generation,
        List<Long> next,
        long usedMillis,
        @Since(2) List<Long> settledBelow) {
    /// The value in `next` for a queue in which a consumer that reads by offset has not committed
    /// an offset yet. It counts as 0.
    public static final long NO_OFFSET = -1;

    public StoredSubscription {
        next = List.copyOf(next);
        settledBelow = List.copyOf(settledBelow);
    }

    public StoredSubscription(String filter, long generation, List<Long> next, long usedMillis) {
        this(filter, generation, next, usedMillis, List.of());
    }

    public StoredSubscription withFilter(String other, long otherUsedMillis) {
        return new StoredSubscription(other, generation, next, otherUsedMillis, settledBelow);
    }

    public StoredSubscription movedTo(long otherGeneration, List<Long> offsets) {
        boolean readsAgain =
                IntStream.range(0, settledBelow.size()).anyMatch(queue -> hasSettled(queue, offsets.get(queue)));
        return new StoredSubscription(
                filter, otherGeneration, offsets, usedMillis, readsAgain ? List.of() : settledBelow);
    }

    public StoredSubscription withSettledBelow(List<Long> offsets) {
        return new StoredSubscription(filter, generation, next, usedMillis, offsets);
    }

    /// Returns whether the group is known to have settled this message and all earlier ones.
    public boolean hasSettled(int queue, long offset) {
        return queue < settledBelow.size() && offset < settledBelow.get(queue);
    }

    /// Returns `next`, with each offset lowered to the first of these positions in its queue.
    public List<Long> rewoundTo(Stream<Position> positions) {
        var offsets = new ArrayList<>(next);
        positions
                .filter(each -> each.queue() != Position.DEAD_LETTERS)
                .forEach(each -> offsets.set(each.queue(), Math.min(offsets.get(each.queue()), each.offset())));
        return offsets;
    }

    /// Returns `next`, with each [#NO_OFFSET] replaced by 0.
    public List<Long> offsets() {
        return next.stream().map(offset -> Math.max(0, offset)).toList();
    }
}
