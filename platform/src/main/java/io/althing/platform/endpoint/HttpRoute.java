package io.althing.platform.endpoint;

import io.althing.platform.permission.RouteAccess;
import java.util.Set;
import java.util.function.Consumer;

/// Requests of HTTP/1.1 on the client port that a protocol responds to. The server limits
/// connections and the length of requests, does TLS, checks `--host-whitelist` and `--cors`, and
/// responds with 503 until the member has caught up with the cluster.
///
/// @param method the server responds to other methods with 405; `GET` includes `HEAD`
/// @param path begins with a slash and has none at its end. The route serves this path and all
///     below it; of two routes the longer one wins. Paths that the server itself serves, such as
///     `/health`, are not allowed, nor are those of JSON routes, such as `/v3`
/// @param access `TokenCallers.route` makes a route that enforces it
/// @param handler runs on the event loop of all clients, must not block, and responds now or later
/// @param bodyBytesMax the longest body, if that is more than the port accepts for all routes; else 0
public record HttpRoute(
        String method, String path, RouteAccess access, Consumer<HttpExchange> handler, int bodyBytesMax)
        implements RoutePattern {
    private static final Set<String> OF_SERVER =
            Set.of("ui", "health", "livez", "readyz", "metrics", "version", "debug");

    public HttpRoute {
        if (!path.matches("(/[^/]+)+") || OF_SERVER.contains(path.split("/", 3)[1])) {
            throw new IllegalArgumentException(
                    "path " + path + " belongs to the server, has no slash at its beginning, or one at its end");
        }
    }

    public HttpRoute(String method, String path, RouteAccess access, Consumer<HttpExchange> handler) {
        this(method, path, access, handler, 0);
    }

    /// Returns this route with a higher limit for bodies whose length is declared.
    public HttpRoute withBodyBytesMax(int bytes) {
        return new HttpRoute(method, path, access, handler, bytes);
    }

    /// Returns a route that needs no caller.
    public static HttpRoute ofPublic(String method, String path, Consumer<HttpExchange> handler) {
        return new HttpRoute(method, path, RouteAccess.PUBLIC, handler);
    }

    @Override
    public String pattern() {
        return path + "/{*}";
    }
}
