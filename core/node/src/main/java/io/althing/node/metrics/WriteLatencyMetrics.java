package io.althing.node.metrics;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The latency of batches of writes, by phase, on the member that received them. Replication has
/// two parallel parts: writing to this member's own disk, and to a majority of all members.
public final class WriteLatencyMetrics {
    private static final long SLOW_NANOS = 20_000_000L;
    private static final int SLOW_KEPT = 512;

    /// The time from the arrival of a batch's first command until the batch is sent to the leader.
    public final Histogram queued = Histogram.doubling(0.0001, 16);

    /// The time from sending a batch to the leader until it is on this member's own disk.
    public final Histogram journalled = Histogram.doubling(0.0001, 16);

    /// The time from sending a batch to the leader until this member knows that it is committed.
    public final Histogram committed = Histogram.doubling(0.0001, 16);

    /// The time from the commit of a batch until it is applied and its clients are answered.
    public final Histogram applied = Histogram.doubling(0.0001, 16);

    /// The times at which one batch of writes reached each phase, on the member's monotonic clock.
    ///
    /// @param arrivedNanos when its first command arrived, not counting commands that may wait
    ///     ([io.althing.node.Member#writeDeferred])
    /// @param addressedNanos when it was sent to the leader
    /// @param journalledNanos when it became durable on this member; 0 if unknown, for example
    ///     because a majority of other members was faster
    public record Timestamps(
            long arrivedNanos, long addressedNanos, long journalledNanos, long committedNanos, long answeredNanos) {
        /// Returns the time from the arrival of the batch's first command to its last response.
        public long tookNanos() {
            return answeredNanos - arrivedNanos;
        }
    }

    /// A callback that receives the times of the batch that contained a command. It is called on
    /// the apply thread, and must not block.
    public interface Listener {
        void completed(Timestamps batch);
    }

    /// The most recent slow batches. Few batches are slow, so the lock is rarely taken.
    @GuardedBy("this")
    private final ArrayDeque<Timestamps> slow = new ArrayDeque<>();

    /// Supplies the listener for a command, or null if there is none. It is called on the thread
    /// that submits the command.
    private volatile Supplier<@Nullable Listener> listenerSource = () -> null;

    public void listenerSource(Supplier<@Nullable Listener> supplier) {
        listenerSource = supplier;
    }

    public @Nullable Listener newListener() {
        return listenerSource.get();
    }

    public void add(Timestamps batch) {
        queued.observe(batch.addressedNanos - batch.arrivedNanos);
        if (batch.journalledNanos != 0) {
            journalled.observe(batch.journalledNanos - batch.addressedNanos);
        }
        committed.observe(batch.committedNanos - batch.addressedNanos);
        applied.observe(batch.answeredNanos - batch.committedNanos);
        if (batch.tookNanos() >= SLOW_NANOS) {
            remember(batch);
        }
    }

    private synchronized void remember(Timestamps batch) {
        if (slow.size() == SLOW_KEPT) {
            slow.removeFirst();
        }
        slow.addLast(batch);
    }

    /// The last slow batches, to explain slow requests.
    public synchronized List<Timestamps> slowBatches() {
        return List.copyOf(slow);
    }
}
