package io.althing.platform;

import io.althing.platform.endpoint.GrpcEndpoint;
import io.althing.platform.endpoint.HttpEndpoint;
import io.althing.platform.endpoint.HttpRoute;
import io.althing.platform.endpoint.TcpEndpoint;
import io.althing.platform.endpoint.UdpEndpoint;
import io.althing.platform.grpc.JsonRoute;
import io.althing.platform.metrics.MetricsSource;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.permission.RouteAccess;
import io.grpc.ServerServiceDefinition;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/// A running protocol, as [ProtocolModule#start] returns it. It translates clients' requests into
/// commands, reads and watches of the member. It must not keep state that has to survive a restart.
///
/// The server calls the methods that return services, routes and endpoints once, after the start.
/// At shutdown it calls [#deregister], then [#drain], then closes the ports, and finally calls
/// [#close].
public interface Protocol extends MetricsSource, AutoCloseable {
    /// Returns the gRPC services to serve on the client port. Wrap them with
    /// [ProtocolContext#intercept], which authenticates callers. Their handlers run on several event
    /// loops, so they must be thread-safe, and must not block.
    default List<ServerServiceDefinition> services() {
        return List.of();
    }

    /// Returns the methods of [#services] that are also served as JSON over HTTP/1.1.
    default List<JsonRoute> jsonRoutes() {
        return List.of();
    }

    /// Returns who may send each kind of request, except for HTTP routes, which declare that
    /// themselves. The keys are the full names of gRPC methods, and the names of request types on
    /// other ports. The member refuses to start if a gRPC method is missing from this map.
    default Map<String, RouteAccess> requestAccess() {
        return Map.of();
    }

    /// Returns the HTTP paths that this protocol serves on the shared client port.
    default List<HttpRoute> httpRoutes() {
        return List.of();
    }

    /// Returns the HTTP ports that this protocol needs for itself.
    default List<HttpEndpoint> httpEndpoints() {
        return List.of();
    }

    /// Returns the gRPC ports that this protocol needs for itself.
    default List<GrpcEndpoint> grpcEndpoints() {
        return List.of();
    }

    /// Returns the TCP ports on which this protocol speaks its own wire format.
    default List<TcpEndpoint> tcpEndpoints() {
        return List.of();
    }

    /// Returns the UDP ports that this protocol serves.
    default List<UdpEndpoint> udpEndpoints() {
        return List.of();
    }

    /// Returns whether the connections of this protocol's own ports may be served by several event
    /// loops at the same time. By default they all run on one loop, so their handlers can share state
    /// without locks. Return true only if everything that two connections share is thread-safe.
    ///
    /// Each protocol can have another loop. So the objects of features and of the platform, and the
    /// handlers of [#services] and [#httpRoutes], must always be thread-safe.
    default boolean isParallel() {
        return false;
    }

    /// Returns how many requests the cluster has failed to serve where only the protocol's own
    /// response shows the failure. Leave out failures that have an HTTP or gRPC error status: the
    /// server counts those itself, as well as all requests and connections. May be called from any
    /// thread.
    default long errorsInResponses() {
        return 0;
    }

    /// Is called on the event loop when a connection to a [TcpEndpoint] begins a TLS handshake. The
    /// connection does not have the protocol's handlers yet.
    ///
    /// @param isSuccess completes with true after the handshake, or with false if the connection
    ///     ends first
    default void tlsHandshakeBegan(CompletionStage<Boolean> isSuccess) {}

    @Override
    default void writeMetrics(PrometheusText out) {}

    /// Removes this member from the registries in which clients discover it. This is the first step
    /// of a shutdown: all protocols are still serving, so they can notify their clients. May block
    /// for up to two seconds.
    default void deregister() {}

    /// Prepares for shutdown while the connections are still open, for example by redirecting
    /// clients to another member. The calls in [ProtocolContext#waitingCalls] have already ended.
    /// May block for up to two seconds.
    default void drain() {}

    /// Releases the protocol's resources. At this point its connections are closed, but the member
    /// is still running.
    @Override
    default void close() {}
}
