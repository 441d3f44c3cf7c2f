package io.althing.platform.gateway;

import com.google.gson.JsonParseException;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import io.althing.platform.error.RequestException;
import io.althing.platform.expansion.JsonText;
import io.althing.platform.scope.WorkCancelledException;
import io.althing.store.data.Limit;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;

/// Validates JSON strictly before a lenient parser reads it. It also refuses duplicate names in an
/// object, because parsers disagree on which value wins, and nesting that is deeper than any
/// message needs.
final class StrictJson {
    @Limit(of = "nesting of a JSON request", per = Limit.Per.REQUEST)
    private static final int DEPTH_MAX = 64;

    private StrictJson() {}

    /// Checks that a text is a sequence of valid JSON objects.
    ///
    /// @throws JsonParseException if it is not, or if it has a duplicate name or too many elements
    static void check(String text) {
        try (JsonReader reader = JsonText.ofRequest(text).tokens()) {
            reader.setNestingLimit(DEPTH_MAX);
            while (true) {
                // Peek leniently, because a strict reader does not accept a second top-level object.
                reader.setStrictness(Strictness.LENIENT);
                JsonToken next = reader.peek();
                if (next == JsonToken.END_DOCUMENT) {
                    return;
                }
                if (next != JsonToken.BEGIN_OBJECT) {
                    throw new JsonParseException("an object is expected, not " + next);
                }
                reader.setStrictness(Strictness.STRICT);
                value(reader);
            }
        } catch (WorkCancelledException e) {
            throw e;
        } catch (RequestException e) {
            throw new JsonParseException(e.getMessage(), e);
        } catch (IOException | IllegalStateException e) {
            throw new JsonParseException(e.getMessage(), e);
        }
    }

    private static void value(JsonReader reader) throws IOException {
        switch (reader.peek()) {
            case BEGIN_OBJECT -> object(reader);
            case BEGIN_ARRAY -> {
                reader.beginArray();
                while (reader.hasNext()) {
                    value(reader);
                }
                reader.endArray();
            }
            case STRING -> requireUnicode(reader.nextString());
            case NUMBER, BOOLEAN, NULL -> reader.skipValue();
            case NAME, END_OBJECT, END_ARRAY, END_DOCUMENT ->
                throw new JsonParseException("a value is expected at " + reader.getPath());
        }
    }

    /// Refuses a string with a lone surrogate, which cannot be encoded as UTF-8.
    private static void requireUnicode(String text) {
        boolean hasLoneSurrogate = text.codePoints().anyMatch(point -> point >= 0xD800 && point <= 0xDFFF);
        if (hasLoneSurrogate) {
            throw new JsonParseException("a string is not valid Unicode");
        }
    }

    private static void object(JsonReader reader) throws IOException {
        Set<String> names = new HashSet<>();
        reader.beginObject();
        while (reader.hasNext()) {
            String name = reader.nextName();
            requireUnicode(name);
            if (!names.add(name)) {
                throw new JsonParseException("duplicate name \"" + name + "\"");
            }
            value(reader);
        }
        reader.endObject();
    }
}
