package io.althing.cli.terminal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;

/// Writes files that contain secrets, such as keys.
public final class PrivateFiles {
    private PrivateFiles() {}

    /// Creates or replaces a file atomically, and creates missing parent folders. Only the owner
    /// can access the file and the new folders.
    public static void write(Path file, String text) throws IOException {
        Path folder = Files.createDirectories(
                file.toAbsolutePath().resolveSibling(""),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        // A temporary file is private from the start.
        Path next = Files.createTempFile(folder, String.valueOf(file.getFileName()), ".new");
        Files.move(Files.writeString(next, text, StandardOpenOption.SYNC), file, StandardCopyOption.ATOMIC_MOVE);
    }
}
