package io.althing.agent;

import io.althing.protocol.consul.http.ReadOptions;
import java.net.URI;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Path and parameters of a request, still encoded.
record ApiQuery(String path, List<String> parameters) {
    ApiQuery {
        parameters = List.copyOf(parameters);
    }

    static ApiQuery of(URI uri) {
        String query = uri.getRawQuery();
        return new ApiQuery(uri.getRawPath(), query == null || query.isEmpty() ? List.of() : List.of(query.split("&")));
    }

    static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    private static String name(String parameter) {
        return parameter.split("=", 2)[0];
    }

    boolean has(String name) {
        return parameters.stream().anyMatch(parameter -> name(parameter).equals(name));
    }

    /// Empty if there is none.
    String value(String name) {
        return values(name).stream().findFirst().orElse("");
    }

    /// All values of a parameter, decoded; an empty one where it has none.
    List<String> values(String name) {
        return parameters.stream()
                .filter(parameter -> name(parameter).equals(name))
                .map(parameter -> parameter.substring(Math.min(parameter.length(), name.length() + 1)))
                .map(value -> URLDecoder.decode(value, StandardCharsets.UTF_8))
                .toList();
    }

    ApiQuery without(String... names) {
        return new ApiQuery(
                path,
                parameters.stream()
                        .filter(parameter -> !List.of(names).contains(name(parameter)))
                        .toList());
    }

    ApiQuery with(String name, String value) {
        List<String> more = new ArrayList<>(parameters);
        more.add(name + "=" + encoded(value));
        return new ApiQuery(path, more);
    }

    /// The index that the client knows; 0 for none.
    long index() {
        String index = value("index");
        return index.matches("\\d{1,18}") ? Long.parseLong(index) : 0;
    }

    /// How long a blocking query waits: `wait`, such as 30s or 5m.
    Duration waitTime() {
        return ReadOptions.timeout(value("wait"));
    }

    /// Path and query for a member.
    String uri() {
        return parameters.isEmpty() ? path : path + "?" + String.join("&", parameters);
    }
}
