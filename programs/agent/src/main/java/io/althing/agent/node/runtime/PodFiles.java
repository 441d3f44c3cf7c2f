package io.althing.agent.node.runtime;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/// Changes files of pods. Links in them lead to directories of the node, and are never followed.
public final class PodFiles {
    private PodFiles() {}

    /// Deletes a file, or a directory with all that it contains.
    public static void delete(Path path) throws IOException {
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            // A program may have left a directory that is read-only.
            var _ = path.toFile().setWritable(true);
            try (DirectoryStream<Path> entries = Files.newDirectoryStream(path)) {
                for (Path entry : entries) {
                    delete(entry);
                }
            }
        }
        Files.deleteIfExists(path);
    }

    /// Replaces a file in one step.
    public static void replace(Path file, byte[] content) throws IOException {
        Path written = file.resolveSibling(file.getFileName() + ".new");
        Files.write(written, content);
        Files.move(written, file, StandardCopyOption.ATOMIC_MOVE);
    }

    /// Returns a path below a directory.
    ///
    /// @param path slashes at its beginning do not count
    /// @throws IOException if it leads elsewhere
    public static Path below(Path directory, String path) throws IOException {
        if (path.indexOf(0) >= 0 || ("/" + path + "/").contains("/../")) {
            throw new IOException("the path \"" + path + "\" must not contain '..'");
        }
        return directory.resolve(path.replaceFirst("^/+", "")).normalize();
    }
}
