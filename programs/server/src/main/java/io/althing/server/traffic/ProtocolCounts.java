package io.althing.server.traffic;

import io.althing.platform.settings.ListenUrl;
import io.grpc.Status;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/// The connection, request and error counters of one protocol on this member. Thread-safe.
///
/// An error is a request that the cluster could not serve because it had no leader, was overloaded
/// or had a defect, or because the user exceeded a limit. A missing key or a missing permission is
/// a normal response, not an error.
public final class ProtocolCounts {
    /// The gRPC status codes that count as errors. Only unary calls are counted, because a stream
    /// also ends with one of these codes when its client leaves.
    public static final List<Status.Code> GRPC_ERRORS = List.of(
            Status.Code.UNAVAILABLE,
            Status.Code.RESOURCE_EXHAUSTED,
            Status.Code.DEADLINE_EXCEEDED,
            Status.Code.INTERNAL,
            Status.Code.UNKNOWN,
            Status.Code.DATA_LOSS);

    final String name;
    final AtomicInteger connections = new AtomicInteger();
    final List<ListenUrl> ports = new CopyOnWriteArrayList<>();
    final RecentCounts recentRequests = new RecentCounts();
    final RecentCounts recentErrors = new RecentCounts();

    private final LongAdder requests = new LongAdder();
    private final LongAdder errors = new LongAdder();
    private final List<LongSupplier> requestSources = new CopyOnWriteArrayList<>(List.of(requests::sum));
    private final List<LongSupplier> errorSources = new CopyOnWriteArrayList<>(List.of(errors::sum));

    ProtocolCounts(String name) {
        this.name = name;
    }

    public String protocol() {
        return name;
    }

    /// Records a port on which the protocol listens.
    ///
    /// @param bound the bound address, which has the actual port number if the URL has port 0
    public void listensOn(ListenUrl url, SocketAddress bound) {
        int port = ((InetSocketAddress) bound).getPort();
        ports.add(new ListenUrl(
                url.transport(),
                InetSocketAddress.createUnresolved(url.address().getHostString(), port)));
    }

    /// Adds counters that are kept elsewhere to the totals, so that the same request need not be
    /// counted twice.
    public void include(LongSupplier otherRequests, LongSupplier otherErrors) {
        requestSources.add(otherRequests);
        errorSources.add(otherErrors);
    }

    public void countRequest() {
        requests.increment();
    }

    void countError() {
        errors.increment();
    }

    /// Returns a handler that counts each message that it passes on as a request.
    public ChannelHandler requestCounter() {
        return new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object message) {
                countRequest();
                context.fireChannelRead(message);
            }
        };
    }

    long requests() {
        return requestSources.stream().mapToLong(LongSupplier::getAsLong).sum();
    }

    long errors() {
        return errorSources.stream().mapToLong(LongSupplier::getAsLong).sum();
    }
}
