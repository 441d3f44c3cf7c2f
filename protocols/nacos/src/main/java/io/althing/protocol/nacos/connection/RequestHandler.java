package io.althing.protocol.nacos.connection;

import com.alibaba.nacos.api.remote.request.Request;
import com.alibaba.nacos.api.remote.response.Response;
import io.althing.platform.permission.RouteAccess;
import io.althing.store.auth.Caller;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/// Responds to the requests of one class.
///
/// @param empty makes a response without content, which gets the error if the request fails
/// @param respond runs on the event loop of all clients and must not block. Errors of the future
///     are those that [io.althing.protocol.nacos.wire.NacosError] translates
public record RequestHandler<Q extends Request, R extends Response>(
        Class<Q> type, RouteAccess access, Supplier<R> empty, Function<Call<Q>, CompletableFuture<R>> respond) {
    /// One request.
    public record Call<Q>(Connection connection, Caller caller, Q request) {}
}
