package io.althing.build.release;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/// Runs other programs, and appends their messages to one log.
record Programs(Path log) {
    /// Runs a program. Each word is a string or a path.
    ///
    /// @throws IOException if the program is not installed, or if it fails
    void run(Object... words) throws IOException {
        run(Arrays.asList(words), ProcessBuilder.Redirect.appendTo(log.toFile()));
    }

    /// Runs a program, and returns its output without the white space around it.
    String output(Object... words) throws IOException {
        Path output = log.resolveSibling(ProcessHandle.current().pid() + ".output");
        run(Arrays.asList(words), ProcessBuilder.Redirect.to(output.toFile()));
        String text = Files.readString(output).strip();
        Files.delete(output);
        return text;
    }

    private void run(List<Object> words, ProcessBuilder.Redirect output) throws IOException {
        List<String> command = words.stream().map(Object::toString).toList();
        Process process = new ProcessBuilder(command)
                .redirectInput(ProcessBuilder.Redirect.INHERIT)
                .redirectOutput(output)
                .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
        try {
            if (process.waitFor() != 0) {
                throw new IOException(
                        "this command has failed; its messages are in " + log + ": " + String.join(" ", command));
            }
        } catch (InterruptedException _) {
            process.destroy();
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for " + command.getFirst());
        }
    }
}
