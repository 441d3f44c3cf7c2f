package io.althing.testkit.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// A [ChildProgram] that runs in the background and writes its output to a file. Closing it kills
/// the process and its descendants. Thread-safe.
public final class RunningProgram implements AutoCloseable {
    private final List<String> command;
    private final Process process;
    private final Path output;
    private final @Nullable Path errors;
    private final Duration limit;

    RunningProgram(List<String> command, Process process, Path output, @Nullable Path errors, Duration limit) {
        this.command = command;
        this.process = process;
        this.output = output;
        this.errors = errors;
        this.limit = limit;
    }

    public Process process() {
        return process;
    }

    /// Returns what the program has printed so far.
    public String output() {
        return read(output);
    }

    /// Returns what the program has written to standard error so far. The result is empty if
    /// standard error is merged into the output.
    public String errors() {
        return errors == null ? "" : read(errors);
    }

    private static String read(Path file) {
        try {
            // Unlike Files.readString, this accepts a character that is only half written.
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Waits until the output contains a text.
    ///
    /// @throws IOException as [#await(String, BooleanSupplier)] does
    public RunningProgram awaitOutput(String text) throws IOException {
        return await("print '" + text + "'", () -> output().contains(text));
    }

    /// Waits for a condition, for example until a server accepts connections.
    ///
    /// @param what the words that complete the message "the program did not …"
    /// @throws IOException if the program exits first or exceeds its time limit. The program is
    ///     then killed, and the message contains its output
    public RunningProgram await(String what, BooleanSupplier condition) throws IOException {
        boolean[] isMet = {false};
        Polling.isTrueWithin(limit, () -> {
            boolean hasEnded = !process.isAlive();
            isMet[0] = condition.getAsBoolean();
            return isMet[0] || hasEnded;
        });
        if (!isMet[0]) {
            throw killedFor(what);
        }
        return this;
    }

    /// Waits until the program exits, and returns its result.
    ///
    /// @throws IOException if the program exceeds its time limit. The program is then killed, and
    ///     the message contains its output
    public ChildProgram.Result awaitResult() throws IOException {
        if (!ChildProgram.endsWithin(process, limit)) {
            throw killedFor("end within " + limit.toSeconds() + " s");
        }
        return result();
    }

    /// Lets the program run until it ends or the time is over, and then kills it.
    public ChildProgram.Result killAfter(Duration time) {
        ChildProgram.endsWithin(process, time);
        close();
        return result();
    }

    private ChildProgram.Result result() {
        return new ChildProgram.Result(command, process.exitValue(), output(), errors());
    }

    private IOException killedFor(String what) {
        close();
        return new IOException(command.getFirst() + " did not " + what + ":\n" + output() + errors());
    }

    @Override
    public void close() {
        ChildProgram.kill(process);
    }
}
