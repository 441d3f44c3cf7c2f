package io.althing.cli.migrate.initial;

import io.althing.cli.migrate.sql.WantedTable;
import io.althing.client.nacos.NacosArchive;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;

/// A file of initial data, and its format, which decides how the file is parsed.
public record InitialFile(Path path, Format format) {
    private static final int HEAD_BYTES = 4 << 10;
    private static final int TEXT_BYTES_MAX = 4 << 20;
    private static final int EXPORT_BYTES_MAX = 64 << 20;
    private static final int FILES_MAX = 10_000;

    /// What the name and the beginning of a file say about it.
    public enum Format {
        SQL,
        NACOS_EXPORT,
        APOLLO_EXPORT,
        CONSUL_EXPORT,
        TOPICS,
        /// Any other file, which becomes a file of Nacos.
        CONFIGURATION
    }

    /// Whose data a file has.
    public enum Kind {
        NACOS_DUMP,
        APOLLO_DUMP,
        NACOS_EXPORT,
        APOLLO_EXPORT,
        CONSUL_EXPORT,
        TOPICS
    }

    /// Returns whose data a file has. The result is empty for an application's own SQL, and for a
    /// configuration file, because only the operator knows whether that belongs into Nacos.
    ///
    /// @throws IOException if the file cannot be read
    public static Optional<Kind> kindOf(Path file) throws IOException {
        return switch (formatOf(file)) {
            case SQL ->
                WantedTable.firstIn(file, List.of(DumpTables.FILES, DumpTables.RELEASES, DumpTables.NAMESPACES))
                        .map(table -> table.equals(DumpTables.FILES) ? Kind.NACOS_DUMP : Kind.APOLLO_DUMP);
            case NACOS_EXPORT -> isNacosExport(file) ? Optional.of(Kind.NACOS_EXPORT) : Optional.empty();
            case APOLLO_EXPORT -> Optional.of(Kind.APOLLO_EXPORT);
            case CONSUL_EXPORT -> Optional.of(Kind.CONSUL_EXPORT);
            case TOPICS -> Optional.of(Kind.TOPICS);
            case CONFIGURATION -> Optional.empty();
        };
    }

    private static boolean isNacosExport(Path file) throws IOException {
        try {
            return Files.size(file) <= EXPORT_BYTES_MAX
                    && !NacosArchive.unpack(Files.readAllBytes(file), EXPORT_BYTES_MAX)
                            .isEmpty();
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    /// Returns the format of a file.
    public static Format formatOf(Path file) throws IOException {
        String name = String.valueOf(file.getFileName()).toLowerCase(Locale.ROOT);
        if (name.endsWith(".sql") || name.endsWith(".sql.gz")) {
            return Format.SQL;
        }
        if (name.equals("topics.txt") || name.endsWith(".topics")) {
            return Format.TOPICS;
        }
        String head;
        try (InputStream in = Files.newInputStream(file)) {
            head = new String(in.readNBytes(HEAD_BYTES), StandardCharsets.ISO_8859_1);
        }
        if (name.endsWith(".zip") || head.startsWith("PK\3\4")) {
            return isApolloExport(file) ? Format.APOLLO_EXPORT : Format.NACOS_EXPORT;
        }
        boolean isList = head.matches("(?s)\\s*\\[\\s*\\{\\s*\"(key|flags|value)\".*");
        return isList && head.contains("\"flags\"") ? Format.CONSUL_EXPORT : Format.CONFIGURATION;
    }

    /// The names of Nacos' files cannot have a plus sign.
    private static boolean isApolloExport(Path file) throws IOException {
        try (var zip = new ZipFile(file.toFile())) {
            return zip.stream().anyMatch(entry -> entry.getName().contains("+"));
        } catch (ZipException _) {
            // The reader of Nacos' exports reports the damage.
            return false;
        }
    }

    /// Returns a file, or the files of a flat folder in the order of their names. Hidden files and
    /// those named README are left out.
    ///
    /// @throws IOException if the path does not exist, or if the folder is empty or has a folder
    public static List<InitialFile> list(Path path) throws IOException {
        if (!Files.isReadable(path)) {
            throw new IOException("there is no file or folder " + path + " that you may read: correct the path");
        }
        if (!Files.isDirectory(path)) {
            var file = new InitialFile(path, formatOf(path));
            if (file.format == Format.CONFIGURATION
                    && !path.toString().matches("(?is).*\\.(ya?ml|properties|json|toml|xml|html?|txt|conf)")) {
                throw new IOException(path + " is no dump, export or list of topics, and has no extension of a"
                        + " configuration file: rename it, or give its folder");
            }
            return List.of(file);
        }
        List<Path> entries;
        try (Stream<Path> all = Files.list(path)) {
            entries = all.filter(each -> !String.valueOf(each.getFileName()).matches("(?is)\\..*|readme(\\..*)?"))
                    .limit(FILES_MAX + 1)
                    .sorted()
                    .toList();
        }
        if (entries.isEmpty() || entries.size() > FILES_MAX) {
            throw new IOException("the folder " + path + " must have 1 to " + FILES_MAX + " files: correct the path");
        }
        List<InitialFile> files = new ArrayList<>();
        for (Path entry : entries) {
            if (!Files.isRegularFile(entry) || !Files.isReadable(entry)) {
                throw new IOException(entry + " is a folder, or no file that you may read: the folder " + path
                        + " must be flat, so give each of its folders by itself");
            }
            files.add(new InitialFile(entry, formatOf(entry)));
        }
        return files;
    }

    /// Reads a text in UTF-8, without a byte order mark.
    ///
    /// @throws IOException if the file is too large or is no such text; the message has the line
    public static String text(Path file) throws IOException {
        if (Files.size(file) > TEXT_BYTES_MAX) {
            throw new IOException(file + " has more than " + (TEXT_BYTES_MAX >> 20) + " MiB: divide or remove it");
        }
        var bytes = ByteBuffer.wrap(Files.readAllBytes(file));
        var decoded = CharBuffer.allocate(bytes.remaining());
        boolean isValid = !StandardCharsets.UTF_8
                .newDecoder()
                .decode(bytes, decoded, true)
                .isError();
        String text = decoded.flip().toString();
        int zero = text.indexOf(0);
        if (!isValid || zero >= 0) {
            String before = zero < 0 ? text : text.substring(0, zero);
            long line = 1 + before.chars().filter(each -> each == '\n').count();
            throw new IOException(file + ":" + line + ": this is no text in UTF-8: convert the file, or remove it");
        }
        return text.startsWith("\ufeff") ? text.substring(1) : text;
    }
}
