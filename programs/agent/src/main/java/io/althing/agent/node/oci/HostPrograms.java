package io.althing.agent.node.oci;

import io.althing.agent.node.runtime.CommandProcesses;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;

/// Runs programs of the machine. They do not inherit the agent's environment, which can contain its
/// login, and they find no login of the agent's user to a registry.
///
/// @param directory the directory of the runtime
record HostPrograms(String searchPath, Path directory) {
    private static final int OUTPUT_BYTES_MAX = 4 << 20;
    private static final int ERROR_BYTES_MAX = 2 << 10;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

    /// Is called while a program runs, and cancels the program by throwing.
    interface Guard {
        void check() throws IOException;
    }

    Optional<Path> find(String program) {
        return Stream.of(searchPath.split(":"))
                .map(each -> Path.of(each).resolve(program).toAbsolutePath())
                .filter(each -> Files.isRegularFile(each) && Files.isExecutable(each))
                .findFirst();
    }

    ProcessBuilder builder(List<String> command) {
        var builder = new ProcessBuilder(new ArrayList<>(command)).directory(directory.toFile());
        find(command.getFirst()).ifPresent(path -> builder.command().set(0, path.toString()));
        builder.environment().keySet().removeIf(name -> !name.matches("(?i)(https?|no)_proxy"));
        builder.environment().putAll(Map.of("PATH", searchPath, "HOME", directory.toString()));
        return builder;
    }

    /// Returns the output of a short command.
    ///
    /// @throws IOException with the command's error output, if the command fails
    String run(String... command) throws IOException {
        return run(List.of(command));
    }

    String run(List<String> command) throws IOException {
        return run(command, TIMEOUT, () -> {});
    }

    String run(List<String> command, Duration timeout, Guard guard) throws IOException {
        Process process = builder(command).redirectInput(new File("/dev/null")).start();
        FutureTask<String> output = read(process.getInputStream(), OUTPUT_BYTES_MAX);
        FutureTask<String> errors = read(process.getErrorStream(), ERROR_BYTES_MAX);
        long endNanos = System.nanoTime() + timeout.toNanos();
        try {
            while (!process.waitFor(CHECK_INTERVAL)) {
                guard.check();
                if (System.nanoTime() - endNanos > 0) {
                    throw new IOException(command.getFirst() + " has not finished in " + timeout.toSeconds() + " s");
                }
            }
            if (process.exitValue() != 0) {
                throw new IOException(command.getFirst() + ": "
                        + (errors.get().isBlank() ? output : errors).get().strip());
            }
            return output.get();
        } catch (InterruptedException | ExecutionException e) {
            throw new IOException(command.getFirst() + " has given no result: " + e, e);
        } finally {
            CommandProcesses.kill(process);
        }
    }

    private static FutureTask<String> read(InputStream in, int bytesMax) {
        var text = new FutureTask<>(() -> {
            try (in) {
                byte[] start = in.readNBytes(bytesMax);
                in.transferTo(OutputStream.nullOutputStream());
                return new String(start, StandardCharsets.UTF_8);
            }
        });
        CommandProcesses.onThread(text);
        return text;
    }

    /// Deletes files that an image or a container has created. `rm` follows no links, and also
    /// deletes trees that are too deep for a path.
    void delete(Path tree) throws IOException {
        if (Files.exists(tree)) {
            run("rm", "-rf", "--one-file-system", tree.toString());
        }
    }
}
