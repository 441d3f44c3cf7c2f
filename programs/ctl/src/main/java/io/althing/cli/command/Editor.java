package io.althing.cli.command;

import io.althing.cli.terminal.Terminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Runs the user's text editor, which is `$VISUAL`, otherwise `$EDITOR`, otherwise vi.
public final class Editor {
    private Editor() {}

    /// Opens a file in the editor and waits until the editor exits. If the editor exits with an
    /// error, deletes the file and fails the command.
    public static void edit(Terminal terminal, Path file) throws IOException, InterruptedException {
        String visual = terminal.variable("VISUAL");
        String named = terminal.variable("EDITOR");
        String editor = !visual.isEmpty() ? visual : !named.isEmpty() ? named : "vi";
        // The variable may contain a command with arguments, so a shell runs it.
        int code = new ProcessBuilder("sh", "-c", editor + " \"$1\"", "sh", file.toString())
                .inheritIO()
                .start()
                .waitFor();
        if (code != 0) {
            Files.delete(file);
            throw CommandFailure.failed("the editor `" + editor + "` failed with exit code " + code
                    + ", so nothing was written; set EDITOR to another one if it is not installed");
        }
    }
}
