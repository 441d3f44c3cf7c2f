package io.althing.feature.kubernetes.object;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.platform.expansion.JsonText;
import io.althing.platform.scope.WorkCancelledException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/// Helpers to parse, write and read objects as JSON trees. By convention, a tree that was passed to
/// other code is never modified: copy it first.
public final class ObjectJson {
    private static final int DEPTH_MAX = 200;

    public static final ObjectMapper MAPPER = JsonMapper.builder(JsonFactory.builder()
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxNestingDepth(DEPTH_MAX)
                            .build())
                    .build())
            // Parse all integers as longs, so that nodes with equal numbers are equal.
            .enable(DeserializationFeature.USE_LONG_FOR_INTS)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .nodeFactory(new CheckedNodes())
            .build();

    private ObjectJson() {}

    public static ObjectNode object() {
        return MAPPER.createObjectNode();
    }

    public static ArrayNode array() {
        return MAPPER.createArrayNode();
    }

    /// Parses any JSON value.
    ///
    /// @throws ApiStatusException 400 if the bytes are not valid JSON
    public static JsonNode parse(byte[] json) {
        try {
            return MAPPER.readTree(JsonText.ofLimited(json));
        } catch (JsonProcessingException e) {
            throw ApiStatusException.badRequest("the body is not valid JSON: " + e.getOriginalMessage());
        } catch (IOException e) {
            throw ApiStatusException.badRequest("the body is not valid JSON: " + e.getMessage());
        }
    }

    /// Parses a JSON object.
    ///
    /// @throws ApiStatusException 400 if the bytes are not a JSON object
    public static ObjectNode parseObject(byte[] json) {
        if (parse(json) instanceof ObjectNode object) {
            return object;
        }
        throw ApiStatusException.badRequest("the body must be a JSON object");
    }

    public static byte[] bytes(JsonNode node) {
        try {
            return MAPPER.writeValueAsBytes(node);
        } catch (JsonProcessingException e) {
            throw e.getCause() instanceof WorkCancelledException cancelled ? cancelled : new UncheckedIOException(e);
        }
    }

    /// Removes the fields whose value is the empty string, as Kubernetes omits them. The object is
    /// modified in place and returned.
    public static ObjectNode withoutEmptyTexts(ObjectNode object) {
        object.properties().removeIf(each -> "".equals(each.getValue().textValue()));
        return object;
    }

    /// Returns the items of an array as strings; an empty list if the node is missing.
    public static List<String> texts(JsonNode array) {
        List<String> texts = new ArrayList<>(array.size());
        array.forEach(each -> texts.add(each.asText()));
        return texts;
    }

    /// Returns the items of an array as a stream, which is empty if the node is missing.
    public static Stream<JsonNode> stream(JsonNode array) {
        return StreamSupport.stream(array.spliterator(), false);
    }

    /// Returns the fields of an object as strings, ordered by name; an empty map if the node is
    /// missing.
    public static Map<String, String> textMap(JsonNode object) {
        Map<String, String> texts = new TreeMap<>();
        object.properties()
                .forEach(each -> texts.put(each.getKey(), each.getValue().asText()));
        return texts;
    }
}
