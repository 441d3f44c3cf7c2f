package io.althing.tasks.node;

import io.althing.tasks.wire.Note;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Starts workers: as processes, or as threads for unit tests.
public interface WorkerLauncher {
    /// A started worker.
    ///
    /// @param ended completes with a description once the worker can no longer answer
    record Launched(Runnable kill, CompletableFuture<String> ended) {}

    Launched launch(Note.Setup setup, List<String> jvmOptions) throws IOException;
}
