package io.althing.compatibility.consul;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// A program that runs in a folder. Its output, with errors, goes to a file.
record ProgramRun(Process process, Path file) {
    /// @param environment additional variables
    static ProgramRun start(Path folder, Map<String, String> environment, List<String> command) throws IOException {
        Path file = Files.createTempFile(folder, "output", ".txt");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(file.toFile());
        builder.environment().putAll(environment);
        return new ProgramRun(builder.start(), file);
    }

    /// Waits for the end. A program that runs longer is killed.
    ///
    /// @return the exit code
    int end(Duration limit) {
        try {
            if (!process.waitFor(limit.toSeconds(), TimeUnit.SECONDS)) {
                process.destroyForcibly().waitFor();
            }
            return process.exitValue();
        } catch (InterruptedException e) {
            process.destroyForcibly();
            throw new IllegalStateException(e);
        }
    }

    String output() throws IOException {
        return Files.readString(file, StandardCharsets.UTF_8);
    }
}
