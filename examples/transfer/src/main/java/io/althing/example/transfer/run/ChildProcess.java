package io.althing.example.transfer.run;

import io.althing.testkit.process.ChildProgram;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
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

    /// @param log for what it writes to standard error
    /// @param arguments asked for at each start
    /// @param lines receives what it writes to standard output
    ChildProcess(Path log, Supplier<List<String>> arguments, Consumer<String> lines) {
        this.log = log;
        this.arguments = arguments;
        this.lines = lines;
    }

    /// Does nothing after [#close()].
    synchronized void start() throws IOException {
        if (isClosed) {
            return;
        }
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx128m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-Dslf4j.internal.verbosity=ERROR",
                // Without it, responses wait for the acknowledgement of their headers.
                "-Dsun.net.httpserver.nodelay=true",
                "-cp",
                System.getProperty("java.class.path"),
                "io.althing.example.transfer.Main"));
        command.addAll(arguments.get());
        Process started = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
        process = started;
        Thread.ofVirtual().start(() -> read(started));
    }

    private void read(Process started) {
        try (BufferedReader output = started.inputReader(StandardCharsets.UTF_8)) {
            output.lines().forEach(lines);
        } catch (IOException | RuntimeException _) {
            // It was killed.
        }
    }

    /// SIGKILL; returns when it has ended.
    synchronized void kill() {
        if (process != null) {
            process.destroyForcibly();
            ChildProgram.awaitExit(process);
        }
    }

    /// Kills it for good.
    synchronized void close() {
        isClosed = true;
        kill();
    }
}
