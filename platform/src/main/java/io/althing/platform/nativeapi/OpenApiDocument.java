package io.althing.platform.nativeapi;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import io.althing.api.v1.MethodPolicy;
import io.althing.api.v1.Options;
import io.althing.format.json.JsonTrees;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Describes the JSON routes of the native API in [OpenAPI 3.0](https://spec.openapis.org/oas/v3.0.3).
/// The schemas follow [protobuf's JSON mapping](https://protobuf.dev/programming-guides/json/).
final class OpenApiDocument {
    private static final String ERROR = "Error";

    private static final String INTRODUCTION = """
            Each call is a POST with a JSON object. 64-bit numbers are strings, bytes are in Base64, and responses \
            leave out fields with zero values. Unknown fields and query parameters are refused.""";

    private static final String LOGIN = """
            While auth is on: POST a JSON object with `name` and `password` to /v3/auth/authenticate, and send the \
            `token` of the response.""";

    private final ProtoComments comments = new ProtoComments();
    private final Map<String, Object> schemas = new TreeMap<>();

    private OpenApiDocument() {}

    /// Builds the OpenAPI document as JSON.
    ///
    /// @param methods the gRPC methods, by the paths of their JSON routes
    static String of(SortedMap<String, MethodDescriptor> methods) {
        return JsonTrees.write(new OpenApiDocument().document(methods));
    }

    private Map<String, Object> document(SortedMap<String, MethodDescriptor> methods) {
        Map<String, Object> paths = new TreeMap<>();
        methods.forEach((path, method) -> paths.put(path, object("post", operation(path, method))));
        schemas.put(
                ERROR,
                objectSchema(object(
                        "code", object("type", "integer", "description", "The status code of gRPC."),
                        "message", object("type", "string"),
                        "details", object("type", "array", "items", object()))));
        var tags = methods.values().stream()
                .map(MethodDescriptor::getService)
                .distinct()
                .map(this::tag)
                .toList();
        var token = object("type", "http", "scheme", "bearer", "description", LOGIN);
        return object(
                "openapi",
                "3.0.3",
                "info",
                object("title", "Althing", "version", "v1", "description", INTRODUCTION),
                "security",
                List.of(object("token", List.of()), object()),
                "tags",
                tags,
                "paths",
                paths,
                "components",
                object("securitySchemes", object("token", token), "schemas", schemas));
    }

    private Map<String, Object> tag(ServiceDescriptor service) {
        String description = paragraphs(comments.of(service), comments.of(service.getFile()));
        return object("name", service.getName(), "description", description);
    }

    private Map<String, Object> operation(String path, MethodDescriptor method) {
        MethodPolicy policy = method.getOptions().getExtension(Options.method);
        Map<String, Object> response = schema(method.getOutputType());
        String success = "The response.";
        if (method.isServerStreaming()) {
            response = objectSchema(object("result", response, "error", reference(ERROR)));
            success = "A line for each response. If the stream fails, its last line has the error.";
        }
        String requests = method.isClientStreaming()
                ? "All requests of the stream, one object after the other. None can follow later."
                : "The request.";
        return object(
                "operationId", path.substring(NativeMethods.ROOT_PATH.length()).replace('/', '-'),
                "tags", List.of(method.getService().getName()),
                "description", paragraphs(comments.of(method), permission(policy)),
                "x-althing-method", method.getService().getFullName() + "/" + method.getName(),
                "x-althing-permission", object("access", policy.getAccess().name(), "keys", policy.getKeys()),
                "requestBody", body(requests, schema(method.getInputType())),
                "responses", object("200", body(success, response), "default", body("An error.", reference(ERROR))));
    }

    private static String permission(MethodPolicy policy) {
        String keys = policy.getKeys();
        return "Permission: "
                + switch (policy.getAccess()) {
                    case USER ->
                        keys.isEmpty()
                                ? "any user."
                                : "any user; the response needs READ on " + keys + " for each entry.";
                    case READ, WRITE -> policy.getAccess() + " on " + keys + ".";
                    case READ_WRITE -> "READ and WRITE on " + keys + ".";
                    case ROOT -> "the role root.";
                    case UNDECLARED, UNRECOGNIZED -> throw new IllegalArgumentException("such a method is not served");
                };
    }

    private Map<String, Object> schema(Descriptor message) {
        String name = message.getFullName();
        if (message.getFile().getPackage().equals("google.protobuf")) {
            // Types such as Timestamp have JSON forms of their own.
            return object("description", "The JSON form of " + name + ".");
        }
        if (!schemas.containsKey(name)) {
            // Register the schema before its fields are described, because a field can refer to the message itself.
            Map<String, Object> properties = object();
            schemas.put(name, described(objectSchema(properties), comments.of(message)));
            message.getFields().forEach(field -> properties.put(field.getName(), schema(field)));
        }
        return reference(name);
    }

    private Map<String, Object> schema(FieldDescriptor field) {
        Map<String, Object> schema;
        if (field.isMapField()) {
            FieldDescriptor value = field.getMessageType().findFieldByName("value");
            schema = object("type", "object", "additionalProperties", valueSchema(value));
        } else {
            schema = field.isRepeated() ? object("type", "array", "items", valueSchema(field)) : valueSchema(field);
        }
        return described(schema, comments.of(field));
    }

    private Map<String, Object> valueSchema(FieldDescriptor field) {
        return switch (field.getType()) {
            case STRING -> object("type", "string");
            case BOOL -> object("type", "boolean");
            case BYTES -> object("type", "string", "format", "byte");
            case INT32, SINT32, SFIXED32 -> object("type", "integer", "format", "int32");
            case UINT32, FIXED32 -> object("type", "integer", "format", "int64", "minimum", 0);
            case INT64, SINT64, SFIXED64 -> object("type", "string", "format", "int64");
            case UINT64, FIXED64 -> object("type", "string", "format", "uint64");
            case FLOAT -> object("type", "number", "format", "float");
            case DOUBLE -> object("type", "number", "format", "double");
            case ENUM -> schema(field.getEnumType());
            case MESSAGE, GROUP -> schema(field.getMessageType());
        };
    }

    private Map<String, Object> schema(EnumDescriptor type) {
        String values = type.getValues().stream()
                .filter(value -> !comments.of(value).isEmpty())
                .map(value -> "- `" + value.getName() + "`: " + comments.of(value))
                .collect(Collectors.joining("\n"));
        var names = type.getValues().stream().map(EnumValueDescriptor::getName).toList();
        schemas.put(
                type.getFullName(),
                described(object("type", "string", "enum", names), paragraphs(comments.of(type), values)));
        return reference(type.getFullName());
    }

    private static Map<String, Object> described(Map<String, Object> schema, String description) {
        if (description.isEmpty()) {
            return schema;
        }
        // OpenAPI 3.0 ignores the siblings of $ref, so wrap the reference in allOf.
        Map<String, Object> result = schema.containsKey("$ref") ? object("allOf", List.of(schema)) : schema;
        result.put("description", description);
        return result;
    }

    private static Map<String, Object> body(String description, Map<String, Object> schema) {
        return object("description", description, "content", object("application/json", object("schema", schema)));
    }

    private static Map<String, Object> objectSchema(Map<String, Object> properties) {
        return object("type", "object", "properties", properties);
    }

    private static Map<String, Object> reference(String name) {
        return object("$ref", "#/components/schemas/" + name);
    }

    private static String paragraphs(String... texts) {
        return Stream.of(texts).filter(text -> !text.isEmpty()).collect(Collectors.joining("\n\n"));
    }

    /// Creates a JSON object from alternating names and values.
    private static Map<String, Object> object(Object... members) {
        Map<String, Object> object = new LinkedHashMap<>();
        for (int i = 0; i < members.length; i += 2) {
            object.put((String) members[i], members[i + 1]);
        }
        return object;
    }
}
