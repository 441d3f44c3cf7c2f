package io.althing.client.rpc;

/// A task that runs later.
public interface ScheduledTask {
    /// Cancels the task. Has no effect if it has run.
    void cancel();
}
