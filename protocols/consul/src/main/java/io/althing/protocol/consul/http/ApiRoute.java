package io.althing.protocol.consul.http;

import io.althing.platform.endpoint.RoutePattern;
import io.althing.platform.permission.RouteAccess;
import java.util.function.Consumer;

/// One HTTP route of Consul's API.
///
/// @param isRenewal whether requests count as renewals for the rate limits; see
///     [io.althing.platform.usage.ClientMeter#markRenewal]
/// @param handler handles a request. It runs on an event loop that many clients share, and must not
///     block. It must respond, now or later, or throw an [ApiException]
public record ApiRoute(String method, String pattern, RouteAccess access, boolean isRenewal, Consumer<ApiCall> handler)
        implements RoutePattern {
    public ApiRoute(String method, String pattern, RouteAccess access, Consumer<ApiCall> handler) {
        this(method, pattern, access, false, handler);
    }

    /// Returns a `PUT` route that keeps a session or a check alive, or ends a session.
    public static ApiRoute renewal(String path, Consumer<ApiCall> handler) {
        return new ApiRoute("PUT", path, RouteAccess.USER, true, handler);
    }

    /// Returns a `GET` route that requires a user.
    public static ApiRoute get(String path, Consumer<ApiCall> handler) {
        return new ApiRoute("GET", path, RouteAccess.USER, handler);
    }

    /// Returns a `GET` route whose handler leaves out what the caller may not read. As in Consul, a
    /// client without a token is admitted.
    public static ApiRoute filtered(String path, Consumer<ApiCall> handler) {
        return new ApiRoute("GET", path, RouteAccess.FILTERED, handler);
    }

    /// Returns a `GET` route that any client may call. Its response must not contain data of users.
    public static ApiRoute ofPublic(String path, Consumer<ApiCall> handler) {
        return new ApiRoute("GET", path, RouteAccess.PUBLIC, handler);
    }

    public static ApiRoute put(String path, Consumer<ApiCall> handler) {
        return new ApiRoute("PUT", path, RouteAccess.USER, handler);
    }

    /// Returns a route for an unsupported part of Consul's API, which responds with the status 501.
    ///
    /// @param reason the message, which says why it is unsupported and what to do instead
    public static ApiRoute refused(String method, String path, String reason) {
        return new ApiRoute(method, path, RouteAccess.PUBLIC, _ -> {
            throw new ApiException(501, reason);
        });
    }

    public static ApiRoute delete(String path, Consumer<ApiCall> handler) {
        return new ApiRoute("DELETE", path, RouteAccess.USER, handler);
    }
}
