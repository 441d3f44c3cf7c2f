package io.althing.spring.integration;

import io.althing.client.coordination.Grant;
import io.althing.client.error.AlthingException;
import io.althing.client.error.NotHeldException;
import io.althing.client.error.SessionLostException;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// A lock held by one thread, with the number of entries and an optional time to live. The time to
/// live is measured in this process, not at the cluster, so that it can be renewed at any time. If
/// the process ends or is paused, the lock is lost with its session.
final class HeldLock {
    private final Grant grant;

    /// Guards the fields below against the timer of the time to live, which runs on another thread.
    private final ReentrantLock lock = new ReentrantLock();

    private int entries = 1;
    private Duration ttl;
    private long endNanos;
    private boolean isExpired;

    /// @param ttl zero for none
    HeldLock(Grant grant, Duration ttl) {
        this.grant = grant;
        this.ttl = ttl;
        limit(ttl);
    }

    Grant grant() {
        return grant;
    }

    /// @throws ConcurrentModificationException if the lock was lost
    void enter() {
        lock.lock();
        try {
            if (isExpired || !grant.isSafe()) {
                throw lost(null);
            }
            entries++;
        } finally {
            lock.unlock();
        }
    }

    /// Removes one entry, and returns whether it was the last.
    boolean leave() {
        lock.lock();
        try {
            entries--;
            return entries == 0;
        } finally {
            lock.unlock();
        }
    }

    /// @param other a new time to live; null to restart the current one
    void renew(@Nullable Duration other) {
        lock.lock();
        try {
            if (isExpired || !grant.isSafe()) {
                throw lost(null);
            }
            ttl = other == null ? ttl : other;
            limit(ttl);
        } finally {
            lock.unlock();
        }
    }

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

    /// Has no effect if the time was renewed: each renewal has its own timer.
    private void expire() {
        lock.lock();
        try {
            boolean isDue = !ttl.isZero() && endNanos - System.nanoTime() <= 0;
            if (isDue && entries > 0 && !isExpired) {
                isExpired = true;
                grant.release();
            }
        } finally {
            lock.unlock();
        }
    }

    /// @throws ConcurrentModificationException if the lock was lost before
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

    private boolean isExpired() {
        lock.lock();
        try {
            return isExpired;
        } finally {
            lock.unlock();
        }
    }

    /// Spring Integration's other registries report a loss with the same exception.
    private ConcurrentModificationException lost(@Nullable AlthingException cause) {
        String text = "the lock " + grant.names().get(0) + " was lost before it was unlocked: its time to live"
                + " or its session has ended, and other clients may have held it";
        return new ConcurrentModificationException(text, cause);
    }
}
