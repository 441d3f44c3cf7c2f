package io.althing.cli.terminal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;

/// The folder in which commands save data before they replace it. Only its owner can read it.
public final class ReplacedFiles {
    public static final Duration KEPT = Duration.ofDays(30);

    private ReplacedFiles() {}

    /// Creates the folder if it is missing, and returns it.
    public static Path folder(Terminal terminal) throws IOException {
        String home = terminal.variable("XDG_STATE_HOME");
        Path state = home.isEmpty() ? Path.of(System.getProperty("user.home"), ".local", "state") : Path.of(home);
        return Files.createDirectories(
                state.resolve("althing").resolve("replaced").toAbsolutePath(),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    /// Deletes the expired files, and creates an empty file with a name that no other run has.
    public static Path create(Terminal terminal, String prefix, String suffix) throws IOException {
        Path folder = folder(terminal);
        deleteExpired(folder);
        return Files.createTempFile(folder, prefix + "-", suffix);
    }

    public static void deleteExpired(Path folder) throws IOException {
        Instant oldest = Instant.now().minus(KEPT);
        try (var all = Files.newDirectoryStream(folder, "*.{items,snapshot,export}")) {
            for (Path each : all) {
                if (Files.getLastModifiedTime(each).toInstant().isBefore(oldest)) {
                    Files.deleteIfExists(each);
                }
            }
        }
    }
}
