package io.althing.platform.gateway;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import io.althing.format.json.InvalidJsonException;
import io.althing.format.json.JsonDialect;
import io.althing.format.json.JsonTrees;
import io.althing.platform.error.RequestException;
import io.althing.platform.expansion.JsonText;
import io.althing.platform.scope.WorkCancelledException;
import io.althing.store.data.Limit;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Validates JSON strictly before a lenient parser reads it. It also refuses duplicate names in an
/// object, because parsers disagree on which value wins, and nesting that is deeper than any
/// message needs.
final class StrictJson {
    @Limit(of = "nesting of a JSON request", per = Limit.Per.REQUEST)
    private static final int DEPTH_MAX = 64;

    private StrictJson() {}

    /// Parses a sequence of valid JSON objects.
    ///
    /// @throws InvalidJsonException if it is not, or if it has a duplicate name or too many elements
    static List<JsonNode> parse(String text) {
        try (JsonParser in = JsonDialect.STRICT.tokens(JsonText.ofRequest(text))) {
            in.enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);
            List<JsonNode> objects = new ArrayList<>();
            while (in.nextToken() != null) {
                objects.add(JsonTrees.asObject(JsonDialect.value(in)));
                checkDepth(objects.getLast(), 1);
            }
            return objects;
        } catch (WorkCancelledException e) {
            throw e;
        } catch (RequestException e) {
            throw new InvalidJsonException(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            throw new InvalidJsonException(e);
        }
    }

    private static void checkDepth(JsonNode value, int depth) {
        if (value.isContainerNode() && depth > DEPTH_MAX) {
            throw new InvalidJsonException("it has more than " + DEPTH_MAX + " levels of nesting");
        }

        value.forEach(each -> checkDepth(each, depth + 1));
    }
}
