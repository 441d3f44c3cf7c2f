package io.althing.store.engine;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;

/// The files of a closed RocksDB database. The *tables* hold the data, and never change. A
/// *manifest* lists the tables, and the file `CURRENT` names the manifest.
final class RocksDbFiles {
    private static final String CURRENT = "CURRENT";
    private static final String TABLE = "[0-9]+\\.sst";
    private static final String MANIFEST = "MANIFEST-[0-9]+";

    private RocksDbFiles() {}

    static boolean hasTables(Path directory) {
        try {
            return !names(directory, TABLE).isEmpty();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read directory " + directory + ": " + FileErrors.explain(e), e);
        }
    }

    /// Copies a database. If `CURRENT` is missing or names no manifest, the copy uses the newest
    /// manifest.
    static void copy(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        for (String table : names(from, TABLE)) {
            try {
                Files.createLink(to.resolve(table), from.resolve(table));
            } catch (FileSystemException | UnsupportedOperationException _) {
                // The store is on another disk, or the file system has no hard links.
                Files.copy(from.resolve(table), to.resolve(table));
            }
        }
        List<String> manifests = names(from, MANIFEST);
        if (!manifests.isEmpty()) {
            Path current = from.resolve(CURRENT);
            String named = Files.exists(current)
                    ? Files.readString(current, ISO_8859_1).strip()
                    : "";
            String manifest = manifests.contains(named) ? named : manifests.getLast();
            Files.copy(from.resolve(manifest), to.resolve(manifest));
            Files.writeString(to.resolve(CURRENT), manifest + "\n");
        }
    }

    /// Returns the names that match, in the order of their numbers. The directory need not exist.
    private static List<String> names(Path directory, String pattern) throws IOException {
        return !Files.isDirectory(directory)
                ? List.of()
                : DurableFiles.files(directory).stream()
                        .map(file -> String.valueOf(file.getFileName()))
                        .filter(name -> name.matches(pattern))
                        .sorted(Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder()))
                        .toList();
    }
}
