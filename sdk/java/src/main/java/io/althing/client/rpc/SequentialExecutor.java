package io.althing.client.rpc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Runs tasks one after the other, in order, on an executor that would run them concurrently.
public final class SequentialExecutor implements Executor {
    private static final System.Logger LOG = System.getLogger(SequentialExecutor.class.getName());

    private final Executor executor;

    /// Guards the two fields below. No code waits or runs tasks while it holds this lock.
    private final ReentrantLock lock = new ReentrantLock();

    @GuardedBy("lock")
    private final Queue<Runnable> waiting = new ArrayDeque<>();

    @GuardedBy("lock")
    private boolean isRunning;

    public SequentialExecutor(Executor executor) {
        this.executor = executor;
    }

    @Override
    public void execute(Runnable task) {
        lock.lock();
        try {
            waiting.add(task);
            if (isRunning) {
                return;
            }
            isRunning = true;
        } finally {
            lock.unlock();
        }
        executor.execute(this::run);
    }

    private void run() {
        for (Runnable task = next(); task != null; task = next()) {
            try {
                task.run();
            } catch (RuntimeException e) {
                // A failing listener must not stop other listeners or later events.
                LOG.log(System.Logger.Level.ERROR, "a listener failed", e);
            }
        }
    }

    private @Nullable Runnable next() {
        lock.lock();
        try {
            Runnable task = waiting.poll();
            isRunning = task != null;
            return task;
        } finally {
            lock.unlock();
        }
    }
}
