package io.althing.agent;

import java.nio.charset.StandardCharsets;
import java.util.Map;

/// A response of a member or of this agent.
///
/// @param headers those that clients of Consul know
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

    /// 0 if there is none.
    long index() {
        String index = headers.getOrDefault(INDEX, "0");
        return index.matches("\\d{1,18}") ? Long.parseLong(index) : 0;
    }

    String text() {
        return new String(body, StandardCharsets.UTF_8);
    }
}
