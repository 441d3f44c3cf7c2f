package io.althing.client.messaging;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// Decides how many messages a consumer requests, and when their handlers start. Not thread-safe.
///
/// A requested message arrives only after some round trips. To keep the handlers busy, the consumer
/// therefore prefetches as many extra messages as they finish in a tenth of [#waitNanosMax]. The
/// prefetch count changes by one with each finished message, so it can double with each round trip.
///
/// @param <M> the type of the messages
final class ConsumerWindow<M> {
    private static final int PREFETCH_MAX = 4_000;
    private static final Duration WAIT_MAX = Duration.ofSeconds(1);

    /// The weight of the latest handler duration in the moving average of durations.
    private static final double WEIGHT = 1.0 / 16;

    private record Waiting<M>(M message, long arrivedNanos) {}

    private final int concurrency;
    private final long waitNanosMax;
    private final Queue<Waiting<M>> waiting = new ArrayDeque<>();
    private int running;
    private int prefetch;

    /// How many messages the cluster may still send.
    private long credit;

    private double meanNanos = Double.NaN;

    ConsumerWindow(int concurrency, Duration processingTime) {
        Duration tenth = processingTime.dividedBy(10);
        this.concurrency = concurrency;
        this.waitNanosMax = (tenth.compareTo(WAIT_MAX) < 0 ? tenth : WAIT_MAX).toNanos();
    }

    /// Returns how long a message may wait for a handler before it must be returned to the group.
    long waitNanosMax() {
        return waitNanosMax;
    }

    /// Returns how many messages may be running, waiting or asked for.
    long size() {
        return (long) concurrency + prefetch;
    }

    int running() {
        return running;
    }

    boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    /// Returns the new credit to send now, which is the number of additional messages that the
    /// cluster may deliver.
    int grant() {
        int more = (int) Math.min(Integer.MAX_VALUE, Math.max(0, size() - running - waiting.size() - credit));
        credit += more;
        return more;
    }

    void add(M message, long nowNanos) {
        // The credit can already be 0, if this message was in transit while the credit was reset.
        credit = Math.max(0, credit - 1);
        waiting.add(new Waiting<>(message, nowNanos));
    }

    /// Returns the message whose handler begins now; null if all handlers are busy or no message waits.
    @Nullable
    M start() {
        if (running == concurrency || waiting.isEmpty()) {
            return null;
        }
        running++;
        return waiting.remove().message();
    }

    /// Records that a handler has returned, and adjusts the prefetch count.
    ///
    /// @param earnsCredit whether the prefetch count may grow. Pass false for a redelivered
    ///     message, which may have crashed the last consumer. Also pass false if the group allows
    ///     only one attempt: below feature level 3, a crash costs all prefetched messages an attempt.
    void finished(long durationNanos, boolean earnsCredit) {
        running--;
        meanNanos = Double.isNaN(meanNanos) ? durationNanos : meanNanos + WEIGHT * (durationNanos - meanNanos);
        double wanted = Math.min(PREFETCH_MAX, waitNanosMax / 10.0 * concurrency / Math.max(1, meanNanos));
        if (prefetch > wanted) {
            prefetch--;
        } else if (prefetch + 1 <= wanted && earnsCredit) {
            prefetch++;
        }
    }

    /// Frees the slot of a message that was started but not processed. The mean duration is not
    /// updated.
    void skipped() {
        running--;
    }

    /// Returns the time that the oldest message may still wait; [Long#MAX_VALUE] if none waits.
    long nanosUntilOverdue(long nowNanos) {
        Waiting<M> oldest = waiting.peek();
        return oldest == null ? Long.MAX_VALUE : waitNanosMax - (nowNanos - oldest.arrivedNanos());
    }

    /// Drops the waiting messages and resets prefetch and credit to zero. The caller must withdraw
    /// the credit at the cluster.
    ///
    /// @return the dropped messages, which the caller must return to the group
    List<M> reset() {
        List<M> messages = waiting.stream().map(Waiting::message).toList();
        waiting.clear();
        prefetch = 0;
        credit = 0;
        return messages;
    }
}
