package io.althing.protocol.nacos.http;

import io.althing.platform.endpoint.RoutePattern;
import io.althing.platform.permission.RouteAccess;
import io.althing.store.auth.Caller;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/// A route of the HTTP API, which maps a method and a path to a handler.
///
/// @param handler handles the request and must not block. Its future is cancelled if the client
///     disconnects
record NacosRoute(String method, String pattern, RouteAccess access, Handler handler) implements RoutePattern {
    interface Handler extends BiFunction<NacosHttpRequest, Caller, CompletableFuture<NacosHttpResponse>> {}

    /// Returns one route for each path of a call that requires an authenticated user.
    ///
    /// @param paths the paths of the call in the versions of the API, without the prefix `/nacos`
    static Stream<NacosRoute> of(String method, Handler handler, String... paths) {
        return Stream.of(paths).map(path -> new NacosRoute(method, "/nacos" + path, RouteAccess.USER, handler));
    }

    /// Returns one route for each path of a call that needs no authentication.
    static Stream<NacosRoute> open(
            String method, Function<NacosHttpRequest, CompletableFuture<NacosHttpResponse>> handler, String... paths) {
        return Stream.of(paths)
                .map(path ->
                        new NacosRoute(method, "/nacos" + path, RouteAccess.PUBLIC, (call, _) -> handler.apply(call)));
    }

    static List<NacosRoute> all(List<Stream<NacosRoute>> routes) {
        return routes.stream().flatMap(each -> each).toList();
    }
}
