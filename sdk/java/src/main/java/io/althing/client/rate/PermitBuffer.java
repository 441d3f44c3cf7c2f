package io.althing.client.rate;

import java.util.ArrayDeque;

/// Permits that were granted in advance and are not used yet, and how many to request next. It has
/// no clock and is not thread-safe.
///
/// Unused permits are dropped soon after their grant. Otherwise clients that were idle could use
/// all of their permits at one moment. Dropped permits are lost to other clients, so the size of a
/// request follows the use: it doubles if the last grant was used up, and more was needed, in less
/// than half of its time; after permits were dropped it falls to the number that was used.
final class PermitBuffer {
    private final long keepNanos;
    private final long stepMax;
    private final ArrayDeque<Piece> pieces = new ArrayDeque<>();
    private long step = 1;
    private boolean isLastGone;
    private long lastEndNanos;
    private long count;

    /// The rest of one grant.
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

    /// The number of permits to request next.
    long step(long nowNanos) {
        if (isLastGone) {
            isLastGone = false;
            boolean isFast = lastEndNanos - nowNanos > keepNanos / 2;
            step = isFast ? Math.min(step * 2, stepMax) : step;
        }
        return step;
    }

    /// The number of available permits.
    long count() {
        return count;
    }

    /// When the oldest available permits were requested; undefined if there are none.
    long oldestNanos() {
        return pieces.isEmpty() ? 0 : pieces.getFirst().endNanos - keepNanos;
    }

    /// @param sentNanos when they were requested: they were granted no earlier
    void add(long permits, long sentNanos) {
        if (permits > 0) {
            pieces.addLast(new Piece(permits, sentNanos + keepNanos, true));
            count += permits;
        }
    }

    /// Takes back permits of a caller that did not wait for the rest.
    ///
    /// @param sinceNanos when they were requested; before all others in the buffer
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
