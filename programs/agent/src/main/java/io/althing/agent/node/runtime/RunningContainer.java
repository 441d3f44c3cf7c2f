package io.althing.agent.node.runtime;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// A handle for one run of a container. Implementations must be thread-safe.
public interface RunningContainer {
    /// The result of a command that was run with [#exec].
    ///
    /// @param output the beginning of what the command has printed
    record ExecResult(int exitCode, String output) {}

    /// Returns the `containerID`, such as `process://4711`.
    String id();

    /// Returns a future for the exit code of the main process. It completes when all processes of
    /// the container have ended and the output has been read. A process that a signal has killed
    /// has the code 128 plus the signal number.
    CompletableFuture<Integer> exit();

    /// Runs a command with the environment and the files of the container, and waits for its end.
    ///
    /// @throws IOException if it cannot start, or was killed after the timeout
    ExecResult exec(List<String> command, Duration timeout) throws IOException, InterruptedException;

    /// Starts a command with the environment and the files of the container. The caller uses its
    /// three streams. The command is killed when the container ends.
    Process open(List<String> command, boolean hasTerminal) throws IOException;

    /// Returns whether the kernel has killed a process of the ended container for lack of memory.
    default boolean wasOutOfMemory() {
        return false;
    }

    /// Returns the beginning of what the ended container has written to its `terminationMessagePath`.
    default String terminationMessage() {
        return "";
    }

    /// Returns the folder with the files that the container has changed in its image; empty if the
    /// container has no image.
    default Optional<Path> changedFiles() {
        return Optional.empty();
    }

    /// Asks the container to shut down, with SIGTERM or the stop signal of its image.
    void terminate();

    void kill();
}
