package io.althing.client.lease;

import io.althing.client.error.AlthingException;
import io.althing.client.log.UserCode;
import io.althing.client.rpc.Answer;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// A lease, as seen by its holder.
///
/// The server counts the TTL from when it received a renewal. The holder counts from when it
/// **sent** the last successful renewal, and subtracts 2 % for clocks that differ in speed. So
/// while [#isSafe()] returns true, the lease has not expired at the server, however long responses
/// took. The reverse does not hold: a lease that is not safe any more may still exist at the server
/// for a while.
///
/// The result is valid at the moment of the call only: a process that is paused right after it does
/// not notice the end. An action that must not happen after the end needs a check at the cluster or
/// at the resource.
public final class Lease implements AutoCloseable {
    private static final long DRIFT_PARTS = 50;
    private static final Duration CLOSE_WAIT = Duration.ofSeconds(2);

    /// Reasons for the loss of a lease.
    public enum Loss {
        /// No renewal succeeded in time. The server may or may not have ended the lease.
        DEADLINE,
        /// The server has ended it.
        ENDED
    }

    /// Called once when the lease is lost. It may block.
    @FunctionalInterface
    public interface LossListener {
        void lost(Loss why);

        /// Receives the revision at which an operator last released one of the session's locks by
        /// force. It is called only for the lease of a session, for each renewal that reports such
        /// a release. It must not block.
        default void taken(long revision) {}
    }

    private final Leases leases;
    private final long id;
    private final long ttlSeconds;
    private final AtomicBoolean isOver = new AtomicBoolean();
    private volatile long deadlineNanos;
    private volatile @Nullable LossListener listener;

    Lease(Leases leases, long id, long ttlSeconds, long askedNanos) {
        this.leases = leases;
        this.id = id;
        this.ttlSeconds = ttlSeconds;
        this.deadlineNanos = deadline(askedNanos, ttlSeconds);
    }

    private static long deadline(long sentNanos, long seconds) {
        long nanos = TimeUnit.SECONDS.toNanos(seconds);
        return sentNanos + nanos - nanos / DRIFT_PARTS;
    }

    /// Returns the lease's id. Pass it to [io.althing.client.kv.Put#withLease] to attach a key.
    public long id() {
        return id;
    }

    /// Returns the time to live after a renewal.
    public Duration ttl() {
        return Duration.ofSeconds(ttlSeconds);
    }

    /// Returns how long the lease stays safe without a renewal; zero if it is not safe.
    public Duration remaining() {
        long nanos = isOver.get() ? 0 : deadlineNanos - System.nanoTime();
        return Duration.ofNanos(Math.max(nanos, 0));
    }

    /// Returns true if the lease cannot have expired yet, and is not known to have ended. If another
    /// client revokes the lease, this method notices it only after the next renewal.
    public boolean isSafe() {
        return !isOver.get() && deadlineNanos - System.nanoTime() > 0;
    }

    /// Renews the lease three times per TTL until it is closed or lost.
    public Lease keepAlive() {
        return keepAlive(loss -> {});
    }

    /// Renews the lease three times per TTL until it is closed or lost. The listener is called when
    /// it is lost. A lost lease is never safe again and is not renewed any more.
    ///
    /// @throws IllegalStateException if it is kept alive already
    public Lease keepAlive(LossListener onLoss) {
        if (listener != null) {
            throw new IllegalStateException("lease " + Long.toHexString(id) + " is already being kept alive");
        }
        listener = onLoss;
        leases.renewals().add(this);
        return this;
    }

    /// Ends the lease and deletes its keys.
    public Answer<Long> revoke() {
        end();
        return leases.revoke(id);
    }

    /// Revokes the lease like [#revoke()], and waits up to 2 seconds for the response. If the
    /// request fails, the lease expires after its TTL.
    @Override
    public void close() {
        if (isOver.get()) {
            return;
        }
        try {
            revoke().await(CLOSE_WAIT);
        } catch (AlthingException | TimeoutException e) {
            // The revocation failed, so the lease expires at the server after its TTL.
        }
    }

    /// Stops renewing the lease without revoking it, so that it expires later. [#isSafe()] returns
    /// false from now on.
    public void abandon() {
        end();
    }

    boolean isOver() {
        return isOver.get();
    }

    long deadlineNanos() {
        return deadlineNanos;
    }

    long ttlNanos() {
        return TimeUnit.SECONDS.toNanos(ttlSeconds);
    }

    void renewed(long sentNanos, long seconds) {
        deadlineNanos = deadline(sentNanos, seconds);
    }

    void taken(long revision) {
        LossListener current = listener;
        if (current != null) {
            current.taken(revision);
        }
    }

    private void end() {
        if (isOver.compareAndSet(false, true)) {
            leases.renewals().remove(this);
        }
    }

    void lost(Loss why) {
        if (isOver.compareAndSet(false, true)) {
            leases.renewals().remove(this);
            LossListener current = listener;
            if (current != null) {
                leases.rpc()
                        .callbacks()
                        .execute(() -> UserCode.run("a listener of a lost lease", () -> current.lost(why)));
            }
        }
    }
}
