package io.althing.protocol.seata;

import io.althing.feature.registry.service.OwnServices;
import io.althing.feature.transactions.service.ParticipantCallers;
import io.althing.node.transport.NettyChannels;
import io.althing.platform.Protocol;
import io.althing.platform.ProtocolContext;
import io.althing.platform.controller.MemberControllers;
import io.althing.platform.endpoint.ClientConnection;
import io.althing.platform.endpoint.TcpEndpoint;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.permission.RouteAccess;
import io.althing.protocol.seata.connection.CallsForLeader;
import io.althing.protocol.seata.connection.ClientConnectionHandler;
import io.althing.protocol.seata.connection.SeataAuthenticator;
import io.althing.protocol.seata.connection.SeataEnvironment;
import io.althing.protocol.seata.discovery.Coordinator;
import io.althing.protocol.seata.discovery.CoordinatorRegistration;
import io.althing.protocol.seata.transaction.BranchTarget;
import io.althing.protocol.seata.wire.SeataFrameDecoder;
import io.althing.store.data.Limit;
import io.netty.channel.ChannelHandler;
import io.netty.handler.timeout.IdleStateHandler;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// The running Seata protocol of one member. It sets up client connections and starts the
/// controllers that call applications and register the member as a coordinator.
final class SeataProtocol implements Protocol {
    /// A connection that is silent for this long is closed. Healthy clients send a heartbeat after
    /// 5 seconds without a request.
    @Limit(of = "idle connection", per = Limit.Per.CONNECTION, unit = Limit.Unit.SECONDS, beyond = "it is closed")
    private static final int IDLE_SECONDS_MAX = 60;

    private static final String REGISTRATION = "seata-registration";
    private static final long NOTICE_MILLIS = 2_000;

    private final MemberControllers controllers;
    private final boolean isRegistered;
    private final SeataEnvironment environment;

    SeataProtocol(ProtocolContext context, Coordinator coordinator) {
        this.environment = SeataEnvironment.start(context);
        var participants = environment.participants();
        ParticipantCallers.of(context).register(BranchTarget.SCHEME, participants);
        OwnServices.of(context).offer(Coordinator.SERVICE, "seata", Coordinator.NODE_PREFIX);
        this.controllers = context.controllers();
        this.isRegistered = !coordinator.registries().isEmpty();
        controllers.start("seata", List.of(CallsForLeader.spec(participants)));
        if (isRegistered) {
            OwnServices.of(context).registersAs(coordinator.cluster());
            controllers.start(REGISTRATION, List.of(CoordinatorRegistration.spec(coordinator)));
        }
    }

    /// Removes this member from the registries, and keeps serving for two more seconds if it has
    /// had clients. Clients do not retry most requests, so they need time to notice the removal.
    /// They do not confirm it, so the wait has a fixed length, as in Seata's server.
    @Override
    public void deregister() {
        controllers.stop(REGISTRATION);
        if (isRegistered && environment.requests().sum() > 0) {
            new CompletableFuture<>()
                    .completeOnTimeout(null, NOTICE_MILLIS, TimeUnit.MILLISECONDS)
                    .join();
        }
    }

    @Override
    public List<TcpEndpoint> tcpEndpoints() {
        return List.of(new TcpEndpoint(SeataProtocolModule.LISTEN_URLS, this::handlers, true));
    }

    private List<ChannelHandler> handlers(ClientConnection client) {
        return List.of(
                new IdleStateHandler(IDLE_SECONDS_MAX, 0, 0),
                new SeataFrameDecoder(),
                NettyChannels.initializer(channel ->
                        channel.pipeline().addLast(new ClientConnectionHandler(environment, client, channel))));
    }

    @Override
    public Map<String, RouteAccess> requestAccess() {
        return SeataAuthenticator.requestAccess();
    }

    @Override
    public long errorsInResponses() {
        return environment.transactions().errors();
    }

    @Override
    public void writeMetrics(PrometheusText out) {
        out.counter("althing_seata_requests_total", "Messages of Seata's clients, with heartbeats.")
                .sample(environment.requests().sum());
        out.gauge("althing_seata_resources", "Databases and TCC actions whose applications are connected here.")
                .sample(environment.participants().resourceCount());
    }
}
