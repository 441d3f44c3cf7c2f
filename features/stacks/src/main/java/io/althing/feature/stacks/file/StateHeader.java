package io.althing.feature.stacks.file;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonToken;
import io.althing.format.json.JsonTrees;
import io.althing.store.data.Bytes;
import io.althing.store.data.Digests;
import java.io.BufferedWriter;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;

/// The facts that the cluster extracts from a Terraform state. They are also available if OpenTofu
/// has encrypted the state, because it leaves the lineage and the serial readable.
///
/// @param resources the number of instances of resources and data sources that are readable
/// @param digest the SHA-256 hash of the whole state
public record StateHeader(String lineage, long serial, int resources, long sizeBytes, Bytes digest) {
    /// Reads a state to its end and returns its header.
    ///
    /// @throws IllegalArgumentException if the state is not JSON with a lineage and a serial. The
    ///     message contains no part of the state
    public static StateHeader of(InputStream state) {
        var measured = new Measured(state);
        String[] found = {"", ""};
        int[] resources = {0};
        try {
            var json = new StateScanner(measured);
            json.fields(key -> {
                switch (key) {
                    case "lineage" -> found[0] = json.peek() == JsonToken.VALUE_STRING ? json.scalar() : skip(json);
                    case "serial" -> found[1] = json.scalar();
                    case "resources" -> json.elements(() -> resources[0] += countInstances(json));
                    default -> json.skipValue();
                }
            });
            if (json.hasMore()) {
                throw new IOException("there is more data after the state's JSON object");
            }
        } catch (IOException e) {
            throw new IllegalArgumentException("the state is not complete, valid JSON: send it again", e);
        }
        if (found[0].isEmpty() || !found[1].matches("[0-9]{1,18}")) {
            throw new IllegalArgumentException("this is not a Terraform state: it needs a lineage and a serial");
        }
        return new StateHeader(
                found[0], Long.parseLong(found[1]), resources[0], measured.bytes, Bytes.wrap(measured.hash.digest()));
    }

    private static String skip(StateScanner json) throws IOException {
        json.skipValue();
        return "";
    }

    private static int countInstances(StateScanner json) throws IOException {
        int[] count = {0};
        json.fields(key -> {
            if (key.equals("instances")) {
                json.elements(() -> {
                    json.skipValue();
                    count[0]++;
                });
            } else {
                json.skipValue();
            }
        });
        return count[0];
    }

    /// Copies a state to `target`, and replaces its serial in the copy.
    ///
    /// @throws IllegalArgumentException if OpenTofu has encrypted the state, because the encrypted
    ///     part contains the serial too
    public static void copy(InputStream state, long serial, OutputStream target) throws IOException {
        var json = new StateScanner(state);
        var text = new BufferedWriter(new OutputStreamWriter(target, StandardCharsets.UTF_8));
        var out = JsonTrees.generator(text, true);
        out.writeStartObject();
        json.fields(key -> {
            if (key.equals("encrypted_data")) {
                throw new IllegalArgumentException("OpenTofu has encrypted this state with its serial, so the cluster"
                        + " cannot restore it: use `ctl state pull --version`, `policy --allow-push` and `push`");
            }
            out.writeFieldName(key);
            if (key.equals("serial")) {
                json.skipValue();
                out.writeNumber(serial);
            } else {
                copyValue(json, out);
            }
        });
        out.writeEndObject();
        out.writeRaw('\n');
        out.flush();
    }

    private static void copyValue(StateScanner json, JsonGenerator out) throws IOException {
        switch (json.peek()) {
            case START_OBJECT -> {
                out.writeStartObject();
                json.fields(key -> {
                    out.writeFieldName(key);
                    copyValue(json, out);
                });
                out.writeEndObject();
            }
            case START_ARRAY -> {
                out.writeStartArray();
                json.elements(() -> copyValue(json, out));
                out.writeEndArray();
            }
            case VALUE_STRING -> out.writeString(json.scalar());
            default -> out.writeRawValue(json.scalar());
        }
    }

    private static final class Measured extends FilterInputStream {
        final MessageDigest hash = Digests.sha256();
        long bytes;

        Measured(InputStream source) {
            super(source);
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            int count = super.read(target, offset, length);
            if (count > 0) {
                hash.update(target, offset, count);
                bytes += count;
            }
            return count;
        }
    }
}
