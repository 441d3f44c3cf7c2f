package io.althing.client.rpc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Runs tasks one after the other, in order, on an executor that would run them concurrently.
public final class SequentialExecutor implements Executor {
    private static final System.Logger LOG = System.getLogger(SequentialExecutor.class.getName());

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

    private synchronized @Nullable Runnable next() {
        Runnable task = waiting.poll();
        isRunning = task != null;
        return task;
    }
}
