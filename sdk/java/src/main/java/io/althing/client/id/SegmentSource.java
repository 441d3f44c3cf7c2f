package io.althing.client.id;

import java.util.concurrent.CompletableFuture;

/// Provides ranges of numbers. No number is given out twice.
@FunctionalInterface
public interface SegmentSource {
    /// Takes `count` numbers. The future may fail; then the numbers may be lost, but are never
    /// given out again.
    CompletableFuture<Segment> take(long count);

    /// Numbers from `first` to before `end`.
    record Segment(long first, long end) {
        public Segment {
            if (first >= end) {
                throw new IllegalArgumentException("a segment from " + first + " to before " + end + " is empty");
            }
        }
    }
}
