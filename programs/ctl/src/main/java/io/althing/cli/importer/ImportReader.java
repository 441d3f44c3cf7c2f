package io.althing.cli.importer;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import io.althing.client.kv.Bytes;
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

    /// Each object has its own parser, which must leave the input open. The cluster limits values.
    private static final JsonFactory PARSERS = JsonFactory.builder()
            .disable(StreamReadFeature.AUTO_CLOSE_SOURCE)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(Integer.MAX_VALUE)
                    .build())
            .build();

    private final SingleLineReader singleLineReader;
    private JsonParser json;
    private boolean isInList;
    private boolean hasMore;

    public ImportReader(Reader in) throws IOException {
        this.singleLineReader = new SingleLineReader(in);
        this.json = PARSERS.createParser(singleLineReader);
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
        } catch (JsonProcessingException e) {
            // The parser's message can quote the input, which may be secret.
            throw e.getOriginalMessage().startsWith("Unexpected end-of-input") ? cutOff() : bad("invalid JSON object");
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

    private ImportFormatException bad(String what) {
        return new ImportFormatException(singleLineReader.line(), what);
    }

    private void requireObject() throws ImportFormatException {
        if (!json.hasToken(JsonToken.START_OBJECT)) {
            throw bad("invalid JSON object");
        }
    }

    private @Nullable ImportEntry begin() throws IOException, ImportFormatException {
        json = PARSERS.createParser(singleLineReader);
        json.nextToken();
        hasMore = false;
        requireObject();
        Map<String, String> fields = new HashMap<>();
        boolean isAnswer = false;
        while (json.nextValue() != JsonToken.END_OBJECT) {
            String name = json.currentName();
            if (name.equals(LIST) && json.hasToken(JsonToken.START_ARRAY)) {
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
        JsonToken kind = json.currentToken();
        if (kind == JsonToken.VALUE_STRING || kind.isNumeric() && name.equals("lease")) {
            fields.put(name, json.getText());
        } else {
            json.skipChildren();
        }
    }

    private void end() throws IOException, ImportFormatException {
        singleLineReader.hold(true);
        boolean isAlone = isAtEnd();
        singleLineReader.hold(false);
        if (!isAlone) {
            throw bad("unexpected text after an object: each object must begin on a new line");
        }
    }

    private boolean isAtEnd() throws IOException {
        try {
            return json.nextToken() == null;
        } catch (JsonProcessingException _) {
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
        if (json.nextToken() == JsonToken.END_ARRAY) {
            while (json.nextValue() != JsonToken.END_OBJECT) {
                if (json.currentName().equals("more")) {
                    hasMore = json.getBooleanValue();
                } else {
                    json.skipChildren();
                }
            }
            isInList = false;
            end();
            return null;
        }
        Map<String, String> fields = new HashMap<>();
        requireObject();
        while (json.nextValue() != JsonToken.END_OBJECT) {
            field(json.currentName(), fields);
        }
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
