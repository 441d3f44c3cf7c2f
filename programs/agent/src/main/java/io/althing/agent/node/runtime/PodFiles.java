package io.althing.agent.node.runtime;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;

/// File operations for the directories of pods. These directories contain links to other
/// directories of the node, so a deletion never follows links.
public final class PodFiles {
    private static final Duration MEASURING_TIMEOUT = Duration.ofMinutes(2);

    private PodFiles() {}

    /// Deletes a file, or a directory with all that it contains.
    public static void delete(Path path) throws IOException {
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            try (DirectoryStream<Path> entries = Files.newDirectoryStream(path)) {
                empty(path, entries);
            } catch (FileSystemException _) {
                // A pod can create a tree that is too deep for a path. Only rm can delete that.
                ContainerLauncher.outputOf(new ProcessBuilder("rm", "-rf", "--", path.toString()));
            }
        }
        Files.deleteIfExists(path);
    }

    /// Deletes the content of a directory. It works relative to the open directory where the system
    /// allows that. Otherwise a process of another user could swap a directory for a link, and so
    /// make a root agent delete any file.
    private static void empty(Path directory, DirectoryStream<Path> entries) throws IOException {
        if (!(entries instanceof SecureDirectoryStream<Path> open)) {
            var _ = directory.toFile().setWritable(true);
            for (Path entry : entries) {
                delete(entry);
            }
            return;
        }
        // A program may have left a directory that is read-only.
        open.getFileAttributeView(PosixFileAttributeView.class)
                .setPermissions(PosixFilePermissions.fromString("rwx------"));
        for (Path entry : open) {
            Path name = entry.getFileName();
            if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
                try (DirectoryStream<Path> inner = open.newDirectoryStream(name, LinkOption.NOFOLLOW_LINKS)) {
                    empty(entry, inner);
                }
                open.deleteDirectory(name);
            } else {
                open.deleteFile(name);
            }
        }
    }

    /// Returns the disk space of a directory with all that it contains, or 0 if it does not exist.
    public static long usedBytes(Path directory) throws IOException, InterruptedException {
        // du follows no links, and also measures trees that are too deep for a path.
        List<String> command = List.of("du", "-sxk", directory.toString());
        // du fails if a file disappears meanwhile, but still prints the sum of the other files.
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        String number = CommandProcesses.await(process, command, MEASURING_TIMEOUT)
                .output()
                .split("\\s", 2)[0];
        return number.matches("\\d{1,15}") ? Long.parseLong(number) << 10 : 0;
    }

    /// Returns the uid of a file's owner.
    public static int ownerOf(Path path) throws IOException {
        return (Integer) Files.getAttribute(path, "unix:uid");
    }

    /// Sets the permissions of a file from a text such as `rwx------`.
    public static void setMode(Path path, String mode) throws IOException {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
    }

    /// Replaces the content of a file atomically.
    public static void replace(Path file, byte[] content) throws IOException {
        Path written = file.resolveSibling(file.getFileName() + ".new");
        Files.write(written, content);
        Files.move(written, file, StandardCopyOption.ATOMIC_MOVE);
    }

    /// Resolves a path inside a directory.
    ///
    /// @param path the path; leading slashes are ignored
    /// @throws IOException if the path contains a `..` segment or a zero byte
    public static Path below(Path directory, String path) throws IOException {
        if (path.indexOf(0) >= 0 || ("/" + path + "/").contains("/../")) {
            throw new IOException("the path \"" + path + "\" must not contain '..'");
        }
        return directory.resolve(path.replaceFirst("^/+", "")).normalize();
    }
}
