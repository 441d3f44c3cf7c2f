package io.althing.tasks.node;

import io.althing.tasks.wire.WireMessage;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Starts workers, either as processes or, for unit tests, as threads.
public interface WorkerLauncher {
    /// A handle to a started worker.
    ///
    /// @param ended completes when the worker can no longer answer, with a description of how it
    ///     ended
    record Launched(Runnable kill, CompletableFuture<String> ended) {}

    Launched launch(WireMessage.Setup setup, List<String> jvmOptions) throws IOException;
}
