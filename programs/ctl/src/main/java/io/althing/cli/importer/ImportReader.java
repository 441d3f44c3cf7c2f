package io.althing.cli.importer;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.MalformedJsonException;
import io.althing.client.kv.Bytes;
import java.io.EOFException;
import java.io.IOException;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reads keys and values one by one, from an input of any size. It accepts objects in the format of
/// `get -o json`, and range responses of `etcdctl get -w json` and of the JSON gateway, which have
/// keys and values in base64.
public final class ImportReader implements AutoCloseable {
    private static final String LIST = "kvs";

    private final SingleLineReader singleLineReader;
    private JsonReader json;
    private boolean isInList;
    private boolean hasMore;

    public ImportReader(Reader in) {
        this.singleLineReader = new SingleLineReader(in);
        this.json = new JsonReader(singleLineReader);
    }

    /// Returns the next key, or null at the end.
    public @Nullable ImportEntry next() throws IOException, ImportFormatException {
        try {
            while (isInList || singleLineReader.hasMore()) {
                ImportEntry importEntry = isInList ? nextOfList() : begin();
                if (importEntry != null) {
                    return importEntry;
                }
            }
            return null;
        } catch (MalformedJsonException | IllegalStateException e) {
            String reason = reason(e);
            throw reason.startsWith(" (Unterminated") && !singleLineReader.hasMore()
                    ? cutOff()
                    : bad("invalid JSON object" + reason);
        } catch (EOFException _) {
            throw cutOff();
        } catch (CharacterCodingException _) {
            throw bad("invalid UTF-8 in this or one of the next lines");
        }
    }

    /// Returns whether the last range response was truncated by a limit, as its field `more`
    /// indicates.
    public boolean lacksKeys() {
        return hasMore;
    }

    private ImportFormatException cutOff() {
        return bad("the input is incomplete: it ends in the middle of an object");
    }

    /// Returns the parser's error message without its line number. The parser counts lines within
    /// one object, whereas our messages count lines in the whole input.
    private static String reason(Exception failure) {
        String all = String.valueOf(failure.getMessage());
        String first = all.split(" at line ", 2)[0];
        return first.startsWith("Use JsonReader") ? "" : " (" + first + ")";
    }

    private ImportFormatException bad(String what) {
        return new ImportFormatException(singleLineReader.line(), what);
    }

    private @Nullable ImportEntry begin() throws IOException, ImportFormatException {
        json = new JsonReader(singleLineReader);
        json.setStrictness(Strictness.STRICT);
        hasMore = false;
        json.beginObject();
        Map<String, String> fields = new HashMap<>();
        boolean isAnswer = false;
        while (json.hasNext()) {
            String name = json.nextName();
            if (name.equals(LIST) && json.peek() == JsonToken.BEGIN_ARRAY) {
                json.beginArray();
                isInList = true;
                return null;
            }
            isAnswer |= name.equals("header");
            field(name, fields);
        }
        end();
        return isAnswer ? null : entry(fields);
    }

    private void field(String name, Map<String, String> fields) throws IOException {
        JsonToken kind = json.peek();
        if (kind == JsonToken.STRING || kind == JsonToken.NUMBER && name.equals("lease")) {
            fields.put(name, json.nextString());
        } else {
            json.skipValue();
        }
    }

    private void end() throws IOException, ImportFormatException {
        json.endObject();
        singleLineReader.hold(true);
        boolean isAlone = isAtEnd();
        singleLineReader.hold(false);
        if (!isAlone) {
            throw bad("unexpected text after an object: each object must begin on a new line");
        }
    }

    private boolean isAtEnd() throws IOException {
        try {
            return json.peek() == JsonToken.END_DOCUMENT;
        } catch (MalformedJsonException _) {
            return false;
        }
    }

    private ImportEntry entry(Map<String, String> fields) throws ImportFormatException {
        if (fields.containsKey("event")) {
            throw bad("this is an event of `watch` or `log`, not a key in the format of `get --prefix -o json`");
        }
        Bytes key = bytes("key", fields);
        if (key.isEmpty()) {
            throw bad("the key is empty");
        }
        return new ImportEntry(singleLineReader.line(), key, bytes("value", fields), fields.containsKey("lease"));
    }

    private Bytes bytes(String name, Map<String, String> fields) throws ImportFormatException {
        String text = fields.get(name);
        String encoded = fields.get(name + "Base64");
        if (text == null && encoded == null) {
            throw bad("the object has neither a text \"" + name + "\" nor a \"" + name
                    + "Base64\"; `get --prefix -o json` writes both of a key and its value");
        }
        return text == null ? decoded(name + "Base64", String.valueOf(encoded)) : text(name, text);
    }

    private Bytes text(String name, String text) throws ImportFormatException {
        try {
            ByteBuffer encoded = StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(text));
            byte[] bytes = new byte[encoded.remaining()];
            encoded.get(bytes);
            return Bytes.of(bytes);
        } catch (CharacterCodingException _) {
            throw bad("\"" + name + "\" contains an incomplete surrogate pair: write it as \"" + name + "Base64\"");
        }
    }

    private Bytes decoded(String name, String text) throws ImportFormatException {
        try {
            return Bytes.of(Base64.getDecoder().decode(text));
        } catch (IllegalArgumentException _) {
            throw bad("\"" + name + "\" is not valid base64");
        }
    }

    /// Reads the next entry of a range response's `kvs` list, or returns null at the end of the
    /// list. A missing value counts as empty, because etcd omits empty values.
    private @Nullable ImportEntry nextOfList() throws IOException, ImportFormatException {
        if (!json.hasNext()) {
            json.endArray();
            while (json.hasNext()) {
                if (json.nextName().equals("more")) {
                    hasMore = json.nextBoolean();
                } else {
                    json.skipValue();
                }
            }
            isInList = false;
            end();
            return null;
        }
        Map<String, String> fields = new HashMap<>();
        json.beginObject();
        while (json.hasNext()) {
            field(json.nextName(), fields);
        }
        json.endObject();
        String key = fields.get("key");
        if (key == null || key.isEmpty()) {
            throw bad("an entry of \"" + LIST + "\" has no key in base64");
        }
        boolean hadLease = !fields.getOrDefault("lease", "0").equals("0");
        return new ImportEntry(
                singleLineReader.line(),
                decoded("key", key),
                decoded("value", fields.getOrDefault("value", "")),
                hadLease);
    }

    @Override
    public void close() throws IOException {
        singleLineReader.close();
    }
}
