package io.althing.node.environment;

import java.util.concurrent.Executor;

/// Executes tasks one after another, in the order in which they were submitted.
public interface SerialScheduler extends Executor, AutoCloseable {
    /// Runs a task after at least `delayNanos`.
    Cancellable schedule(long delayNanos, Runnable task);

    /// Stops the scheduler after the current task. Waiting tasks, and tasks that are submitted
    /// later, never run.
    @Override
    void close();
}
