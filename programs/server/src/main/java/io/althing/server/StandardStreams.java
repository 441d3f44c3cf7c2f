package io.althing.server;

import io.althing.cli.terminal.Terminal;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The only code that writes to the standard streams.
final class StandardStreams {
    private StandardStreams() {}

    static void out(String text) {
        System.out.print(text.endsWith("\n") ? text : text + "\n");
        System.out.flush();
    }

    static void error(@Nullable String line) {
        String.valueOf(line).lines().forEach(each -> System.err.println("althing: " + each));
    }

    /// Returns the terminal of this process. Its output is encoded in UTF-8 regardless of the
    /// locale, because keys and values are UTF-8.
    static Terminal terminal() {
        return new Terminal(
                System.in, utf8(FileDescriptor.out), utf8(FileDescriptor.err), System.getenv(), new TerminalInput());
    }

    private static PrintStream utf8(FileDescriptor stream) {
        return new PrintStream(new FileOutputStream(stream), true, StandardCharsets.UTF_8);
    }

    /// Reads the user's answers from the console. The methods that prompt return null if the
    /// process has no terminal.
    @SuppressWarnings("SystemConsoleNull") // The console is null if the output is redirected.
    private record TerminalInput() implements Terminal.Input {
        private static final Path STANDARD_ERROR = Path.of("/proc/self/fd/2");

        @Override
        public @Nullable String ask(String question) {
            java.io.Console console = System.console();
            return console == null || !console.isTerminal() ? null : console.readLine("%s", question);
        }

        @Override
        public @Nullable String askPassword(String question) {
            java.io.Console console = System.console();
            char @Nullable [] typed =
                    console == null || !console.isTerminal() ? null : console.readPassword("%s", question);
            return typed == null ? null : String.valueOf(typed);
        }

        @Override
        public boolean isInteractive() {
            java.io.Console console = System.console();
            return console != null && console.isTerminal() && isTerminal(STANDARD_ERROR);
        }

        /// Returns whether the stream at this path in `/proc` is a terminal. Returns true if the
        /// operating system does not provide that information.
        private static boolean isTerminal(Path stream) {
            try {
                return Files.readSymbolicLink(stream).startsWith("/dev");
            } catch (IOException e) {
                return true;
            }
        }
    }
}
