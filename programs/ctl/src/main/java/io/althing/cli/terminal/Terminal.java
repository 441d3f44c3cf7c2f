package io.althing.cli.terminal;

import java.io.InputStream;
import java.io.PrintStream;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The input, output and environment of a command.
///
/// @param out for results, in UTF-8
/// @param err for errors and notes
public record Terminal(InputStream in, PrintStream out, PrintStream err, Map<String, String> environment, Input input) {
    public Terminal {
        environment = Map.copyOf(environment);
    }

    /// The user at the terminal. Both questions return null if there is no terminal.
    public interface Input {
        @Nullable
        String ask(String question);

        /// The same, without showing the typed text.
        @Nullable
        String askPassword(String question);

        /// Whether standard error is a terminal.
        boolean isInteractive();
    }

    /// Returns an environment variable, or an empty text if it is not set.
    public String variable(String name) {
        return environment.getOrDefault(name, "");
    }
}
