package io.althing.protocol.zookeeper;

import io.althing.feature.zookeeper.state.ZnodeTree;
import io.althing.feature.zookeeper.state.ZooKeeperModule;
import io.althing.node.Member;
import io.althing.node.transport.NettyChannels;
import io.althing.platform.Protocol;
import io.althing.platform.ProtocolContext;
import io.althing.platform.authentication.TokenCallers;
import io.althing.platform.endpoint.ClientConnection;
import io.althing.platform.endpoint.HttpRoute;
import io.althing.platform.endpoint.TcpEndpoint;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.permission.RouteAccess;
import io.althing.protocol.zookeeper.admin.AdminCommands;
import io.althing.protocol.zookeeper.admin.TextCommands;
import io.althing.protocol.zookeeper.connection.ConnectionEnvironment;
import io.althing.protocol.zookeeper.connection.ConnectionOptions;
import io.althing.protocol.zookeeper.wire.FrameDecoder;
import io.althing.protocol.zookeeper.wire.OpCodeAccess;
import io.netty.channel.ChannelHandler;
import io.netty.handler.flush.FlushConsolidationHandler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/// The running ZooKeeper protocol of one member. It sets up client connections, the admin commands
/// over HTTP, and the metrics.
final class ZooKeeperProtocol implements Protocol {
    private static final int RESPONSES_PER_FLUSH = 256;
    private static final Duration LEADER_CHECK_INTERVAL = Duration.ofMillis(250);

    private final Member member;
    private final ConnectionOptions options;

    private final ConnectionEnvironment environment;
    private final TextCommands textCommands;

    private final List<ScheduledFuture<?>> timers;

    ZooKeeperProtocol(ProtocolContext context, ConnectionOptions options, TextCommands textCommands) {
        this.member = context.member();
        this.options = options;
        this.textCommands = textCommands;
        this.environment = ConnectionEnvironment.start(context, options, textCommands::respond);
        this.timers = List.of(
                repeat(context, environment.followers()::update, LEADER_CHECK_INTERVAL),
                repeat(context, environment.readOnlyMode()::update, LEADER_CHECK_INTERVAL));
    }

    private static ScheduledFuture<?> repeat(ProtocolContext context, Runnable task, Duration interval) {
        return context.timers()
                .scheduleWithFixedDelay(task, interval.toNanos(), interval.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public List<TcpEndpoint> tcpEndpoints() {
        return List.of(new TcpEndpoint(ZooKeeperProtocolModule.LISTEN_URLS, this::handlers, true));
    }

    private List<ChannelHandler> handlers(ClientConnection client) {
        return List.of(
                new FlushConsolidationHandler(RESPONSES_PER_FLUSH, true),
                new FrameDecoder(options.frameBytesMax()),
                NettyChannels.initializer(channel -> environment.open(channel, client)));
    }

    @Override
    public void tlsHandshakeBegan(CompletionStage<Boolean> isSuccess) {
        environment.counts().handshake(isSuccess);
    }

    @Override
    public List<HttpRoute> httpRoutes() {
        // The route itself admits every client. Each command then checks for the same access as its four-letter
        // word.
        return List.of(new TokenCallers(member, environment.authentication())
                .route(
                        HttpRoute.ANY_METHOD,
                        AdminCommands.PATH,
                        RouteAccess.FILTERED,
                        TokenCallers::token,
                        new AdminCommands(environment, textCommands)::respond));
    }

    @Override
    public Map<String, RouteAccess> requestAccess() {
        var all = new TreeMap<>(OpCodeAccess.all());
        all.putAll(TextCommands.ACCESS);
        return all;
    }

    @Override
    public long errorsInResponses() {
        return environment.counts().unavailableCount();
    }

    @Override
    public void writeMetrics(PrometheusText out) {
        out.counter("althing_zookeeper_requests_total", "Requests of ZooKeeper's clients, with pings.")
                .sample(environment.counts().receivedCount());
        out.counter("althing_zookeeper_responses_total", "Responses and events that ZooKeeper's clients received.")
                .sample(environment.counts().sentCount());
        out.gauge("althing_zookeeper_watches", "Watches of ZooKeeper's clients on this member.")
                .sample(environment.watches().count());
        out.gauge("althing_zookeeper_nodes", "Nodes of ZooKeeper's tree.")
                .sample(new ZnodeTree(member.store().keys(ZooKeeperModule.NUMBER)).descendantCount("/") + 1.0);
    }

    @Override
    public void close() {
        timers.forEach(timer -> timer.cancel(false));
        environment.close();
    }
}
