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

/// The counts of one protocol at this member. Any thread.
///
/// An error is a request that the cluster could not serve: it had no leader, too much to do, or a
/// defect, or the user was above a limit. A missing key or a missing permission is a response.
public final class ProtocolCounts {
    /// The outcomes of a call that the cluster could not serve. A stream ends with one of them,
    /// too, when its client leaves, so only unary calls count.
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

    /// Notes a port of the protocol.
    ///
    /// @param bound has the port that was taken, if the URL has port 0
    public void listensOn(ListenUrl url, SocketAddress bound) {
        int port = ((InetSocketAddress) bound).getPort();
        ports.add(new ListenUrl(
                url.transport(),
                InetSocketAddress.createUnresolved(url.address().getHostString(), port)));
    }

    /// Includes what is counted elsewhere anyway, so that a request pays for no second count.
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
