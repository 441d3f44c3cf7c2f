package io.althing.platform.endpoint;

import io.althing.platform.permission.RouteAccess;
import java.util.Set;
import java.util.function.Consumer;

/// Declares an HTTP/1.1 path that a protocol serves on the shared client port. The server provides
/// TLS, limits connections and the size of requests, and checks `--host-whitelist` and `--cors`. It
/// responds with 503 until the member has caught up with the cluster.
///
/// @param method the HTTP method; `GET` includes `HEAD`. The server responds to other methods with
///     405
/// @param path the path, with a slash at its beginning and none at its end. The route also serves
///     all paths below it; if two routes match, the longer one wins. The server's own paths, such
///     as `/health`, and those of JSON routes, such as `/v3`, are not allowed
/// @param access who may use the route. This record only declares it; `TokenCallers.route` creates
///     a route that enforces it
/// @param handler handles each request, and may respond later. It runs on an event loop that many
///     clients share, and must not block
/// @param bodyBytesMax the maximum size of a body, if this route needs more than the port's general
///     limit; otherwise 0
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

    /// Returns a copy of this route that accepts larger bodies. The higher limit applies only to
    /// requests that declare their length.
    public HttpRoute withBodyBytesMax(int bytes) {
        return new HttpRoute(method, path, access, handler, bytes);
    }

    /// Creates a route that anyone may use without a login.
    public static HttpRoute ofPublic(String method, String path, Consumer<HttpExchange> handler) {
        return new HttpRoute(method, path, RouteAccess.PUBLIC, handler);
    }

    @Override
    public String pattern() {
        return path + "/{*}";
    }
}
