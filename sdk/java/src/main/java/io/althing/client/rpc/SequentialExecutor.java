package io.althing.client.rpc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.client.log.UserCode;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/// Runs tasks one after the other, in order, on an executor that would run them concurrently.
public final class SequentialExecutor implements Executor {
    private final Executor executor;

    // This object's monitor guards the two fields below. No code waits or runs tasks while it holds the monitor.
    @GuardedBy("this")
    private final Queue<Runnable> waiting = new ArrayDeque<>();

    @GuardedBy("this")
    private boolean isRunning;

    public SequentialExecutor(Executor executor) {
        this.executor = executor;
    }

    @Override
    public void execute(Runnable task) {
        synchronized (this) {
            waiting.add(task);
            if (isRunning) {
                return;
            }
            isRunning = true;
        }
        try {
            executor.execute(this::run);
        } catch (RejectedExecutionException e) {
            // The task stays in the queue, and the next one tries the executor again.
            synchronized (this) {
                isRunning = false;
            }
            throw e;
        }
    }

    private void run() {
        boolean isInterrupted = false;
        for (Runnable task = next(); task != null; task = next()) {
            UserCode.run("a listener", task);
            // An interrupt that a listener has left behind must not fail the next one.
            isInterrupted |= Thread.interrupted();
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized @Nullable Runnable next() {
        Runnable task = waiting.poll();
        isRunning = task != null;
        return task;
    }
}
