package io.althing.spring.leader;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/// Tracks the running calls of [Leader] methods, so that they can be awaited or interrupted when
/// the leadership ends.
final class LeaderCalls {
    /// Guards all fields below, so that a thread is never interrupted after its method has
    /// returned.
    private final ReentrantLock lock = new ReentrantLock();

    private final Condition ended = lock.newCondition();

    @GuardedBy("lock")
    private final Set<LeaderCall> running = new HashSet<>();

    /// One running method and its thread.
    final class LeaderCall {
        private final Thread thread = Thread.currentThread();
        private final boolean isInterruptible;
        private boolean isInterrupted;

        private LeaderCall(boolean isInterruptible) {
            this.isInterruptible = isInterruptible;
        }

        void close() {
            lock.lock();
            try {
                running.remove(this);
                ended.signalAll();
                if (isInterrupted) {
                    // Clear the interrupt flag. The interrupt was meant for this method, not for the thread's next
                    // task.
                    Thread.interrupted();
                }
            } finally {
                lock.unlock();
            }
        }
    }

    /// Registers a call if `isLeading` returns true. The check is made under the lock, so once it
    /// returns false, [#drain] sees every call that has started.
    Optional<LeaderCall> begin(BooleanSupplier isLeading, boolean isInterruptible) {
        lock.lock();
        try {
            if (!isLeading.getAsBoolean()) {
                return Optional.empty();
            }
            LeaderCall leaderCall = new LeaderCall(isInterruptible);
            running.add(leaderCall);
            return Optional.of(leaderCall);
        } finally {
            lock.unlock();
        }
    }

    /// Interrupts the running calls whose annotation sets `interruptOnLoss`.
    void interrupt() {
        lock.lock();
        try {
            for (LeaderCall each : running) {
                if (each.isInterruptible) {
                    each.isInterrupted = true;
                    each.thread.interrupt();
                }
            }
        } finally {
            lock.unlock();
        }
    }

    /// Waits up to `atMost` for all running calls to finish, and returns whether they have.
    boolean drain(Duration atMost) {
        long leftNanos = atMost.toNanos();
        lock.lock();
        try {
            while (!running.isEmpty() && leftNanos > 0) {
                leftNanos = ended.awaitNanos(leftNanos);
            }
            return running.isEmpty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            lock.unlock();
        }
    }
}
