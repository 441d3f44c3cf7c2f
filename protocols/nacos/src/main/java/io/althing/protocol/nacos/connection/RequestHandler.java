package io.althing.protocol.nacos.connection;

import com.alibaba.nacos.api.remote.request.Request;
import com.alibaba.nacos.api.remote.response.Response;
import io.althing.platform.activity.RequestActivity;
import io.althing.platform.permission.RouteAccess;
import io.althing.store.auth.Caller;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/// The handler for the gRPC requests of one class.
///
/// @param empty creates an empty response, which carries the error if the request fails
/// @param respond handles a request. It runs on an event loop that all clients share and must not
///     block. [io.althing.protocol.nacos.wire.NacosError] translates the errors of the returned
///     future
public record RequestHandler<Q extends Request, R extends Response>(
        Class<Q> type, RouteAccess access, Supplier<R> empty, Function<Call<Q>, CompletableFuture<R>> respond) {
    /// A request, together with its connection and its authenticated caller.
    ///
    /// @param activity the record of the request for the views of who uses what
    public record Call<Q>(Connection connection, Caller caller, Q request, RequestActivity activity) {}
}
