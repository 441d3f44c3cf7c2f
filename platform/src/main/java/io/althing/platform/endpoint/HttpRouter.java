package io.althing.platform.endpoint;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds the route for an HTTP request by its method and path. The router never responds itself,
/// not even if no route matches, so that the protocol can use its own error format. To parse the
/// query, use [UrlEncoding#parameters]. Thread-safe.
public final class HttpRouter<R extends RoutePattern> {
    /// The result of [HttpRouter#find].
    public sealed interface Result<R> {}

    /// A route matches the request.
    ///
    /// @param encodedParts the values of the pattern's placeholders, still URL-encoded
    public record Found<R>(R route, List<String> encodedParts) implements Result<R> {
        /// Returns the decoded values of the pattern's placeholders, in order.
        ///
        /// @throws IllegalArgumentException if an escape is malformed, or the bytes are not UTF-8
        public List<String> parts() {
            return encodedParts.stream().map(UrlEncoding::path).toList();
        }
    }

    /// No route matches the request.
    ///
    /// @param allowed the methods that this path supports, for a response with the status 405;
    ///     empty if no route has the path, which calls for 404
    public record Missing<R>(List<String> allowed) implements Result<R> {}

    private final List<R> routes;
    private final List<String[]> patterns;

    /// @param routes the routes in order of precedence: the first one that matches a request is
    ///     chosen
    public HttpRouter(List<R> routes) {
        this.routes = List.copyOf(routes);
        this.patterns =
                routes.stream().map(route -> route.pattern().split("/", -1)).toList();
    }

    public List<R> routes() {
        return routes;
    }

    /// Finds the first route that matches a request.
    ///
    /// @param encodedPath the path as the client sent it, without the query. An escaped slash
    ///     (`%2F`) does not separate segments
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

    /// Matches a path against a pattern. Returns the values of the placeholders, or null if the
    /// path does not match.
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
