package io.althing.server.ctl;

import io.althing.cli.local.ClusterFolder;
import io.althing.cli.terminal.ShutdownHooks;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// A folder for decrypted data, which only its owner can read. It is deleted when it is closed, and
/// also when a signal such as Ctrl-C ends the process.
final class TemporaryFolder implements AutoCloseable {
    private static final int ATTEMPTS_MAX = 5;

    private final Path path;
    private final Thread hook = new Thread(this::deleteAtExit, "delete-temporary-folder");

    private TemporaryFolder(Path path) {
        this.path = path;
    }

    /// Creates a folder in the system's folder for temporary files.
    static TemporaryFolder create(String prefix) throws IOException {
        return create(Path.of(System.getProperty("java.io.tmpdir")), prefix);
    }

    static TemporaryFolder create(Path parent, String prefix) throws IOException {
        var folder = new TemporaryFolder(Files.createTempDirectory(parent, prefix));
        Runtime.getRuntime().addShutdownHook(folder.hook);
        return folder;
    }

    Path path() {
        return path;
    }

    private void deleteAtExit() {
        for (int attempt = 0; attempt < ATTEMPTS_MAX && Files.exists(path); attempt++) {
            try {
                ClusterFolder.deleteTree(path);
            } catch (IOException | UncheckedIOException _) {
                // Another thread has just created or deleted a file.
            }
        }
    }

    @Override
    public void close() throws IOException {
        if (ShutdownHooks.cancel(hook)) {
            ClusterFolder.deleteTree(path);
        }
    }
}
