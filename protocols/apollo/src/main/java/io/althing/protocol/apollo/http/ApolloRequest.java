package io.althing.protocol.apollo.http;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.althing.platform.endpoint.ClientConnection;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestException;
import io.althing.platform.expansion.Expansion;
import io.althing.store.data.Bytes;
import io.netty.handler.codec.http.HttpHeaders;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A request without what depends on the connection.
///
/// @param target path and query as they were sent, which signatures cover
/// @param environment the first part of the path if it belongs to no call, such as `prod` in
///     `/prod/configs/…`; else empty
/// @param parts what the placeholders of the route stand for, decoded
public record ApolloRequest(
        String target,
        String environment,
        List<String> parts,
        Map<String, List<String>> parameters,
        HttpHeaders headers,
        Bytes body,
        ClientConnection client) {
    /// What the `{}` at this position of the route stands for.
    public String part(int position) {
        return parts.get(position);
    }

    /// The value of a parameter; empty for none.
    public String parameter(String name) {
        return parameters.getOrDefault(name, List.of("")).getFirst();
    }

    public String header(String name) {
        return headers.get(name, "");
    }

    /// The body as an object.
    ///
    /// @throws RequestException if it is none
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

    /// @return null for an empty text
    /// @throws RequestException if it is no JSON of this type
    @SuppressWarnings("TypeParameterUnusedInFormals") // The caller chooses the type.
    public static <T> @Nullable T parse(String json, Type type) {
        new Expansion().countJson(json);
        try {
            requireNoNullInLists(JsonParser.parseString(json));
            return ApolloResponse.GSON.fromJson(json, type);
        } catch (JsonParseException e) {
            // The library adds the name of an exception, and a line with a link to its own documents.
            Throwable reason = e.getCause() == null ? e : e.getCause();
            throw invalid("not the expected JSON: "
                    + String.valueOf(reason.getMessage()).lines().findFirst().orElse(""));
        }
    }

    /// No route expects one. The parser has limited the depth.
    private static void requireNoNullInLists(JsonElement json) {
        if (json instanceof JsonObject object) {
            object.asMap().values().forEach(ApolloRequest::requireNoNullInLists);
        } else if (json instanceof JsonArray list) {
            if (list.contains(JsonNull.INSTANCE)) {
                throw invalid("not the expected JSON: a list contains null");
            }
            list.forEach(ApolloRequest::requireNoNullInLists);
        }
    }

    /// The error for a request that is not valid.
    public static RequestException invalid(String text) {
        return new RequestException(ErrorKind.INVALID_ARGUMENT, text);
    }
}
