package io.althing.protocol.apollo.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.format.json.InvalidJsonException;
import io.althing.format.json.JsonRecords;
import io.althing.platform.activity.RequestActivity;
import io.althing.platform.endpoint.ClientConnection;
import io.althing.platform.endpoint.ClientRoute;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestException;
import io.althing.platform.expansion.JsonText;
import io.althing.store.data.Bytes;
import io.netty.handler.codec.http.HttpHeaders;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A parsed HTTP request to one of Apollo's APIs.
///
/// @param target the path and query exactly as sent, which is the text that signatures cover
/// @param environment the environment in front of the route's path, such as `prod` in
///     `/prod/configs/…`; empty if there is none
/// @param parts the decoded values of the route's `{}` placeholders
/// @param activity the record of the request for the views of who uses what
public record ApolloRequest(
        String target,
        String environment,
        List<String> parts,
        Map<String, List<String>> parameters,
        HttpHeaders headers,
        Bytes body,
        ClientConnection client,
        ClientRoute route,
        RequestActivity activity) {
    /// Returns the value of the route's `{}` placeholder with this index, counted from 0.
    public String part(int position) {
        return parts.get(position);
    }

    /// Returns the first value of a query parameter, or an empty string if the parameter is
    /// missing.
    public String parameter(String name) {
        return parameters.getOrDefault(name, List.of("")).getFirst();
    }

    public String header(String name) {
        return headers.get(name, "");
    }

    /// Parses the body as JSON.
    ///
    /// @throws RequestException if the body is empty, or is not UTF-8 or valid JSON for this type
    public <T> T body(Class<T> type) {
        T value;
        try {
            value = parse(
                    StandardCharsets.UTF_8
                            .newDecoder()
                            .decode(ByteBuffer.wrap(body.array()))
                            .toString(),
                    type);
        } catch (CharacterCodingException _) {
            throw invalid("the body is not text in UTF-8: convert it before it is sent");
        }
        if (value == null) {
            throw invalid("the request needs a body in JSON");
        }
        return value;
    }

    /// Parses JSON into the given type. Returns null for an empty text.
    ///
    /// @throws RequestException if the text is not valid JSON for this type
    @SuppressWarnings("TypeParameterUnusedInFormals") // The caller chooses the type.
    public static <T> @Nullable T parse(String json, Type type) {

        try {
            JsonNode tree = JsonText.ofRequest(json).tree();
            requireNoNullInLists(tree);
            return tree.isNull() ? null : JsonRecords.parse(JsonText.ofLimited(json), type);
        } catch (InvalidJsonException e) {
            throw invalid("not the expected JSON: " + e.getMessage());
        }
    }

    /// Rejects JSON that has null in any list, which no route expects. The recursion is safe,
    /// because the parser limits the nesting depth.
    private static void requireNoNullInLists(JsonNode json) {
        if (json.isArray() && json.valueStream().anyMatch(JsonNode::isNull)) {
            throw invalid("not the expected JSON: a list contains null");
        }
        json.forEach(ApolloRequest::requireNoNullInLists);
    }

    /// Returns the exception for an invalid request, with this message.
    public static RequestException invalid(String text) {
        return ErrorKind.INVALID_ARGUMENT.because(text);
    }
}
