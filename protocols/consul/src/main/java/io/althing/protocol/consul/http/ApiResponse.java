package io.althing.protocol.consul.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.format.json.JsonTrees;
import io.althing.platform.endpoint.HttpExchange;
import io.althing.store.data.Bytes;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.FullHttpResponse;
import java.util.Map;
import java.util.TreeMap;

/// An HTTP response whose body is already encoded. It is immutable, so many clients can receive the
/// same instance.
///
/// @param headers all headers except the content type
public record ApiResponse(int status, String contentType, Bytes body, Map<String, String> headers) {
    /// The header with the revision at which the result last changed. Clients send its value back
    /// to wait for the next change.
    static final String INDEX = "X-Consul-Index";

    /// The header with a hash of the result. Clients send its value back to wait for a different
    /// result.
    public static final String CONTENT_HASH = "X-Consul-ContentHash";

    public ApiResponse {
        headers = Map.copyOf(headers);
    }

    static ApiResponse json(int status, JsonNode json, boolean isPretty) {
        String text = JsonTrees.write(json, isPretty);
        return new ApiResponse(status, "application/json", Bytes.utf8(text), Map.of());
    }

    public static ApiResponse text(int status, String text) {
        return new ApiResponse(status, "text/plain; charset=utf-8", Bytes.utf8(text), Map.of());
    }

    /// Returns a copy of this response with one more header.
    public ApiResponse with(String header, String value) {
        var more = new TreeMap<>(headers);
        more.put(header, value);
        return new ApiResponse(status, contentType, body, more);
    }

    FullHttpResponse toHttp(ByteBuf content) {
        var response = HttpExchange.response(status, contentType, content);
        headers.forEach((name, value) -> response.headers().set(name, value));
        return response;
    }
}
