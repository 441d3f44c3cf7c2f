package io.althing.protocol.dns;

import io.althing.feature.registry.service.healthcheck.NodeRegistration;
import io.althing.platform.Protocol;
import io.althing.platform.ProtocolContext;
import io.althing.platform.endpoint.TcpEndpoint;
import io.althing.platform.endpoint.UdpEndpoint;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.permission.RouteAccess;
import io.althing.platform.scope.ScopedThreads;
import io.althing.protocol.dns.answer.DnsResponder;
import io.althing.protocol.dns.answer.Recursors;
import io.althing.protocol.dns.answer.SourceLimits;
import io.althing.store.data.Limit;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.codec.LengthFieldPrepender;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// The running DNS protocol of one member. It answers queries on a dedicated thread, because anyone
/// can send queries and a flood must not delay the clients of other protocols.
final class DnsProtocol implements Protocol {

    private static final int MESSAGE_BYTES_MAX = 65_535;
    private static final int LENGTH_BYTES = 2;

    @Limit(of = "idle TCP connection", per = Limit.Per.CONNECTION, unit = Limit.Unit.SECONDS, beyond = "it is closed")
    private static final int IDLE_SECONDS_MAX = 30;

    /// How long the first query waits for the member's own registration. Resolvers time out after 5
    /// seconds.
    private static final int REGISTRATION_SECONDS_MAX = 3;

    private final ThreadPoolExecutor thread;
    private final DnsQueries queries;

    DnsProtocol(
            ProtocolContext context,
            DnsResponder responder,
            Recursors recursors,
            SourceLimits sourceLimits,
            CurrentQuery current) {
        this.thread = ScopedThreads.fixed(
                "DNS query", 1, new ArrayBlockingQueue<>(DnsQueries.WAITING_MAX), context.threads("dns"));
        this.queries = new DnsQueries(
                thread,
                context.blockingExecutor(),
                responder,
                recursors,
                sourceLimits,
                current,
                () -> awaitMemberNode(context));
    }

    /// Waits briefly until this member's node and the service `consul` are in the registry. They
    /// are only registered when the first client arrives.
    private static void awaitMemberNode(ProtocolContext context) {
        NodeRegistration.of(context)
                .request()
                .copy()
                .completeOnTimeout(null, REGISTRATION_SECONDS_MAX, TimeUnit.SECONDS)
                .join();
    }

    @Override
    public List<UdpEndpoint> udpEndpoints() {
        return List.of(new UdpEndpoint(DnsProtocolModule.LISTEN_UDP, () -> new UdpHandler(queries)));
    }

    @Override
    public List<TcpEndpoint> tcpEndpoints() {
        return List.of(new TcpEndpoint(
                DnsProtocolModule.LISTEN_TCP,
                client -> List.of(
                        new ReadTimeoutHandler(IDLE_SECONDS_MAX),
                        new LengthFieldBasedFrameDecoder(
                                MESSAGE_BYTES_MAX + LENGTH_BYTES, 0, LENGTH_BYTES, 0, LENGTH_BYTES),
                        new LengthFieldPrepender(LENGTH_BYTES),
                        new TcpHandler(queries))));
    }

    @Override
    public Map<String, RouteAccess> requestAccess() {
        return Map.of("query", RegistryDirectory.ACCESS);
    }

    @Override
    public long errorsInResponses() {
        return queries.errors();
    }

    @Override
    public void writeMetrics(PrometheusText out) {
        queries.writeMetrics(out);
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
