package io.althing.protocol.apollo.http;

import io.althing.platform.endpoint.RoutePattern;
import io.althing.platform.permission.RouteAccess;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// One HTTP route of Apollo's APIs.
///
/// @param handler handles a request. It runs on an event loop that many clients share, and must not
///     block. Its future is cancelled if the client disconnects. It may fail with a
///     `RequestException`, which the client receives as an HTTP status and a message, or with an
///     [IllegalArgumentException] for an invalid request
public record ApolloRoute(
        String method,
        String pattern,
        RouteAccess access,
        Function<ApolloRequest, CompletableFuture<ApolloResponse>> handler)
        implements RoutePattern {}
