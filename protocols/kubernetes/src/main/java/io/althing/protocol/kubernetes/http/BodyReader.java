package io.althing.protocol.kubernetes.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.body.RequestBodies;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.ObjectMemory;
import io.althing.platform.read.ReadQueue;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/// Parses the bodies of requests. Large bodies are parsed on a queue that serves users in turn.
/// Thread-safe.
public record BodyReader(ReadQueue queue) {
    /// The number of copies of an object's tree that a write holds at once. It is used to estimate
    /// the memory of a request.
    public static final int COPIES = 3;

    private static final int SMALL_BYTES = 16 << 10;
    private static final String PROTOBUF = "application/vnd.kubernetes.protobuf";

    /// Returns the media type of the body, without parameters. As in Kubernetes, the default is
    /// JSON.
    public static String mediaType(KubernetesCall call) {
        String type = call.header("Content-Type").split(";", 2)[0].strip().toLowerCase(Locale.ROOT);
        return type.isEmpty() ? ResponseFormat.JSON : type;
    }

    public static ApiStatusException unsupported(String accepted) {
        return new ApiStatusException(
                415,
                "UnsupportedMediaType",
                "the body of the request was in an unknown format - accepted media types include: " + accepted);
    }

    /// Parses a body that must be an object, according to its media type. An empty body yields an
    /// empty object.
    ///
    /// @param problems receives messages about duplicate fields
    public ObjectNode object(KubernetesCall call, Consumer<String> problems) {
        if (call.body().length == 0) {
            return ObjectJson.object();
        }
        JsonNode body = switch (mediaType(call)) {
            case ResponseFormat.JSON -> json(call, problems);
            case "application/yaml" -> yaml(call, problems);
            case PROTOBUF -> parse(call, false, RequestBodies::protobuf);
            default -> throw unsupported("application/json, application/yaml, " + PROTOBUF);
        };
        if (body instanceof ObjectNode object
                && (object.path("metadata").isObject() || !object.hasNonNull("metadata"))) {
            return object;
        }
        throw ApiStatusException.badRequest("the body and its metadata must be objects");
    }

    public JsonNode json(KubernetesCall call, Consumer<String> problems) {
        return parse(call, false, bytes -> RequestBodies.json(bytes, problems));
    }

    public JsonNode yaml(KubernetesCall call, Consumer<String> problems) {
        boolean hasAnchor = new String(call.body(), StandardCharsets.ISO_8859_1).indexOf('&') >= 0;
        return parse(call, hasAnchor, bytes -> RequestBodies.yaml(bytes, problems));
    }

    private JsonNode parse(KubernetesCall call, boolean mayHaveAliases, Function<byte[], JsonNode> parser) {
        byte[] body = call.body();
        // With YAML aliases, a short body can expand to a large tree. Charge its memory at once, before the request
        // waits for anything.
        Supplier<JsonNode> counted = () -> {
            JsonNode tree = parser.apply(body);
            call.hold(COPIES * ObjectMemory.of(tree));
            return tree;
        };
        return body.length <= SMALL_BYTES && !mayHaveAliases
                ? counted.get()
                : queue.submit(call.user().caller(), call.method() + " " + call.path(), body.length, counted)
                        .join();
    }
}
