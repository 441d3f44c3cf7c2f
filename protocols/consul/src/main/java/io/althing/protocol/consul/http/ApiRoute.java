package io.althing.protocol.consul.http;

import io.althing.platform.endpoint.RoutePattern;
import java.util.function.Consumer;

/// A call of the API.
///
/// @param handler runs on the event loop of all clients and must not block. It responds, now or
///     later, or throws an [ApiException]
public record ApiRoute(String method, String pattern, Consumer<ApiCall> handler) implements RoutePattern {
    public static ApiRoute get(String path, Consumer<ApiCall> handler) {
        return new ApiRoute("GET", path, handler);
    }

    public static ApiRoute put(String path, Consumer<ApiCall> handler) {
        return new ApiRoute("PUT", path, handler);
    }

    /// A call of Consul's API that is not served. Its clients get the status 501.
    ///
    /// @param reason why, and what to do instead
    public static ApiRoute refused(String method, String path, String reason) {
        return new ApiRoute(method, path, _ -> {
            throw new ApiException(501, reason);
        });
    }

    public static ApiRoute delete(String path, Consumer<ApiCall> handler) {
        return new ApiRoute("DELETE", path, handler);
    }
}
