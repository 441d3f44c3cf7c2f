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

    /// Until the batch is sent to a leader.
    public final Histogram queued = Histogram.doubling(0.0001, 16);

    /// From then until it is on this member's own disk.
    public final Histogram journalled = Histogram.doubling(0.0001, 16);

    /// From sending until this member knows that it is committed.
    public final Histogram committed = Histogram.doubling(0.0001, 16);

    /// From then until it is applied and the clients are answered.
    public final Histogram applied = Histogram.doubling(0.0001, 16);

    /// The times of one batch, on the member's monotonic clock.
    ///
    /// @param arrivedNanos arrival of its first command that was not deferred
    /// @param addressedNanos when it was sent to the leader
    /// @param journalledNanos 0 if unknown, for example if a majority of other members was faster
    public record Timestamps(
            long arrivedNanos, long addressedNanos, long journalledNanos, long committedNanos, long answeredNanos) {
        /// From the arrival of its first command to the last response.
        public long tookNanos() {
            return answeredNanos - arrivedNanos;
        }
    }

    /// Receives the times of one command's batch, on the apply thread; must not block.
    public interface Listener {
        void completed(Timestamps batch);
    }

    /// Guarded by this object. Few batches are slow.
    @GuardedBy("this")
    private final ArrayDeque<Timestamps> slow = new ArrayDeque<>();

    /// Called on the thread that submits a command; returns null if no one observes this command.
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
