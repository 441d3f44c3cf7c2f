package io.althing.feature.kubernetes.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.protobuf.WireFormat;
import io.althing.feature.kubernetes.object.ObjectJson;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.Function;

/// Writes OpenAPI 2 as the message `openapi.v2.Document` of gnostic, with the parts that Kubernetes'
/// clients read: types, descriptions, operations, their parameters, and extensions.
final class SwaggerProtobuf {
    private static final Map<String, Integer> METHODS = Map.of("get", 2, "put", 3, "post", 4, "delete", 5, "patch", 8);

    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    private SwaggerProtobuf() {}

    private static SwaggerProtobuf message() {
        return new SwaggerProtobuf();
    }

    static byte[] document(JsonNode document) {
        JsonNode info = document.path("info");
        return message()
                .text(1, document.path("swagger"))
                .add(2, message().text(1, info.path("title")).text(2, info.path("version")))
                .add(8, message().named(2, document.path("paths"), SwaggerProtobuf::path))
                .add(9, message().named(1, document.path("definitions"), SwaggerProtobuf::schema))
                .bytes
                .toByteArray();
    }

    private static SwaggerProtobuf path(JsonNode path) {
        SwaggerProtobuf item = message();
        path.properties().forEach(each -> {
            Integer number = METHODS.get(each.getKey());
            if (number != null) {
                item.add(number, operation(each.getValue()));
            }
        });
        return item.parameters(9, path);
    }

    private static SwaggerProtobuf operation(JsonNode operation) {
        SwaggerProtobuf result = message();
        operation.path("consumes").forEach(each -> result.text(7, each));
        SwaggerProtobuf responses = message()
                .named(
                        1,
                        operation.path("responses"),
                        response -> message()
                                .add(
                                        1,
                                        message()
                                                .text(1, response.path("description"))
                                                .add(2, message().add(1, schema(response.path("schema"))))));
        return result.parameters(8, operation).add(9, responses).extensions(13, operation);
    }

    private SwaggerProtobuf parameters(int number, JsonNode holder) {
        for (JsonNode each : holder.path("parameters")) {
            boolean isRequired = each.path("required").asBoolean();
            SwaggerProtobuf plain =
                    message().flag(1, isRequired).text(2, each.path("in")).text(4, each.path("name"));
            SwaggerProtobuf parameter = switch (each.path("in").asText()) {
                case "body" ->
                    message()
                            .add(
                                    1,
                                    message()
                                            .text(2, each.path("name"))
                                            .text(3, each.path("in"))
                                            .flag(4, isRequired)
                                            .add(5, schema(each.path("schema"))));
                case "query" -> message().add(2, message().add(3, plain.text(6, each.path("type"))));
                default -> message().add(2, message().add(4, plain.text(5, each.path("type"))));
            };
            add(number, message().add(1, parameter));
        }
        return this;
    }

    private static SwaggerProtobuf schema(JsonNode schema) {
        SwaggerProtobuf result = message()
                .text(1, schema.path("$ref"))
                .text(2, schema.path("format"))
                .text(4, schema.path("description"));
        schema.path("required").forEach(each -> result.text(19, each));
        if (schema.path("additionalProperties").isObject()) {
            result.add(21, message().add(1, schema(schema.get("additionalProperties"))));
        }
        if (schema.has("type")) {
            result.add(22, message().text(1, schema.get("type")));
        }
        if (schema.has("items")) {
            result.add(23, message().add(1, schema(schema.get("items"))));
        }
        if (!schema.path("properties").isEmpty()) {
            result.add(25, message().named(1, schema.get("properties"), SwaggerProtobuf::schema));
        }
        return result.extensions(31, schema);
    }

    /// Writes the `x-` extensions. Their values must be YAML, and JSON is valid YAML.
    private SwaggerProtobuf extensions(int number, JsonNode holder) {
        for (var each : holder.properties()) {
            if (each.getKey().startsWith("x-") && !each.getKey().equals("x-kubernetes-validations")) {
                add(
                        number,
                        message()
                                .text(1, TextNode.valueOf(each.getKey()))
                                .add(2, message().add(2, ObjectJson.bytes(each.getValue()))));
            }
        }
        return this;
    }

    private SwaggerProtobuf named(int number, JsonNode map, Function<JsonNode, SwaggerProtobuf> writer) {
        map.properties()
                .forEach(each -> add(
                        number,
                        message().text(1, TextNode.valueOf(each.getKey())).add(2, writer.apply(each.getValue()))));
        return this;
    }

    private SwaggerProtobuf text(int number, JsonNode text) {
        return text.isTextual() ? add(number, text.asText().getBytes(StandardCharsets.UTF_8)) : this;
    }

    private SwaggerProtobuf flag(int number, boolean isSet) {
        return isSet ? varint(number << 3).varint(1) : this;
    }

    private SwaggerProtobuf add(int number, SwaggerProtobuf message) {
        return add(number, message.bytes.toByteArray());
    }

    private SwaggerProtobuf add(int number, byte[] content) {
        varint((number << 3) | WireFormat.WIRETYPE_LENGTH_DELIMITED)
                .varint(content.length)
                .bytes
                .writeBytes(content);
        return this;
    }

    private SwaggerProtobuf varint(int value) {
        int rest = value;
        for (; rest >= 0x80; rest >>>= 7) {
            bytes.write(rest | 0x80);
        }
        bytes.write(rest);
        return this;
    }
}
