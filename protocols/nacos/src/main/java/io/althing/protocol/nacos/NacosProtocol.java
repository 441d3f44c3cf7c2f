package io.althing.protocol.nacos;

import io.althing.feature.config.service.ConfigAccess;
import io.althing.feature.config.service.SentReleases;
import io.althing.platform.Protocol;
import io.althing.platform.ProtocolContext;
import io.althing.platform.endpoint.GrpcEndpoint;
import io.althing.platform.endpoint.HttpEndpoint;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.permission.RouteAccess;
import io.althing.protocol.nacos.config.ConfigRequests;
import io.althing.protocol.nacos.config.NacosConfigs;
import io.althing.protocol.nacos.connection.Connections;
import io.althing.protocol.nacos.connection.GrpcServices;
import io.althing.protocol.nacos.connection.NacosAuthenticator;
import io.althing.protocol.nacos.connection.RequestHandler;
import io.althing.protocol.nacos.http.HttpApi;
import io.althing.protocol.nacos.naming.Naming;
import io.althing.protocol.nacos.naming.NamingRequests;
import io.althing.store.StoreView;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Serves Nacos' clients: configuration and service registry.
final class NacosProtocol implements Protocol {
    private final int requestBytesMax;
    private final ConfigRequests configRequests;
    private final NamingRequests namingRequests;
    private final Connections connections;
    private final GrpcServices services;
    private final HttpApi http;
    private final StoreView store;

    /// @param organisation the organisation whose configuration Nacos' clients use
    NacosProtocol(ProtocolContext context, String organisation) {
        InstantSource clock = context.member().majorityClock();
        this.store = context.member().store();
        this.requestBytesMax = context.options().requestBytesMax();
        var configs = new NacosConfigs(new ConfigAccess(context), SentReleases.of(context), organisation);
        var authenticator = new NacosAuthenticator(context);
        this.configRequests = new ConfigRequests(context, configs);
        this.namingRequests = new NamingRequests(context, clock);
        this.connections = new Connections(context.member().status().name(), context.timers());
        List<RequestHandler<?, ?>> handlers = new ArrayList<>(configRequests.handlers());
        handlers.addAll(namingRequests.handlers());
        this.services = new GrpcServices(context, authenticator, connections, handlers);
        this.http = new HttpApi(context, authenticator, configs, new Naming(context, clock), this::grpcLoad);
    }

    private HttpApi.GrpcLoad grpcLoad() {
        return new HttpApi.GrpcLoad(
                connections.count(),
                configRequests.listenerCount(),
                namingRequests.subscriptionCount(),
                namingRequests.registrantCount(),
                services.times());
    }

    @Override
    public List<HttpEndpoint> httpEndpoints() {
        return List.of(new HttpEndpoint(NacosProtocolModule.LISTEN_URLS, requestBytesMax, http::accept, http.routes()));
    }

    @Override
    public List<GrpcEndpoint> grpcEndpoints() {
        return List.of(
                new GrpcEndpoint(NacosProtocolModule.GRPC_LISTEN_URLS, services.definitions(), connections, false));
    }

    @Override
    public Map<String, RouteAccess> requestAccess() {
        return services.requestAccess();
    }

    @Override
    public long errorsInResponses() {
        return services.errors();
    }

    @Override
    public void writeMetrics(PrometheusText out) {
        out.gauge("althing_nacos_connections", "Open gRPC connections of Nacos' clients.")
                .sample(connections.count());
        out.gauge("althing_nacos_registrants", "Connections of Nacos' clients that have registered instances.")
                .sample(namingRequests.registrantCount());
        out.gauge("althing_nacos_subscriptions", "Files and services that Nacos' clients follow, by kind.");
        out.sample(configRequests.listenerCount(), "kind", "file");
        out.sample(namingRequests.subscriptionCount(), "kind", "service");
    }

    @Override
    public void drain() {
        // Without another member, the request to move only makes each client connect twice after the restart.
        // Nacos' Java client can then lose a registration that it has repeated between the two connections.
        if (store.membership().members().size() > 1) {
            connections.moveClients();
        }
    }

    @Override
    public void close() {
        namingRequests.close();
    }
}
