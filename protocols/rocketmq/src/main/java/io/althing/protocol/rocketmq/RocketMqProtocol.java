package io.althing.protocol.rocketmq;

import io.althing.feature.messaging.service.MessagingAccess;
import io.althing.platform.Protocol;
import io.althing.platform.ProtocolContext;
import io.althing.platform.endpoint.GrpcEndpoint;
import io.althing.platform.endpoint.HttpRoute;
import io.althing.platform.endpoint.TcpEndpoint;
import io.althing.platform.grpc.CatchUpInterceptor;
import io.althing.platform.grpc.GrpcMethodPolicy;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.permission.RouteAccess;
import io.althing.protocol.rocketmq.classic.BrokerAddresses;
import io.althing.protocol.rocketmq.classic.ClassicBroker;
import io.althing.protocol.rocketmq.client.AccessKeyPage;
import io.althing.protocol.rocketmq.client.ClientSessions;
import io.althing.protocol.rocketmq.client.RocketMqAuthenticator;
import io.althing.protocol.rocketmq.client.ServerSettings;
import io.althing.protocol.rocketmq.wire.CountedFailures;
import io.althing.store.memory.HeapShare;
import io.grpc.MethodDescriptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerTransportFilter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Serves both the gRPC clients of RocketMQ 5 and the classic clients.
final class RocketMqProtocol implements Protocol {
    private static final long CHECKS_MILLIS = 1_000;

    private final CountedFailures failures = new CountedFailures();
    private final ClientSessions sessions;
    private final RocketMqService service;
    private final ServerServiceDefinition definition;
    private final ClassicBroker classic;
    private final AccessKeyPage accessKeys;
    private final ScheduledFuture<?> checks;

    RocketMqProtocol(ProtocolContext context, boolean createsTopics, BrokerAddresses brokerAddresses) {
        var access = MessagingAccess.of(context);

        this.sessions = new ClientSessions(
                access, new ServerSettings(access), context.member().memory(HeapShare.WATCHES));
        this.service = new RocketMqService(context, sessions, failures, createsTopics);
        this.definition = ServerInterceptors.intercept(
                service,
                RocketMqAuthenticator.interceptor(),
                new CatchUpInterceptor(
                        new GrpcMethodPolicy() {}, context.member(), context.modulesReady(), context.clientGate()));
        context.revocations()
                .onChange(() -> sessions.endUnless(
                        caller -> context.authentication("rocketmq").admits(RocketMqAuthenticator.ACCESS, caller)));
        this.accessKeys = new AccessKeyPage(context);
        this.classic = new ClassicBroker(context, createsTopics, brokerAddresses);
        access.producers()
                .findIn(() -> Stream.concat(sessions.producers().stream(), classic.producers())
                        .toList());
        this.checks = context.timers()
                .scheduleWithFixedDelay(sessions::endSilent, CHECKS_MILLIS, CHECKS_MILLIS, TimeUnit.MILLISECONDS);
    }

    @Override
    public List<GrpcEndpoint> grpcEndpoints() {
        return List.of(new GrpcEndpoint(
                RocketMqProtocolModule.LISTEN_URLS, List.of(definition), new ServerTransportFilter() {}, true));
    }

    @Override
    public List<TcpEndpoint> tcpEndpoints() {
        return List.of(new TcpEndpoint(RocketMqProtocolModule.CLASSIC_LISTEN_URLS, classic::handlers, true));
    }

    @Override
    public List<HttpRoute> httpRoutes() {
        return List.of(accessKeys.route());
    }

    @Override
    public Map<String, RouteAccess> requestAccess() {
        var all = new HashMap<>(ClassicBroker.requestAccess());
        for (MethodDescriptor<?, ?> method : definition.getServiceDescriptor().getMethods()) {
            all.put(method.getFullMethodName(), RocketMqAuthenticator.ACCESS);
        }
        return all;
    }

    @Override
    public long errorsInResponses() {
        return failures.count() + classic.errors();
    }

    @Override
    public void writeMetrics(PrometheusText out) {
        out.counter("althing_rocketmq_requests_total", "Requests of RocketMQ's clients, with heartbeats.")
                .sample(service.requests() + classic.requests());
        out.gauge("althing_rocketmq_clients", "RocketMQ's producers and consumers that are connected here.")
                .sample(sessions.count() + classic.clients());
    }

    @Override
    public void drain() {
        sessions.moveClients();
    }

    @Override
    public void close() {
        checks.cancel(false);
    }
}
