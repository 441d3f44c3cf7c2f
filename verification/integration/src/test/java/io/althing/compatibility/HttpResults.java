package io.althing.compatibility;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Sends HTTP requests, and returns their results as maps that can be compared field by field.
public final class HttpResults {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final ObjectMapper JSON = new ObjectMapper();

    /// The headers that describe the transport or address browsers and caches.
    private static final Pattern TRANSPORT = Pattern.compile("date|connection|keep-alive|content-(length|disposition"
            + "|security-policy)|transfer-encoding|vary|x-.*|pragma|expires|cache-control|set-cookie");

    private HttpResults() {}

    /// Returns the `status`, each header, and the body. The body of a failure is named `error`.
    public static Map<String, Object> send(String method, String url, String body, String... headers) {
        var request = HttpRequest.newBuilder(URI.create(url))
                .timeout(Duration.ofMinutes(2))
                .headers(headers)
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        var response = HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .join();
        Map<String, Object> result = new LinkedHashMap<>(Map.of("status", response.statusCode()));
        response.headers().map().forEach((name, values) -> result.put(name, values.getFirst()));
        result.keySet().removeIf(TRANSPORT.asMatchPredicate());
        result.computeIfPresent("content-type", (_, type) -> type.toString().replaceAll("(?i); ?charset=utf-8", ""));
        result.put(response.statusCode() == 200 ? "body" : "error", parse(response.body()));
        return result;
    }

    /// Parses a JSON object or array into maps and lists, and returns any other text unchanged.
    public static Object parse(String text) {
        try {
            return text.startsWith("{") || text.startsWith("[") ? JSON.readValue(text, Object.class) : text;
        } catch (IOException _) {
            return text;
        }
    }

    public static String json(Object value) {
        return JSON.valueToTree(value).toString();
    }

    /// Returns the text at a JSON pointer such as `/body/id`, or an empty string.
    public static String at(Object result, String pointer) {
        return JSON.valueToTree(result).at(pointer).asText();
    }

    /// Returns a copy in which a function has replaced each field by its name and value, the
    /// innermost fields first. Null fields are left out.
    public static Map<String, Object> normalise(Map<?, ?> result, BiFunction<String, Object, Object> field) {
        Map<String, Object> copy = new LinkedHashMap<>();
        result.forEach((name, value) -> {
            if (value != null) {
                copy.put(name.toString(), field.apply(name.toString(), normaliseValue(value, field)));
            }
        });
        return copy;
    }

    private static Object normaliseValue(Object value, BiFunction<String, Object, Object> field) {
        return switch (value) {
            case Map<?, ?> map -> normalise(map, field);
            case List<?> list ->
                list.stream().map(each -> normaliseValue(each, field)).toList();
            default -> value;
        };
    }

    /// Sorts a list whose order has no meaning. Objects are sorted by the given fields.
    public static List<?> sorted(List<?> list, String... fields) {
        return list.stream()
                .sorted(Comparator.comparing(each -> String.valueOf(
                        each instanceof Map<?, ?> map
                                ? Stream.of(fields).map(map::get).toList()
                                : each)))
                .toList();
    }
}
