package io.althing.feature.stacks.file;

import com.google.gson.stream.JsonToken;
import com.google.gson.stream.JsonWriter;
import io.althing.store.data.Bytes;
import java.io.BufferedWriter;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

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
        var json = new StateScanner(measured);
        String[] found = {"", ""};
        int[] resources = {0};
        try {
            json.fields(key -> {
                switch (key) {
                    case "lineage" -> found[0] = json.peek() == JsonToken.STRING ? json.nextString() : skip(json);
                    case "serial" -> found[1] = json.scalar();
                    case "resources" -> json.elements(() -> resources[0] += countInstances(json));
                    default -> json.skipValue();
                }
            });
            if (json.peek() != JsonToken.END_DOCUMENT) {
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
        var out = new JsonWriter(text);
        out.setIndent("  ");
        out.beginObject();
        json.fields(key -> {
            if (key.equals("encrypted_data")) {
                throw new IllegalArgumentException("OpenTofu has encrypted this state with its serial, so the cluster"
                        + " cannot restore it: use `ctl state pull --version`, `policy --allow-push` and `push`");
            }
            out.name(key);
            if (key.equals("serial")) {
                json.skipValue();
                out.value(serial);
            } else {
                copyValue(json, out);
            }
        });
        out.endObject();
        text.write('\n');
        text.flush();
    }

    private static void copyValue(StateScanner json, JsonWriter out) throws IOException {
        switch (json.peek()) {
            case BEGIN_OBJECT -> {
                out.beginObject();
                json.fields(key -> copyValue(json, out.name(key)));
                out.endObject();
            }
            case BEGIN_ARRAY -> {
                out.beginArray();
                json.elements(() -> copyValue(json, out));
                out.endArray();
            }
            case STRING -> out.value(json.nextString());
            default -> out.jsonValue(json.scalar());
        }
    }

    static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has SHA-256", e);
        }
    }

    private static final class Measured extends FilterInputStream {
        final MessageDigest hash = sha256();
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
