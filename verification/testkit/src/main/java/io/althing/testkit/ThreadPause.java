package io.althing.testkit;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.node.environment.Cancellable;
import io.althing.node.environment.SerialScheduler;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// Blocks the tasks on a member's threads, so that the member appears paused to its peers and
/// clients.
final class ThreadPause {
    /// Guards the field below.
    private final ReentrantLock lock = new ReentrantLock();

    private final Condition goesOn = lock.newCondition();

    @GuardedBy("lock")
    private boolean isOn;

    void begin() {
        set(true);
    }

    void end() {
        set(false);
    }

    private void set(boolean on) {
        lock.lock();
        try {
            isOn = on;
            goesOn.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private void pass() {
        lock.lock();
        try {
            while (isOn) {
                goesOn.awaitUninterruptibly();
            }
        } finally {
            lock.unlock();
        }
    }

    private Runnable held(Runnable task) {
        return () -> {
            pass();
            task.run();
        };
    }

    Executor around(Executor real) {
        return task -> real.execute(held(task));
    }

    SerialScheduler around(SerialScheduler real) {
        return new SerialScheduler() {
            @Override
            public void execute(Runnable task) {
                real.execute(held(task));
            }

            @Override
            public Cancellable schedule(long delayNanos, Runnable task) {
                return real.schedule(delayNanos, held(task));
            }

            @Override
            public void close() {
                real.close();
            }
        };
    }
}
