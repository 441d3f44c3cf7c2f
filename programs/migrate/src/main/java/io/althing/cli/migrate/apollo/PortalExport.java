package io.althing.cli.migrate.apollo;

import static io.althing.cli.migrate.JsonServer.text;
import static io.althing.cli.migrate.database.ConfigPrefix.DEFAULT;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.cli.migrate.JsonServer;
import io.althing.cli.terminal.EscapedText;
import io.althing.client.config.ConfigFile;
import io.althing.format.json.InvalidJsonException;
import io.althing.format.json.JsonDialect;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/// Reads the ZIP files that Apollo's portal exports. A namespace is a list of items in JSON at
/// `[OWNER/]APP/ENVIRONMENT/APP+CLUSTER+NAMESPACE`, and `APP+NAMESPACE.appnamespace.metadata` says whether
/// it is public.
final class PortalExport {
    static final String EMPTY_NAMESPACES = "empty files, and empty namespaces outside the default cluster";
    static final String EMPTY_ADVICE = "they count as never released, so clients inherit from other namespaces";

    private static final int ENTRY_BYTES_MAX = 16 << 20;

    private PortalExport() {}

    static void read(Path file, ApolloData data) throws IOException {
        List<JsonNode> declarations = new ArrayList<>();
        String path = "";
        try (var zip = new ZipFile(file.toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                path = entry.getName().replace('\\', '/');
                if (path.endsWith(".appnamespace.metadata")) {
                    declarations.add(json(zip, entry));
                } else if (!entry.isDirectory() && !path.matches(".*(/app|\\.cluster)\\.metadata")) {
                    addNamespace(zip, entry, path.split("/", -1), data);
                }
            }
        } catch (IOException | InvalidJsonException e) {
            throw new IOException(
                    file + " is no valid export of Apollo: " + (path.isEmpty() ? "" : EscapedText.cell(path) + ": ")
                            + e.getMessage(),
                    e);
        }
        if (data.environments().isEmpty()) {
            throw new IOException(file + " is no valid export of Apollo: it has no namespace");
        }
        for (JsonNode each : declarations) {
            for (String environment : text(each, "isPublic").equals("true") ? data.environments() : List.<String>of()) {
                data.addPublic(environment, text(each, "appId"), text(each, "name"));
            }
        }
    }

    private static void addNamespace(ZipFile zip, ZipEntry entry, String[] path, ApolloData data) throws IOException {
        String[] names = path[path.length - 1].split("\\+", -1);
        if (path.length < 3 || path.length > 4 || names.length != 3 || !names[0].equals(path[path.length - 3])) {
            throw new IOException("it is not at APP/ENVIRONMENT/APP+CLUSTER+NAMESPACE");
        }
        JsonNode content = json(zip, entry);
        Map<String, String> items = new TreeMap<>();
        // The file of a namespace without items is empty. Comments and blank lines are items without a key.
        for (JsonNode item : content.isNull() ? List.<JsonNode>of() : JsonServer.list(content, "items")) {
            if (!text(item, "key").isEmpty()) {
                items.put(text(item, "key"), text(item, "value"));
            }
        }
        String name = names[2].replaceFirst("\\.properties$", "");
        // Apollo creates a namespace in every cluster, and an export does not show that it was never released. An
        // empty release would hide the default cluster's items, or the file of a public namespace.
        if (items.isEmpty() && !(names[1].equals(DEFAULT) && ApolloData.format(name) == ConfigFile.Format.PROPERTIES)) {
            return;
        }
        data.addNamespace(path[path.length - 2], names[0], names[1], name, items);
    }

    /// Reads an entry as JSON. It verifies the entry's checksum itself, because `ZipFile` does not.
    private static JsonNode json(ZipFile zip, ZipEntry entry) throws IOException {
        byte[] bytes;
        try (InputStream in = zip.getInputStream(entry)) {
            bytes = in.readNBytes(ENTRY_BYTES_MAX);
        }
        var sum = new CRC32();
        sum.update(bytes);
        if (sum.getValue() != entry.getCrc()) {
            throw new IOException("it is damaged, or has more than " + ENTRY_BYTES_MAX + " bytes");
        }
        return JsonDialect.LENIENT.parse(
                UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
    }
}
