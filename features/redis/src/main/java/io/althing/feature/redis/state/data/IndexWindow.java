package io.althing.feature.redis.state.data;

/// A range of consecutive elements of a list, a sorted set or a string.
///
/// @param offset the index of the first element, starting at 0
public record IndexWindow(int offset, int count) {
    /// Resolves a Redis index range against the number of elements. Both indexes are inclusive, and
    /// negative indexes count from the end.
    public static IndexWindow of(long start, long stop, int size) {
        long first = Math.max(0, start < 0 ? start + size : start);
        long last = Math.min(size - 1, stop < 0 ? stop + size : stop);
        return first > last ? new IndexWindow(0, 0) : new IndexWindow((int) first, (int) (last - first + 1));
    }
}
