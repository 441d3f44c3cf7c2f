package io.althing.agent;

import java.nio.charset.StandardCharsets;
import java.util.Map;

/// An HTTP response from a member or from this agent.
///
/// @param headers only the headers that are passed on to Consul's clients
record ServerResponse(int status, Map<String, String> headers, byte[] body) {
    static final String INDEX = "X-Consul-Index";

    ServerResponse {
        headers = Map.copyOf(headers);
    }

    static ServerResponse json(String json) {
        return new ServerResponse(
                200, Map.of("Content-Type", "application/json"), json.getBytes(StandardCharsets.UTF_8));
    }

    static ServerResponse text(int status, String text) {
        return new ServerResponse(
                status, Map.of("Content-Type", "text/plain; charset=utf-8"), text.getBytes(StandardCharsets.UTF_8));
    }

    /// Returns the value of the header `X-Consul-Index`, or 0 if it is missing.
    long index() {
        String index = headers.getOrDefault(INDEX, "0");
        return index.matches("\\d{1,18}") ? Long.parseLong(index) : 0;
    }

    String text() {
        return new String(body, StandardCharsets.UTF_8);
    }
}
