package io.althing.node.environment;

/// A handle for cancelling a scheduled task. Cancelling has no effect if the task has already run.
public interface Cancellable {
    void cancel();
}
