package io.althing.cli.migrate.consul;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.althing.api.v1.MigrationItem;
import io.althing.cli.migrate.Inventory;
import io.althing.cli.migrate.JsonServer;
import io.althing.cli.migrate.initial.InitialItem;
import io.althing.format.json.JsonDialect;
import io.althing.format.json.JsonTrees;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.math.BigInteger;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.zip.GZIPInputStream;

/// Reads the files of `consul snapshot save` and of `consul kv export`.
public final class ConsulFiles {
    private static final int GZIP_FIRST_BYTE = 0x1F;
    private static final int BLOCK_BYTES = 512;
    private static final int SIZE_AT = 124;
    private static final int SIZE_DIGITS = 11;

    private ConsulFiles() {}

    /// Reads a snapshot or an export, and detects which of the two the file is.
    ///
    /// @param ifExport is called if the file is an export, which does not show the sessions that
    ///     hold keys
    /// @throws IOException if the file is damaged or does not come from Consul
    static ConsulData read(Path file, Inventory inventory, Runnable ifExport) throws IOException {
        try (var in = new BufferedInputStream(Files.newInputStream(file))) {
            in.mark(1);
            boolean isSnapshot = in.read() == GZIP_FIRST_BYTE;
            in.reset();
            if (isSnapshot) {
                return snapshot(archive(new GZIPInputStream(in)), inventory);
            }
            ConsulData data = export(file, in, inventory);
            ifExport.run();
            return data;
        } catch (IOException
                | IllegalStateException
                | IllegalArgumentException
                | DateTimeException
                | BufferUnderflowException e) {
            String reason = Objects.toString(e.getMessage(), "it ends too early")
                    .lines()
                    .findFirst()
                    .orElse("");
            throw new IOException(
                    file + " is damaged, or no file of `consul snapshot save` or `consul kv export`: " + reason, e);
        }
    }

    /// Returns the keys of a file of `consul kv export`.
    ///
    /// @throws IOException if the file is damaged, or has a key that the cluster cannot hold
    public static List<InitialItem> exportedKeys(Path file) throws IOException {
        List<ObjectNode> keys = read(file, new Inventory(), () -> {}).keys();
        List<Integer> lines = linesOfEntries(file);
        List<InitialItem> items = new ArrayList<>();
        for (ObjectNode key : keys) {
            String place = file + ":" + lines.get(items.size());
            if (JsonServer.text(key, "Key").startsWith("/")) {
                throw new IOException(place + ": the key begins with a slash, so no client can read it: rename it");
            }
            var item = MigrationItem.newBuilder()
                    .setName(ByteString.copyFromUtf8(JsonServer.text(key, "Key")))
                    .setFlags(Long.parseUnsignedLong(JsonServer.text(key, "Flags")))
                    .setValue(ByteString.copyFrom(Base64.getDecoder().decode(JsonServer.text(key, "Value"))));
            items.add(new InitialItem("consul", place, item.build()));
        }
        return items;
    }

    /// Returns the line on which each element of a list in JSON begins.
    private static List<Integer> linesOfEntries(Path file) throws IOException {
        List<Integer> lines = new ArrayList<>();
        try (JsonParser parser = new JsonFactory().createParser(file.toFile())) {
            parser.nextToken();
            while (parser.nextToken() == JsonToken.START_OBJECT) {
                lines.add(parser.currentTokenLocation().getLineNr());
                parser.skipChildren();
            }
        }
        return lines;
    }

    private static ConsulData export(Path file, InputStream in, Inventory inventory) throws IOException {
        var data = new ConsulData();
        var reader = new InputStreamReader(in, StandardCharsets.UTF_8.newDecoder());
        if (!(JsonDialect.STRICT.parse(reader) instanceof ArrayNode all)) {
            throw new IOException("it is not one list");
        }
        for (ObjectNode entry : ConsulData.objects(all)) {
            try {
                data.keys().add(exportedKey(entry));
            } catch (IllegalArgumentException e) {
                throw new IOException(
                        e.getMessage() + " at line "
                                + linesOfEntries(file).get(data.keys().size()),
                        e);
            }
        }
        inventory.mention(
                "tokens, policies, queries and the catalog", "an export has only keys: use a snapshot or --from");
        return data;
    }

    private static ObjectNode exportedKey(ObjectNode entry) {
        String flags = JsonServer.text(entry, "flags");
        if (JsonServer.text(entry, "key").isEmpty()
                || !entry.has("value")
                || !flags.matches("\\d{1,20}")
                || new BigInteger(flags).bitLength() > Long.SIZE) {
            throw new IllegalArgumentException("an entry lacks key, flags or value");
        }
        var key = JsonTrees.object();
        key.set("Key", entry.get("key"));
        key.set("Flags", entry.get("flags"));
        key.put(
                "Value",
                Base64.getEncoder().encodeToString(Base64.getDecoder().decode(JsonServer.text(entry, "value"))));
        return key;
    }

    /// Returns the files of a tar archive by name.
    private static Map<String, byte[]> archive(InputStream in) throws IOException {
        Map<String, byte[]> files = new TreeMap<>();
        for (byte[] header = in.readNBytes(BLOCK_BYTES);
                header.length == BLOCK_BYTES && header[0] != 0;
                header = in.readNBytes(BLOCK_BYTES)) {
            String text = new String(header, StandardCharsets.ISO_8859_1);
            int size = Integer.parseInt(
                    text.substring(SIZE_AT, SIZE_AT + SIZE_DIGITS).strip(), 8);
            files.put(text.split("\0", 2)[0], in.readNBytes(size));
            in.skipNBytes(Math.floorMod(-size, BLOCK_BYTES));
        }
        // Read to the end, so that gzip verifies its checksum.
        in.transferTo(OutputStream.nullOutputStream());
        return files;
    }

    private static ConsulData snapshot(Map<String, byte[]> files, Inventory inventory) throws IOException {
        byte[] state = files.get("state.bin");
        String sums = new String(files.getOrDefault("SHA256SUMS", new byte[0]), StandardCharsets.UTF_8);
        if (state == null || !sums.contains(sha256(state) + "  state.bin")) {
            throw new IOException("it has no state.bin with a matching hash");
        }
        var data = new ConsulData();
        ByteBuffer bytes = ByteBuffer.wrap(state);
        var values = new MessagePack(bytes);
        // Skip the header.
        values.next();
        while (bytes.hasRemaining()) {
            int type = bytes.get() & 0x7F;
            if (values.next() instanceof ObjectNode record) {
                add(type, record, data, inventory);
            }
        }
        return data;
    }

    /// Adds one record of a snapshot to the data.
    ///
    /// @param type the number of the record's message type in Consul's log. The types that are
    ///     ignored include indexes, deleted keys, coordinates, server settings and certificates of
    ///     the service mesh.
    private static void add(int type, ObjectNode record, ConsulData data, Inventory inventory) {
        switch (type) {
            case 0 -> data.registrations().add(record);
            case 2 -> data.keys().add(record);
            case 3 -> data.sessions().add(record);
            case 4, 17 -> data.tokens().add(record);
            case 7 -> data.queries().add(record);
            case 19 -> data.policies().add(record);
            case 23 -> data.roles().add(record);
            case 27 -> ConsulMigration.omitAuthMethod(record, inventory);
            default -> {}
        }
    }

    private static String sha256(byte[] bytes) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }
}
