package io.althing.client.coordination;

import io.althing.client.error.CallInterruptedException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

/// A base class for adapters from [DistributedLock] to [Lock]: it waits and handles interrupts as
/// the JDK's locks do. Subclasses store which thread holds the lock, and implement `unlock()`.
public abstract class ThreadOwnedLock implements Lock {
    private final DistributedLock lock;

    protected ThreadOwnedLock(DistributedLock lock) {
        this.lock = lock;
    }

    /// If the calling thread already holds the lock, increments its hold count and returns true.
    /// Otherwise returns false.
    protected abstract boolean reenter();

    /// Stores a new grant for the calling thread.
    protected abstract void hold(Grant grant);

    @Override
    public void lock() {
        boolean isInterrupted = false;
        try {
            while (!reenter()) {
                try {
                    lockInterruptibly();
                    break;
                } catch (InterruptedException e) {
                    // As the JDK's locks do, ignore the interrupt while waiting, and restore the interrupt flag
                    // afterwards.
                    isInterrupted = true;
                }
            }
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        throwIfInterrupted();
        if (!reenter()) {
            try {
                hold(lock.acquire().await());
            } catch (CallInterruptedException e) {
                throw interrupted(e);
            }
        }
    }

    @Override
    public boolean tryLock() {
        return reenter() || holdIfPresent(lock.tryAcquire().awaitUninterruptibly());
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        return tryLock(Duration.ofNanos(Math.max(unit.toNanos(time), 0)));
    }

    /// Acquires the lock, and waits at most for `atMost`.
    protected boolean tryLock(Duration atMost) throws InterruptedException {
        throwIfInterrupted();
        if (reenter()) {
            return true;
        }
        try {
            return holdIfPresent(lock.tryAcquire(atMost).await());
        } catch (CallInterruptedException e) {
            throw interrupted(e);
        }
    }

    private boolean holdIfPresent(Optional<Grant> grant) {
        grant.ifPresent(this::hold);
        return grant.isPresent();
    }

    private static void throwIfInterrupted() throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }

    private static InterruptedException interrupted(CallInterruptedException e) {
        // Clear the interrupt flag, because the exception now reports the interrupt.
        Thread.interrupted();
        InterruptedException interrupted = new InterruptedException(e.getMessage());
        interrupted.initCause(e);
        return interrupted;
    }

    @Override
    public Condition newCondition() {
        throw new UnsupportedOperationException("distributed locks have no conditions: watch a key instead");
    }
}
