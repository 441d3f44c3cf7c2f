package io.althing.client.nacos;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.snakeyaml.engine.v2.api.ConstructNode;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.constructor.ConstructYamlNull;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.resolver.ScalarResolver;
import org.snakeyaml.engine.v2.schema.Schema;

/// Reads and writes the ZIP files that Nacos exports: a folder for each group, with a file for each
/// dataId. `.metadata.yml` describes the files. In the first version of the format, `.meta.yml` has
/// only their applications, and may be missing.
public final class NacosArchive {
    private static final String METADATA = ".metadata.yml";
    private static final String FIRST_METADATA = ".meta.yml";
    private static final int FILES_MAX = 10_000;

    /// The maximum number of YAML parser events in the metadata. The description of one file takes
    /// about 12.
    private static final int YAML_PARTS_MAX = 16 * FILES_MAX;

    private static final int YAML_DEPTH_MAX = 8;

    /// The size of the end record of a ZIP file without a comment. The next constants are its
    /// signature and the offset of its entry count.
    private static final int END_BYTES = 22;

    private static final int END_SIGNATURE = 0x06054b50;
    private static final int END_COUNT_OFFSET = 10;

    /// One configuration file in the archive.
    ///
    /// @param type the file's format, such as `yaml`; empty if unknown
    /// @param app the name of the application; may be empty
    /// @param description the file's description; may be empty
    public record Entry(String group, String dataId, String content, String type, String app, String description) {
        private String path() {
            return group + "/" + dataId;
        }
    }

    /// Reads each scalar as a text, except `null` without quotes, which Nacos writes for a missing field.
    private static final class TextsAndNull implements Schema {
        @Override
        public ScalarResolver getScalarResolver() {
            return (value, isPlain) -> isPlain && value.equals("null") ? Tag.NULL : Tag.STR;
        }

        @Override
        public Map<Tag, ConstructNode> getSchemaTagConstructors() {
            return Map.of(Tag.NULL, new ConstructYamlNull());
        }
    }

    private NacosArchive() {}

    /// Extracts the files from an archive in either version of the format.
    ///
    /// @param bytesMax the maximum total size of the extracted files
    /// @throws IllegalArgumentException if the archive is damaged, too large, or not a Nacos export
    public static List<Entry> unpack(byte[] archive, int bytesMax) {
        return unpack(archive, bytesMax, UnaryOperator.identity(), StringReader::new);
    }

    /// Works like [#unpack(byte[], int)], but lets the caller limit the work of the parsers.
    /// Use this for an archive from an untrusted source.
    ///
    /// @param zipSource wraps the stream from which the compressed bytes are read
    /// @param yamlReader returns the reader from which the parser gets the given text. The function
    ///     and the reader may throw an unchecked exception to reject the archive
    public static List<Entry> unpack(
            byte[] archive, int bytesMax, UnaryOperator<InputStream> zipSource, Function<String, Reader> yamlReader) {
        Map<String, String> texts = texts(archive, bytesMax, zipSource);
        String metadata = texts.remove(METADATA);
        String firstMetadata = texts.remove(FIRST_METADATA);
        Map<String, Map<?, ?>> described = metadata == null ? Map.of() : descriptions(metadata, yamlReader);
        Map<String, String> apps = new HashMap<>();
        Objects.requireNonNullElse(firstMetadata, "")
                .lines()
                .filter(line -> !line.isEmpty())
                .limit(2L * FILES_MAX)
                .map(line -> line.split("=", 2))
                .filter(parts -> parts.length == 2)
                .forEach(parts -> apps.put(parts[0], parts[1]));
        List<Entry> entries = new ArrayList<>();
        texts.forEach((path, content) -> {
            String[] names = path.split("/", 3);
            if (names.length != 2
                    || !names[0].matches("[\\p{L}\\p{N}_:-][\\p{L}\\p{N}_.:-]*")
                    || names[0].equals("META-INF")) {
                throw refusal("its entry \"" + path + "\" is not GROUP/DATAID");
            }
            if (metadata != null && !described.containsKey(path)) {
                throw refusal(METADATA + " does not describe \"" + path + "\"");
            }
            Map<?, ?> fields = described.getOrDefault(path, Map.of());
            String app = apps.getOrDefault(appKey(names[0], names[1]), text(fields, "appName"));
            String type = metadata == null ? typeOf(names[1]) : text(fields, "type");
            entries.add(new Entry(names[0], names[1], content, type, app, text(fields, "desc")));
        });
        for (String path : described.keySet()) {
            if (!texts.containsKey(path)) {
                throw refusal("\"" + path + "\" is described, but missing");
            }
        }
        if (entries.isEmpty()) {
            throw refusal("it has no file");
        }
        return entries;
    }

    /// Derives a file's type from its extension, as Nacos does for archives without types.
    private static String typeOf(String dataId) {
        String end = dataId.substring(dataId.lastIndexOf('.') + 1);
        return end.equals("yml") ? "yaml" : end.matches("properties|yaml|json|toml|xml|html") ? end : "";
    }

    private static Map<String, String> texts(byte[] archive, int bytesMax, UnaryOperator<InputStream> zipSource) {
        Map<String, String> texts = new LinkedHashMap<>();
        int count = 0;
        int left = bytesMax;
        try (var zip = new ZipInputStream(zipSource.apply(new ByteArrayInputStream(archive)))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                byte[] bytes = zip.readNBytes(left + 1);
                left -= bytes.length;
                if (left < 0 || ++count > FILES_MAX) {
                    throw refusal("it has more than " + bytesMax + " bytes or " + FILES_MAX + " files");
                }
                String text = UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
                if (!entry.isDirectory() && texts.put(entry.getName(), text) != null) {
                    throw refusal("it has \"" + entry.getName() + "\" twice");
                }
            }
        } catch (CharacterCodingException e) {
            throw refusal("one of its files is no text in UTF-8");
        } catch (IOException e) {
            throw refusal("it is damaged (" + e.getMessage() + ")");
        }
        // ZipInputStream mistakes a damaged header for the end of the archive, so verify the entry count.
        var bytes = ByteBuffer.wrap(archive).order(ByteOrder.LITTLE_ENDIAN);
        int end = archive.length - END_BYTES;
        if (end < 0 || bytes.getInt(end) != END_SIGNATURE || bytes.getChar(end + END_COUNT_OFFSET) != count) {
            throw refusal("it is no complete ZIP file");
        }
        return texts;
    }

    private static Map<String, Map<?, ?>> descriptions(String yaml, Function<String, Reader> yamlReader) {
        Object root;
        try {
            var settings = LoadSettings.builder()
                    .setSchema(new TextsAndNull())
                    .setUseMarks(false)
                    // Use a large buffer, because the parser copies a long value again each time that it refills
                    // its buffer.
                    .setBufferSize(1 << 18)
                    .build();
            // Some versions of Nacos begin the YAML with a tag that names a Java class. Remove that tag.
            String plain = yaml.replaceFirst("^!!\\S+", "");
            checkSize(new Parse(settings).parseReader(yamlReader.apply(plain)));
            root = new Load(settings).loadFromReader(yamlReader.apply(plain));
        } catch (YamlEngineException e) {
            throw refusal(METADATA + " is no valid YAML");
        }
        if (!(root instanceof Map<?, ?> map && map.get("metadata") instanceof List<?> items)) {
            throw refusal(METADATA + " has no list \"metadata\"");
        }
        Map<String, Map<?, ?>> described = new HashMap<>();
        for (Object item : items) {
            Map<?, ?> fields = item instanceof Map<?, ?> given ? given : Map.of();
            described.put(text(fields, "group") + "/" + text(fields, "dataId"), fields);
        }
        return described;
    }

    /// Rejects YAML that would use too much memory when loaded. Two bytes of YAML, which compress
    /// to almost nothing, can become an object of hundreds of bytes, and an alias can copy a text
    /// of any length.
    private static void checkSize(Iterable<Event> parts) {
        int count = 0;
        int depth = 0;
        for (Event part : parts) {
            if (part instanceof AliasEvent) {
                throw refusal(METADATA + " has an alias: write its value out");
            }
            depth += part instanceof CollectionStartEvent ? 1 : part instanceof CollectionEndEvent ? -1 : 0;
            if (++count > YAML_PARTS_MAX || depth > YAML_DEPTH_MAX) {
                throw refusal(METADATA + " has more than the descriptions of " + FILES_MAX + " files");
            }
        }
    }

    private static String text(Map<?, ?> fields, String name) {
        return fields.get(name) instanceof String text ? text : "";
    }

    private static IllegalArgumentException refusal(String reason) {
        return new IllegalArgumentException("the archive is no valid export of Nacos: " + reason);
    }

    /// Returns an archive that Nacos reads from version 1.4.2 on.
    public static byte[] pack(List<Entry> entries) {
        List<Map<String, String>> items = new ArrayList<>();
        for (Entry each : entries) {
            items.add(new TreeMap<>(Map.of(
                    "group", each.group,
                    "dataId", each.dataId,
                    "type", each.type,
                    "appName", each.app,
                    "desc", each.description)));
        }
        var settings =
                DumpSettings.builder().setDefaultFlowStyle(FlowStyle.BLOCK).build();
        return zip(entries, METADATA, new Dump(settings).dumpToString(Map.of("metadata", items)));
    }

    /// Returns an archive in the first version of the format, which has no types and descriptions.
    public static byte[] packFirstVersion(List<Entry> entries) {
        String apps = entries.stream()
                .filter(each -> !each.app.isEmpty())
                .map(each -> appKey(each.group, each.dataId) + "=" + each.app + "\r\n")
                .collect(Collectors.joining());
        return zip(entries, FIRST_METADATA, apps);
    }

    private static String appKey(String group, String dataId) {
        return group + "." + dataId.replaceFirst("\\.([^.]*)$", "~$1") + ".app";
    }

    private static byte[] zip(List<Entry> entries, String metadataName, String metadata) {
        var bytes = new ByteArrayOutputStream();
        try (var zip = new ZipOutputStream(bytes)) {
            for (Entry each : entries) {
                zip.putNextEntry(new ZipEntry(each.path()));
                zip.write(each.content.getBytes(UTF_8));
            }
            if (!metadata.isEmpty()) {
                zip.putNextEntry(new ZipEntry(metadataName));
                zip.write(metadata.getBytes(UTF_8));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }
}
