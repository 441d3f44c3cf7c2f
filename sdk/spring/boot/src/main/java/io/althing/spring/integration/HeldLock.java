package io.althing.spring.integration;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.client.coordination.Grant;
import io.althing.client.error.AlthingException;
import io.althing.client.error.NotHeldException;
import io.althing.client.error.SessionLostException;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A lock that one thread holds, with its hold count and an optional time to live. The time to live
/// is measured in this process, not in the cluster, so that it can be renewed at any time. If the
/// process exits or is paused for too long, the lock is lost with its session.
final class HeldLock {
    private final Grant grant;

    // This object's monitor guards the fields below against the timer of the time to live, which runs on another
    // thread.
    @GuardedBy("this")
    private int entries = 1;

    @GuardedBy("this")
    private Duration ttl;

    @GuardedBy("this")
    private long endNanos;

    @GuardedBy("this")
    private boolean isExpired;

    /// Records a new hold.
    ///
    /// @param ttl the time to live; zero for no limit
    HeldLock(Grant grant, Duration ttl) {
        this.grant = grant;
        this.ttl = ttl;
        limit(ttl);
    }

    Grant grant() {
        return grant;
    }

    /// Increments the hold count.
    ///
    /// @throws ConcurrentModificationException if the lock was lost
    synchronized void enter() {
        if (isExpired || !grant.isSafe()) {
            throw lost(null);
        }
        entries++;
    }

    /// Decrements the hold count, and returns whether it has reached zero.
    synchronized boolean leave() {
        entries--;
        return entries == 0;
    }

    /// Restarts the time to live.
    ///
    /// @param other the new time to live; null to keep the current one
    synchronized void renew(@Nullable Duration other) {
        if (isExpired || !grant.isSafe()) {
            throw lost(null);
        }
        ttl = other == null ? ttl : other;
        limit(ttl);
    }

    @GuardedBy("this")
    private void limit(Duration time) {
        if (time.isNegative()) {
            throw new IllegalArgumentException("the time to live must not be negative: " + time);
        }
        if (!time.isZero()) {
            endNanos = System.nanoTime() + time.toNanos();
            expireAfter(time.toNanos());
        }
    }

    private void expireAfter(long nanos) {
        Executor later = CompletableFuture.delayedExecutor(nanos, TimeUnit.NANOSECONDS);
        later.execute(this::expire);
    }

    /// Releases the lock if its time to live is over. Each renewal starts a new timer, so an
    /// earlier timer has no effect.
    private synchronized void expire() {
        boolean isDue = !ttl.isZero() && endNanos - System.nanoTime() <= 0;
        if (isDue && entries > 0 && !isExpired) {
            isExpired = true;
            grant.release();
        }
    }

    /// Releases the lock in the cluster.
    ///
    /// @throws ConcurrentModificationException if the lock was already lost
    void release() {
        if (isExpired()) {
            throw lost(null);
        }
        try {
            grant.release().awaitUninterruptibly();
        } catch (NotHeldException | SessionLostException e) {
            throw lost(e);
        }
    }

    private synchronized boolean isExpired() {
        return isExpired;
    }

    /// Returns the exception for a lost lock. Spring Integration's other registries use the same
    /// type.
    private ConcurrentModificationException lost(@Nullable AlthingException cause) {
        String text = "the lock " + grant.names().get(0) + " was lost before it was unlocked: its time to live"
                + " or its session has ended, and other clients may have held it";
        return new ConcurrentModificationException(text, cause);
    }
}
