package io.althing.platform.expansion;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.format.json.InvalidJsonException;
import io.althing.format.json.JsonDialect;
import io.althing.platform.scope.WorkScope;
import java.io.FilterReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;

/// The reader through which a member passes JSON to a parser. Each read checks whether the current
/// [WorkScope] was cancelled, so parsing that takes too long can be stopped. Not thread-safe.
public final class JsonText extends FilterReader {
    private JsonText(Reader source) {
        super(source);
    }

    /// Returns the reader for the JSON of a request, which must be within the limits of
    /// [Expansion].
    ///
    /// @throws RequestException if the text has too many elements or levels of nesting
    public static JsonText ofRequest(String text) {
        new Expansion().countJson(text);
        return ofLimited(text);
    }

    /// Returns the reader for JSON whose elements are limited in another way, such as stored data
    /// or a configuration file.
    public static JsonText ofLimited(String text) {
        return new JsonText(new StringReader(text));
    }

    /// Works like [#ofLimited(String)] for a stream of UTF-8.
    public static JsonText ofLimited(InputStream utf8) {
        return new JsonText(new InputStreamReader(utf8, StandardCharsets.UTF_8));
    }

    /// Works like [#ofLimited(String)] for a parser that decodes the bytes itself.
    public static InputStream ofLimited(byte[] json) {
        return Expansion.checked(json);
    }

    /// Parses the whole text leniently. An empty text is JSON's null.
    ///
    /// @throws InvalidJsonException if the text is not one JSON value
    public JsonNode tree() {
        return JsonDialect.LENIENT.parse(this);
    }

    @Override
    public int read(char[] buffer, int offset, int length) throws IOException {
        WorkScope.checkpoint();
        return super.read(buffer, offset, length);
    }
}
