package io.althing.client.rate;

import java.util.ArrayDeque;

/// Holds permits that were fetched in advance, and decides how many to fetch next. The caller
/// passes in the time. Not thread-safe.
///
/// Unused permits expire soon after their grant, because otherwise idle clients could all spend
/// their permits at the same moment. Expired permits are wasted, so the batch size follows the
/// demand. It doubles if the last batch was used up in less than half its lifetime and more is
/// needed. After permits have expired, it shrinks to the number that was used.
final class PermitBuffer {
    private final long keepNanos;
    private final long stepMax;
    private final ArrayDeque<Piece> pieces = new ArrayDeque<>();
    private long step = 1;
    private boolean isLastGone;
    private long lastEndNanos;
    private long count;

    /// The unused permits of one grant.
    private static final class Piece {
        private final long endNanos;
        private final boolean isOfStep;
        private long spent;
        private long left;

        Piece(long left, long endNanos, boolean isOfStep) {
            this.left = left;
            this.endNanos = endNanos;
            this.isOfStep = isOfStep;
        }
    }

    PermitBuffer(long keepNanos, long stepMax) {
        this.keepNanos = keepNanos;
        this.stepMax = Math.max(stepMax, 1);
    }

    /// Returns the number of permits to request next.
    long step(long nowNanos) {
        if (isLastGone) {
            isLastGone = false;
            boolean isFast = lastEndNanos - nowNanos > keepNanos / 2;
            step = isFast ? Math.min(step * 2, stepMax) : step;
        }
        return step;
    }

    /// Returns the number of available permits.
    long count() {
        return count;
    }

    /// Returns when the oldest available permits were requested. The result is meaningless if there
    /// are none.
    long oldestNanos() {
        return pieces.isEmpty() ? 0 : pieces.getFirst().endNanos - keepNanos;
    }

    /// Adds newly granted permits.
    ///
    /// @param sentNanos when they were requested, which is the earliest possible time of their
    ///     grant
    void add(long permits, long sentNanos) {
        if (permits > 0) {
            pieces.addLast(new Piece(permits, sentNanos + keepNanos, true));
            count += permits;
        }
    }

    /// Returns permits to the buffer after their caller has stopped waiting for the remainder.
    ///
    /// @param sinceNanos when they were requested; they must be older than all others in the buffer
    void addBack(long permits, long sinceNanos) {
        if (permits > 0) {
            pieces.addFirst(new Piece(permits, sinceNanos + keepNanos, false));
            count += permits;
        }
    }

    /// Uses up to `wanted` permits, the oldest first.
    ///
    /// @return the number of permits used
    long spend(long wanted) {
        long spent = 0;
        while (spent < wanted && !pieces.isEmpty()) {
            Piece piece = pieces.getFirst();
            long some = Math.min(wanted - spent, piece.left);
            spent += some;
            piece.left -= some;
            piece.spent += some;
            if (piece.left == 0) {
                pieces.removeFirst();
                if (piece.isOfStep) {
                    isLastGone = piece.spent >= step;
                    lastEndNanos = piece.endNanos;
                }
            }
        }
        count -= spent;
        return spent;
    }

    /// Drops permits that are too old.
    void expire(long nowNanos) {
        while (!pieces.isEmpty() && nowNanos - pieces.getFirst().endNanos >= 0) {
            Piece piece = pieces.removeFirst();
            count -= piece.left;
            if (piece.isOfStep) {
                step = Math.min(step, Math.max(piece.spent, 1));
            }
        }
    }
}
