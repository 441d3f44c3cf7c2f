package io.althing.protocol.rocketmq.remoting;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.format.json.InvalidJsonException;
import io.althing.format.json.JsonTrees;
import io.althing.platform.expansion.JsonText;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Reads and writes RocketMQ's dialect of JSON, in which the keys of a map can be objects. Input
/// that cannot be parsed causes an [IllegalArgumentException].
public final class RemotingJson {
    private RemotingJson() {}

    /// Encodes a value as JSON.
    ///
    /// @param value a map, a collection, a string, a number or a boolean
    public static String write(Object value) {
        return switch (value) {
            case Map<?, ?> map ->
                map.entrySet().stream()
                        .map(each -> write(each.getKey()) + ":" + write(each.getValue()))
                        .collect(Collectors.joining(",", "{", "}"));
            case Collection<?> list ->
                list.stream().map(RemotingJson::write).collect(Collectors.joining(",", "[", "]"));
            case String text -> JsonTrees.write(text);
            default -> value.toString();
        };
    }

    public static ObjectNode read(byte[] bytes) {
        String text = new String(bytes, StandardCharsets.UTF_8);

        try {
            if (JsonText.ofRequest(text).tree() instanceof ObjectNode object) {
                return object;
            }
        } catch (InvalidJsonException _) {
            // The text is not JSON. The exception below reports that.
        }
        throw new IllegalArgumentException("the request needs an object in JSON");
    }

    /// Returns a field as a string, or an empty string if the field is missing.
    public static String text(ObjectNode object, String name) {
        return object.path(name).asText("");
    }

    public static long number(ObjectNode object, String name, long otherwise) {
        String text = text(object, name);
        return text.isEmpty() ? otherwise : Long.parseLong(text);
    }

    /// Returns a field that holds an object, or an empty object if the field is missing.
    public static ObjectNode object(ObjectNode object, String name) {
        return object.get(name) instanceof ObjectNode value ? value : JsonTrees.object();
    }

    /// Returns the objects in an array field, or an empty list if the field is missing.
    public static List<ObjectNode> objects(ObjectNode object, String name) {
        List<JsonNode> all = object.get(name) instanceof ArrayNode array
                ? array.valueStream().toList()
                : List.of();
        return all.stream().filter(JsonNode::isObject).map(JsonTrees::asObject).toList();
    }
}
