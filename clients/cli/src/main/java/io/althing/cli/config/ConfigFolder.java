package io.althing.cli.config;

import io.althing.client.config.ConfigFile;
import io.althing.client.config.ConfigFile.Format;
import io.althing.client.config.ConfigName;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/// A folder of configuration, such as in a Git repository: one file for each namespace, at
/// `ORGANISATION/APPLICATION/ENVIRONMENT/CLUSTER/`.
///
/// A file has the name of its namespace. If that does not end like its format, the ending follows
/// after two dots: `application..properties`. Characters that file systems do not accept are
/// encoded as `%3A`.
record ConfigFolder(Path folder) {
    private static final int NAMES = 5;
    private static final String ADDED = "..";
    private static final String NOT_IN_PATHS = "%\\:*?\"<>|";

    /// Returns the files by namespace. Hidden files and folders are ignored.
    ///
    /// @throws IllegalArgumentException if a file is at another depth, or two are the same namespace
    Map<ConfigName, ConfigFile> read() throws IOException {
        Map<ConfigName, ConfigFile> files =
                new TreeMap<>((one, other) -> one.path().compareTo(other.path()));
        Map<ConfigName, Path> paths = new HashMap<>();
        try (Stream<Path> all = Files.walk(folder)) {
            for (Path each : all.filter(Files::isRegularFile).toList()) {
                Path relative = folder.relativize(each);
                if (Stream.iterate(relative, Objects::nonNull, Path::getParent)
                        .noneMatch(part -> String.valueOf(part.getFileName()).startsWith("."))) {
                    ConfigName name = name(relative);
                    Path other = paths.put(name, relative);
                    if (other != null) {
                        throw new IllegalArgumentException(
                                "the files " + other + " and " + relative + " are the same namespace: delete one");
                    }
                    Format format = Format.ofFile(decoded(String.valueOf(relative.getFileName())));
                    files.put(name, new ConfigFile(format, Files.readString(each)));
                }
            }
        }
        return files;
    }

    private static ConfigName name(Path relative) {
        if (relative.getNameCount() != NAMES) {
            throw new IllegalArgumentException("the file " + relative
                    + " is not at ORGANISATION/APPLICATION/ENVIRONMENT/CLUSTER/FILE: move it, or give another folder");
        }
        List<String> names = Stream.iterate(0, i -> i + 1)
                .limit(NAMES)
                .map(i -> decoded(relative.getName(i).toString()))
                .toList();
        String file = names.getLast();
        String added = ADDED + Format.ofFile(file).extension();
        String name = file.endsWith(added) ? file.substring(0, file.length() - added.length()) : file;
        return new ConfigName(names.get(0), names.get(1), names.get(2), names.get(3), name);
    }

    void write(ConfigName name, ConfigFile file) throws IOException {
        Path target = folder.resolve(path(name, file.format()));
        Files.createDirectories(target.getParent());
        Files.writeString(target, file.text());
    }

    /// Returns the path of a namespace within the folder.
    static Path path(ConfigName name, Format format) {
        String own = name.name();
        boolean isClear = Format.ofFile(own) == format && !own.contains(ADDED);
        String file = isClear ? own : own + ADDED + format.extension();
        return Path.of(
                encoded(name.organisation()),
                encoded(name.application()),
                encoded(name.environment()),
                encoded(name.cluster()),
                encoded(file));
    }

    private static String encoded(String name) {
        var encoded = new StringBuilder();
        for (int i = 0; i < name.length(); i++) {
            char each = name.charAt(i);
            // Names that begin with a dot would be hidden, or lead out of the folder.
            boolean isPlain = NOT_IN_PATHS.indexOf(each) < 0 && (i > 0 || each != '.');
            encoded.append(isPlain ? String.valueOf(each) : String.format(Locale.ROOT, "%%%02X", (int) each));
        }
        return encoded.toString();
    }

    private static String decoded(String name) {
        return URLDecoder.decode(name.replace("+", "%2B"), StandardCharsets.UTF_8);
    }
}
