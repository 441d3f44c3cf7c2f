package io.althing.cli.config;

import io.althing.client.config.ConfigFile;
import io.althing.client.config.ConfigFile.Format;
import io.althing.client.config.ConfigName;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads and writes a folder of configuration files, for example in a Git repository. Each
/// namespace is one file in `ORGANISATION/APPLICATION/ENVIRONMENT/CLUSTER/`.
///
/// A file is named after its namespace, with these rules:
///
/// - The extension of `NAME.properties`, `application.yml` and `application.json` may or may not be
///   part of the namespace's name. Nacos clients request the name with the extension, and Spring
///   clients without it. An export therefore lists the exact names in a [#LIST] file in the same
///   folder.
/// - An extension after two dots, as in `routes..json`, is never part of the name.
/// - Characters that file systems reject are percent-encoded, such as `:` as `%3A`.
record ConfigFolder(Path folder) {
    /// The name of the file that lists the namespaces of a folder, one per line.
    static final String LIST = ".namespaces";

    static final String LAYOUT = "ORGANISATION/APPLICATION/ENVIRONMENT/CLUSTER/FILE";

    private static final int NAMES = 5;
    private static final String ADDED = "..";
    private static final String NOT_IN_PATHS = "%\\:*?\"<>|";

    /// One configuration file in the folder.
    ///
    /// @param path the path relative to the folder
    /// @param shorter the namespace without the file's extension, if the file could also mean that
    ///     namespace; otherwise null
    record Entry(
            Path path,
            ConfigFile file,
            ConfigName name,
            @Nullable ConfigName shorter) {}

    /// Returns the configuration files, ordered by path. Hidden files and documents such as
    /// `README.md` are skipped.
    ///
    /// @throws IllegalArgumentException if any other file is at the wrong depth
    List<Entry> read() throws IOException {
        List<Entry> entries = new ArrayList<>();
        try (Stream<Path> all = Files.walk(folder)) {
            for (Path each : all.filter(Files::isRegularFile).sorted().toList()) {
                Path relative = folder.relativize(each);
                if (!isHidden(relative) && !isDocument(relative)) {
                    entries.add(entry(relative));
                }
            }
        }
        return entries;
    }

    private static boolean isHidden(Path relative) {
        return Stream.iterate(relative, Objects::nonNull, Path::getParent)
                .anyMatch(part -> String.valueOf(part.getFileName()).startsWith("."));
    }

    /// Returns whether a file is an ordinary document of a repository, such as `LICENSE`, and not a
    /// misplaced configuration file.
    private static boolean isDocument(Path relative) {
        String file = String.valueOf(relative.getFileName());
        return relative.getNameCount() == 1
                ? Format.ofFile(file) == Format.TEXT
                : relative.getNameCount() != NAMES && file.endsWith(".md");
    }

    private Entry entry(Path relative) throws IOException {
        if (relative.getNameCount() != NAMES) {
            throw new IllegalArgumentException(
                    "the file " + relative + " is not at " + LAYOUT + ": move it, or give another folder");
        }
        List<String> names = Stream.iterate(0, i -> i + 1)
                .limit(NAMES)
                .map(i -> decoded(relative.getName(i).toString()))
                .toList();
        String own = names.getLast();
        var file = new ConfigFile(Format.ofFile(own), Files.readString(folder.resolve(relative)));
        String added = ADDED + file.format().extension();
        if (own.endsWith(added)) {
            return new Entry(relative, file, name(names, own.substring(0, own.length() - added.length())), null);
        }
        String shorter = shorter(own);
        Path list = folder.resolve(relative).resolveSibling(LIST);
        List<String> listed = Files.exists(list) ? Files.readAllLines(list) : List.of();
        if (shorter == null || listed.contains(own)) {
            return new Entry(relative, file, name(names, own), null);
        }
        return listed.contains(shorter)
                ? new Entry(relative, file, name(names, shorter), null)
                : new Entry(relative, file, name(names, own), name(names, shorter));
    }

    private static ConfigName name(List<String> folders, String name) {
        return new ConfigName(folders.get(0), folders.get(1), folders.get(2), folders.get(3), name);
    }

    /// Returns the file name without its extension if some clients request the namespace by that
    /// shorter name; otherwise null.
    private static @Nullable String shorter(String file) {
        String name = file.substring(0, Math.max(0, file.lastIndexOf('.')));
        boolean isAskedFor = switch (Format.ofFile(file)) {
            case PROPERTIES -> !name.isEmpty();
            case YAML, JSON -> name.equals("application");
            case TOML, XML, HTML, TEXT -> false;
        };
        return isAskedFor ? name : null;
    }

    /// Writes the file of one namespace.
    ///
    /// @param all all namespaces of the export, so that two of them do not get the same file name
    void write(ConfigName name, ConfigFile file, Set<ConfigName> all) throws IOException {
        String own = name.name();
        // Reuse an existing .yml file. A second file with another extension would denote the same namespace.
        boolean isYml =
                file.format() == Format.YAML && Files.exists(folderOf(name).resolve(encoded(own + ".yml")));
        String usual = own + "." + (isYml ? "yml" : file.format().extension());
        String chosen;
        if (Format.ofFile(own) == file.format() && !own.contains(ADDED)) {
            chosen = own;
        } else if (own.equals(shorter(usual))
                && !usual.contains(ADDED)
                && all.stream().noneMatch(other -> other.name().equals(usual) && isBeside(other, name))) {
            chosen = usual;
        } else {
            chosen = own + ADDED + file.format().extension();
        }
        Files.writeString(Files.createDirectories(folderOf(name)).resolve(encoded(chosen)), file.text());
    }

    private boolean isBeside(ConfigName one, ConfigName other) {
        return folderOf(one).equals(folderOf(other));
    }

    /// Writes the [#LIST] file into each cluster's folder, so that every import maps the files to
    /// the same namespaces.
    void writeLists(Set<ConfigName> all) throws IOException {
        for (var each :
                all.stream().collect(Collectors.groupingBy(this::folderOf)).entrySet()) {
            Files.write(
                    Files.createDirectories(each.getKey()).resolve(LIST),
                    each.getValue().stream().map(ConfigName::name).sorted().toList());
        }
    }

    private Path folderOf(ConfigName name) {
        return folder.resolve(
                encoded(name.organisation()),
                encoded(name.application()),
                encoded(name.environment()),
                encoded(name.cluster()));
    }

    private static String encoded(String name) {
        var encoded = new StringBuilder();
        for (int i = 0; i < name.length(); i++) {
            char each = name.charAt(i);
            // Encode a leading dot too: it would hide the file or, as "..", lead out of the folder.
            boolean isPlain = NOT_IN_PATHS.indexOf(each) < 0 && (i > 0 || each != '.');
            encoded.append(isPlain ? String.valueOf(each) : String.format(Locale.ROOT, "%%%02X", (int) each));
        }
        return encoded.toString();
    }

    private static String decoded(String name) {
        return URLDecoder.decode(name.replace("+", "%2B"), StandardCharsets.UTF_8);
    }
}
