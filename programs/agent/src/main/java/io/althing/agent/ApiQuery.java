package io.althing.agent;

import io.althing.protocol.consul.http.ReadOptions;
import java.net.URI;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The path and the query parameters of an HTTP request, both still URL-encoded.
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

    /// Returns the first value of a parameter, decoded, or the empty string if the parameter is
    /// absent.
    String value(String name) {
        return values(name).stream().findFirst().orElse("");
    }

    /// Returns all values of a parameter, decoded. An occurrence without a value yields the empty
    /// string.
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

    /// Returns the `index` parameter of a blocking query, which is the last index that the client
    /// has seen; 0 if it is absent or invalid.
    long index() {
        String index = value("index");
        return index.matches("\\d{1,18}") ? Long.parseLong(index) : 0;
    }

    /// Returns how long a blocking query may wait, from the parameter `wait`, such as `30s` or
    /// `5m`.
    Duration waitTime() {
        return ReadOptions.timeout(value("wait"));
    }

    /// Returns the path and the query string to send to a member.
    String uri() {
        return parameters.isEmpty() ? path : path + "?" + String.join("&", parameters);
    }
}
