package io.althing.protocol.consul;

import io.althing.platform.Protocol;
import io.althing.platform.ProtocolContext;
import io.althing.platform.endpoint.HttpEndpoint;
import io.althing.platform.metrics.PrometheusText;
import io.althing.protocol.consul.acl.AclRoutes;
import io.althing.protocol.consul.agent.AgentRoutes;
import io.althing.protocol.consul.catalog.CatalogRoutes;
import io.althing.protocol.consul.event.EventRoutes;
import io.althing.protocol.consul.health.HealthRoutes;
import io.althing.protocol.consul.http.ApiEnvironment;
import io.althing.protocol.consul.http.ApiMetrics;
import io.althing.protocol.consul.http.ApiRoute;
import io.althing.protocol.consul.http.ConsulApi;
import io.althing.protocol.consul.http.ConsulAuthenticator;
import io.althing.protocol.consul.http.OtherDatacenters;
import io.althing.protocol.consul.http.QueryRunner;
import io.althing.protocol.consul.http.ResponseMemory;
import io.althing.protocol.consul.kv.KvRoutes;
import io.althing.protocol.consul.query.QueryRoutes;
import io.althing.protocol.consul.session.SessionRoutes;
import io.althing.protocol.consul.status.CoordinateRoutes;
import io.althing.protocol.consul.status.OperatorRoutes;
import io.althing.protocol.consul.status.StatusRoutes;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The running Consul protocol of one member. It assembles the routes of the HTTP API.
final class ConsulProtocol implements Protocol {
    private final int requestBytesMax;
    private final ApiMetrics metrics = new ApiMetrics();
    private final OtherDatacenters otherDatacenters;
    private final ConsulApi api;

    /// @param ready starts registering this member's node, and returns a future that completes when
    ///     the node is registered
    /// @throws IOException if the certificate authorities of another data centre cannot be read
    ConsulProtocol(ProtocolContext context, Supplier<CompletableFuture<Void>> ready, boolean isBootstrapOpen)
            throws IOException {
        this.requestBytesMax = context.options().requestBytesMax();
        var queries = new QueryRunner(context);
        var authenticator = new ConsulAuthenticator(context);
        var memory = new ResponseMemory(context.responseMemory());
        this.otherDatacenters = new OtherDatacenters(context, memory);
        var environment = new ApiEnvironment(context, authenticator, queries, memory, otherDatacenters, metrics, ready);

        this.api = new ConsulApi(environment, routes(isBootstrapOpen));
    }

    private static List<ApiRoute> routes(boolean isBootstrapOpen) {
        return Stream.of(
                        StatusRoutes.all(),
                        OperatorRoutes.all(),
                        CoordinateRoutes.all(),
                        AclRoutes.all(isBootstrapOpen),
                        AgentRoutes.all(),
                        CatalogRoutes.all(),
                        HealthRoutes.all(),
                        KvRoutes.all(),
                        SessionRoutes.all(),
                        EventRoutes.all(),
                        QueryRoutes.all())
                .flatMap(List::stream)
                .toList();
    }

    @Override
    public boolean isParallel() {
        return true;
    }

    @Override
    public List<HttpEndpoint> httpEndpoints() {
        return List.of(new HttpEndpoint(ConsulProtocolModule.LISTEN_URLS, requestBytesMax, api::accept, api.routes()));
    }

    @Override
    public void writeMetrics(PrometheusText out) {
        metrics.write(out);
    }

    @Override
    public void close() {
        otherDatacenters.close();
    }
}
