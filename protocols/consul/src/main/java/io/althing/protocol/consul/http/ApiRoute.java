package io.althing.protocol.consul.http;

import io.althing.platform.endpoint.RoutePattern;
import io.althing.platform.permission.RouteAccess;
import java.util.function.Consumer;

/// A call of the API.
///
/// @param isRenewal see [io.althing.platform.usage.ClientMeter#markRenewal]
/// @param handler runs on the event loop of all clients and must not block. It responds, now or
///     later, or throws an [ApiException]
public record ApiRoute(String method, String pattern, RouteAccess access, boolean isRenewal, Consumer<ApiCall> handler)
        implements RoutePattern {
    public ApiRoute(String method, String pattern, RouteAccess access, Consumer<ApiCall> handler) {
        this(method, pattern, access, false, handler);
    }

    /// A write that keeps a session or a check alive, or ends a session.
    public static ApiRoute renewal(String path, Consumer<ApiCall> handler) {
        return new ApiRoute("PUT", path, RouteAccess.USER, true, handler);
    }

    /// A read that needs a user.
    public static ApiRoute get(String path, Consumer<ApiCall> handler) {
        return new ApiRoute("GET", path, RouteAccess.USER, handler);
    }

    /// A read that leaves out what its caller may not read. As in Consul, a client without a token gets no
    /// error.
    public static ApiRoute filtered(String path, Consumer<ApiCall> handler) {
        return new ApiRoute("GET", path, RouteAccess.FILTERED, handler);
    }

    /// A read that shows nothing of users.
    public static ApiRoute ofPublic(String path, Consumer<ApiCall> handler) {
        return new ApiRoute("GET", path, RouteAccess.PUBLIC, handler);
    }

    public static ApiRoute put(String path, Consumer<ApiCall> handler) {
        return new ApiRoute("PUT", path, RouteAccess.USER, handler);
    }

    /// A call of Consul's API that is not served. Its clients get the status 501.
    ///
    /// @param reason why, and what to do instead
    public static ApiRoute refused(String method, String path, String reason) {
        return new ApiRoute(method, path, RouteAccess.PUBLIC, _ -> {
            throw new ApiException(501, reason);
        });
    }

    public static ApiRoute delete(String path, Consumer<ApiCall> handler) {
        return new ApiRoute("DELETE", path, RouteAccess.USER, handler);
    }
}
