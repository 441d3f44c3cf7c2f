package io.althing.cli.terminal;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import io.althing.format.json.JsonDialect;
import java.io.IOException;
import java.io.StringReader;

/// Parses JSON without an `ObjectMapper`, whose creation takes longer than most commands.
public final class JsonInput {

    private JsonInput() {}

    /// Parses a JSON value.
    ///
    /// @throws IllegalArgumentException if the text is not JSON
    public static JsonNode parse(String text) {
        try (JsonParser in = JsonDialect.STRICT.tokens(new StringReader(text))) {
            in.nextToken();
            return JsonDialect.value(in);
        } catch (IOException e) {
            throw new IllegalArgumentException("the text is not JSON", e);
        }
    }
}
