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

/// A protocol that is on. It translates requests into commands, reads and watches of the member,
/// and keeps nothing that must survive it.
///
/// The server calls the methods for services, routes and endpoints once, after the start. At a stop
/// it calls [#drain], closes the ports, and then calls [#close].
public interface Protocol extends MetricsSource, AutoCloseable {
    /// gRPC services on the client port. Pass them through [ProtocolContext#intercept], which
    /// authenticates callers. Handlers run on the event loop of all clients and must not block.
    default List<ServerServiceDefinition> services() {
        return List.of();
    }

    /// Methods of [#services] that are served as JSON over HTTP/1.1, too.
    default List<JsonRoute> jsonRoutes() {
        return List.of();
    }

    /// Who may send each request that is not one of an HTTP route: gRPC methods by their full names, and the
    /// types of requests on other ports. A member does not start with a gRPC method that is missing here.
    default Map<String, RouteAccess> requestAccess() {
        return Map.of();
    }

    default List<HttpRoute> httpRoutes() {
        return List.of();
    }

    default List<HttpEndpoint> httpEndpoints() {
        return List.of();
    }

    default List<GrpcEndpoint> grpcEndpoints() {
        return List.of();
    }

    default List<TcpEndpoint> tcpEndpoints() {
        return List.of();
    }

    default List<UdpEndpoint> udpEndpoints() {
        return List.of();
    }

    /// Returns how many requests the cluster could not serve, as far as neither the status of HTTP
    /// nor that of gRPC shows it. The server counts those, and all requests and connections. Any
    /// thread.
    default long errorsInResponses() {
        return 0;
    }

    /// Called on the event loop when a connection of a [TcpEndpoint] begins with TLS, which is before it has
    /// its handlers.
    ///
    /// @param isSuccess completes with true after the handshake, or with false if the connection ends before
    default void tlsHandshakeBegan(CompletionStage<Boolean> isSuccess) {}

    @Override
    default void writeMetrics(PrometheusText out) {}

    /// Removes this member from the registries in which clients find it. This is the first step of a
    /// stop: all protocols still serve, so they can notify their clients. May wait up to two seconds.
    default void deregister() {}

    /// Prepares for a stop while connections are still open: refers clients to another member.
    /// Calls in [ProtocolContext#waitingCalls] have ended before. May wait up to two seconds.
    default void drain() {}

    /// Releases what the protocol holds. Its connections are closed, the member still runs.
    @Override
    default void close() {}
}
