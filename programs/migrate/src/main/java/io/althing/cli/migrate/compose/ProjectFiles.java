package io.althing.cli.migrate.compose;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.PatternSyntaxException;

/// Reads the files to which a Compose file refers. They are often missing, for example because
/// they are on the server only, so a file that cannot be read counts as empty.
final class ProjectFiles {
    private static final int TEXT_BYTES_MAX = 1 << 20;

    private ProjectFiles() {}

    static String textOf(Path file) {
        if (!Files.isRegularFile(file)) {
            return "";
        }
        try (InputStream in = Files.newInputStream(file)) {
            return new String(in.readNBytes(TEXT_BYTES_MAX), UTF_8).replace("\r", "");
        } catch (IOException _) {
            return "";
        }
    }

    /// Returns the file itself, or the files directly in a folder.
    static List<Path> filesAt(Path path) {
        return Files.isRegularFile(path) ? List.of(path) : matching(path, "*");
    }

    /// Returns the files of a folder whose names match a pattern such as `*.sql`, sorted by name.
    static List<Path> matching(Path folder, String glob) {
        List<Path> files = new ArrayList<>();
        try (DirectoryStream<Path> all = Files.newDirectoryStream(folder, glob)) {
            all.forEach(files::add);
        } catch (IOException | PatternSyntaxException _) {
            return List.of();
        }
        return files.stream().filter(Files::isRegularFile).sorted().toList();
    }
}
