package io.althing.feature.redis.state.command;

/// The elements between two indexes, which count from the end if they are negative.
///
/// @param offset of the first one, from 0
record IndexWindow(int offset, int count) {
    /// @param stop inclusive
    static IndexWindow of(long start, long stop, int size) {
        long first = Math.max(0, start < 0 ? start + size : start);
        long last = Math.min(size - 1, stop < 0 ? stop + size : stop);
        return first > last ? new IndexWindow(0, 0) : new IndexWindow((int) first, (int) (last - first + 1));
    }
}
