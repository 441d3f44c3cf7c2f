package io.althing.protocol.apollo.http;

import io.althing.platform.endpoint.RoutePattern;
import io.althing.platform.error.RequestException;
import io.althing.platform.permission.RouteAccess;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// A call of the API.
///
/// @param handler runs on the event loop of all clients and must not block. Its result is cancelled
///     if the client disconnects. It fails with an [RequestException], which the
///     client receives as an HTTP status and a text, or an [IllegalArgumentException] for a request
///     that is not valid
public record ApolloRoute(
        String method,
        String pattern,
        RouteAccess access,
        Function<ApolloRequest, CompletableFuture<ApolloResponse>> handler)
        implements RoutePattern {}
