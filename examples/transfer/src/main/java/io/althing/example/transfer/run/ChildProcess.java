package io.althing.example.transfer.run;

import io.althing.testkit.process.ChildProgram;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A process of this program that can be killed and started again.
final class ChildProcess {
    private final Path log;
    private final Supplier<List<String>> arguments;
    private final Consumer<String> lines;
    private @Nullable Process process;
    private boolean isClosed;

    /// Creates the handle, but does not start the process.
    ///
    /// @param log the file to which the process's standard error is appended
    /// @param arguments supplies the arguments at each start
    /// @param lines receives each line that the process writes to standard output
    ChildProcess(Path log, Supplier<List<String>> arguments, Consumer<String> lines) {
        this.log = log;
        this.arguments = arguments;
        this.lines = lines;
    }

    /// Starts the process. Does nothing after [#close()].
    synchronized void start() throws IOException {
        if (isClosed) {
            return;
        }
        Process started = ChildProgram.smallJvm("io.althing.example.transfer.Main")
                .jvmOptions("-Xmx128m", "-Dslf4j.internal.verbosity=ERROR")
                // Without this option, the body of a response waits until TCP has acknowledged the headers.
                .jvmOptions("-Dsun.net.httpserver.nodelay=true")
                .arguments(arguments.get())
                .errorsTo(log)
                .startPiped();
        process = started;
        Thread.ofVirtual().start(() -> read(started));
    }

    private void read(Process started) {
        try (BufferedReader output = started.inputReader(StandardCharsets.UTF_8)) {
            output.lines().forEach(lines);
        } catch (IOException | RuntimeException _) {
            // The process was killed.
        }
    }

    /// Kills the process with SIGKILL, and waits until it has exited.
    synchronized void kill() {
        if (process != null) {
            process.destroyForcibly();
            ChildProgram.awaitExit(process);
        }
    }

    /// Kills the process, and prevents it from being started again.
    synchronized void close() {
        isClosed = true;
        kill();
    }
}
