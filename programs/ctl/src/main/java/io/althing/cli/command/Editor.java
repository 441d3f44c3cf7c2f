package io.althing.cli.command;

import io.althing.cli.terminal.Terminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The user's editor: `$VISUAL`, `$EDITOR` or vi.
public final class Editor {
    private Editor() {}

    /// Opens a file and waits until the editor is closed. If that fails, the file is deleted.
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
