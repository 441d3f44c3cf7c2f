package io.althing.cli.terminal;

import java.io.InputStream;
import java.io.PrintStream;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The input, output and environment of a command.
///
/// @param out the stream for results, in UTF-8
/// @param err the stream for errors and notes
public record Terminal(InputStream in, PrintStream out, PrintStream err, Map<String, String> environment, Input input) {
    public Terminal {
        environment = Map.copyOf(environment);
    }

    /// Prompts the user at the terminal. `ask` and `askPassword` return null if there is no
    /// terminal.
    public interface Input {
        @Nullable
        String ask(String question);

        /// Prompts for a password, without echoing what the user types.
        @Nullable
        String askPassword(String question);

        /// Returns whether a user is watching: standard error is a terminal.
        boolean isInteractive();
    }

    /// Returns an environment variable, or an empty text if it is not set.
    public String variable(String name) {
        return environment.getOrDefault(name, "");
    }
}
