package io.althing.server;

import io.althing.cli.Cli;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.terminal.Terminal;
import io.althing.server.ctl.FileCommands;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// `ctl` as the program has it, without a terminal.
public final class CtlRunner {
    private boolean isWatched;
    private String told = "";
    private String shown = "";

    private record NoInput(boolean isInteractive) implements Terminal.Input {
        @Override
        public @Nullable String ask(String question) {
            return null;
        }

        @Override
        public @Nullable String askPassword(String question) {
            return null;
        }
    }

    /// The standard error is a terminal.
    CtlRunner watched() {
        isWatched = true;
        return this;
    }

    /// Returns what the last one wrote to standard error.
    String told() {
        return told;
    }

    /// Returns what the last one wrote to standard output.
    String shown() {
        return shown;
    }

    /// Returns what it writes.
    ///
    /// @throws CommandFailure with what it says is wrong
    public String run(List<String> arguments) {
        return switch (execute(arguments)) {
            case 0 -> shown;
            case CommandFailure.MISUSED -> throw CommandFailure.misused(told);
            default -> throw CommandFailure.failed(told);
        };
    }

    /// Returns all output of a command, like that of a process with both streams in one file.
    public static String output(String... arguments) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        new CtlRunner().execute(List.of(arguments), stream(all), stream(all));
        return all.toString(StandardCharsets.UTF_8);
    }

    private int execute(List<String> arguments, PrintStream out, PrintStream err) {
        Terminal terminal =
                new Terminal(new ByteArrayInputStream(new byte[0]), out, err, Map.of(), new NoInput(isWatched));
        return new Cli(terminal, FileCommands.commands(ServeFlags::new, terminal)).run(arguments);
    }

    /// Returns the exit code.
    int execute(List<String> arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int code = execute(arguments, stream(out), stream(err));
        told = err.toString(StandardCharsets.UTF_8).strip().replaceFirst("^althing: ", "");
        shown = out.toString(StandardCharsets.UTF_8).stripTrailing();
        return code;
    }

    private static PrintStream stream(ByteArrayOutputStream bytes) {
        return new PrintStream(bytes, true, StandardCharsets.UTF_8);
    }
}
