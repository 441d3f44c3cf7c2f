package io.althing.client.id;

import java.util.concurrent.CompletableFuture;

/// Provides ranges of numbers. No number is given out twice.
@FunctionalInterface
public interface SegmentSource {
    /// Reserves `count` consecutive numbers. If the future fails, the numbers may be lost, but they
    /// are never handed out twice.
    CompletableFuture<Segment> take(long count);

    /// The range of numbers from `first`, inclusive, to `end`, exclusive.
    record Segment(long first, long end) {
        public Segment {
            if (first >= end) {
                throw new IllegalArgumentException("a segment from " + first + " to before " + end + " is empty");
            }
        }
    }
}
