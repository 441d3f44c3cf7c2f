package io.althing.platform.endpoint;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds the route of an HTTP request. The protocol responds, also to a request without a route, so
/// that errors have its own format. [UrlEncoding#parameters] reads the query. Any thread.
public final class HttpRouter<R extends RoutePattern> {
    /// The result of a search.
    public sealed interface Result<R> {}

    /// @param encodedParts what the placeholders stand for, as the client sent it
    public record Found<R>(R route, List<String> encodedParts) implements Result<R> {
        /// Returns what the placeholders stand for, decoded.
        ///
        /// @throws IllegalArgumentException if an escape is malformed, or the bytes are not UTF-8
        public List<String> parts() {
            return encodedParts.stream().map(UrlEncoding::path).toList();
        }
    }

    /// @param allowed the methods that the path has (status 405); empty if no route has the path (404)
    public record Missing<R>(List<String> allowed) implements Result<R> {}

    private final List<R> routes;
    private final List<String[]> patterns;

    /// @param routes the first one that matches a request serves it
    public HttpRouter(List<R> routes) {
        this.routes = List.copyOf(routes);
        this.patterns =
                routes.stream().map(route -> route.pattern().split("/", -1)).toList();
    }

    public List<R> routes() {
        return routes;
    }

    /// @param encodedPath as the client sent it, without the query. An escaped slash separates no parts
    public Result<R> find(String method, String encodedPath) {
        String[] path = encodedPath.split("/", -1);
        List<String> allowed = new ArrayList<>();
        for (int i = 0; i < routes.size(); i++) {
            List<String> parts = match(patterns.get(i), path);
            if (parts != null) {
                R route = routes.get(i);
                if (route.method().equals(method) || route.method().equals(RoutePattern.ANY_METHOD)) {
                    return new Found<>(route, parts);
                }
                allowed.add(route.method());
            }
        }
        return new Missing<>(allowed.stream().distinct().toList());
    }

    /// Returns what the placeholders stand for; null if the path is another one.
    private static @Nullable List<String> match(String[] pattern, String[] path) {
        List<String> parts = new ArrayList<>();
        for (int i = 0; i < pattern.length; i++) {
            if (pattern[i].equals("{*}")) {
                parts.add(String.join("/", List.of(path).subList(i, path.length)));
                return parts;
            } else if (i < path.length && pattern[i].equals("{}")) {
                parts.add(path[i]);
            } else if (i == path.length || !pattern[i].equals(path[i])) {
                return null;
            }
        }
        return pattern.length == path.length ? parts : null;
    }
}
