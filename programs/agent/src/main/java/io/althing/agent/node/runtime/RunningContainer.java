package io.althing.agent.node.runtime;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// One run of a container. Any thread.
public interface RunningContainer {
    /// @param output the beginning of what the command has printed
    record ExecResult(int exitCode, String output) {}

    /// Returns the `containerID`, such as `process://4711`.
    String id();

    /// Completes with the exit code of the main process, once no process of the container is left and
    /// its output is read. A signal gives 128 plus its number.
    CompletableFuture<Integer> exit();

    /// Runs a command with the environment and the files of the container, and waits for its end.
    ///
    /// @throws IOException if it cannot start, or was killed after the timeout
    ExecResult exec(List<String> command, Duration timeout) throws IOException, InterruptedException;

    /// Asks all processes to end.
    void terminate();

    void kill();
}
