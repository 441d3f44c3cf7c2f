package io.althing.protocol.consul.http;

import java.util.function.Consumer;

/// A call of the API.
///
/// @param method such as `GET`
/// @param path such as `/v1/agent/service/{}`. `{}` stands for one part of the path, and `{*}` at the
///     end for the rest of it with its slashes, which may be empty: see [ApiCall#part]
/// @param handler runs on the event loop of all clients and must not block. It responds, now or
///     later, or throws an [ApiException]
public record ApiRoute(String method, String path, Consumer<ApiCall> handler) {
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
