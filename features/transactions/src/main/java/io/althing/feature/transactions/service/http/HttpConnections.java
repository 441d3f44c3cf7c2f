package io.althing.feature.transactions.service.http;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.feature.transactions.service.ParticipantAddresses;
import io.althing.platform.OutboundThreads;
import io.althing.platform.concurrent.Background;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// HTTP/1.1 connections to participants. They stay open for a moment, because the next call often goes
/// to the same one. Any thread.
///
/// The JDK's client would look up the host again, and could connect to another address than the one that
/// is allowed.
public final class HttpConnections {
    private static final int CONNECT_MILLIS_MAX = 10_000;
    private static final int HTTP_PORT = 80;
    private static final int HTTPS_PORT = 443;

    private final ParticipantAddresses addresses;
    private final OutboundThreads threads;

    /// Connections without a call. Only for the event loop.
    private final Map<Peer, Deque<HttpConnection>> idle = new HashMap<>();

    /// Guarded by this. Loading the trusted certificates takes long.
    @GuardedBy("this")
    private @Nullable SslContext tls;

    /// @param address the one that was allowed
    record Peer(
            String host,
            InetSocketAddress address,
            @Nullable SslContext tls) {}

    public HttpConnections(ParticipantAddresses addresses, OutboundThreads threads) {
        this.threads = threads;
        this.addresses = addresses;
    }

    /// Sends a request. Nothing is sent once the answer is complete, and a connection that waits for it is
    /// closed then.
    ///
    /// @param request made for each attempt: a connection that the server closed before it read the
    ///     request is replaced
    void send(URI uri, Supplier<FullHttpRequest> request, CompletableFuture<HttpAnswer> answer) {
        boolean isEncrypted = "https".equals(uri.getScheme());
        int defaultPort = isEncrypted ? HTTPS_PORT : HTTP_PORT;
        int port = uri.getPort() < 0 ? defaultPort : uri.getPort();
        addresses.find(uri.getHost(), answer, address -> {
            var peer = new Peer(uri.getHost(), new InetSocketAddress(address, port), isEncrypted ? tls() : null);
            threads.eventLoop().execute(() -> exchange(peer, request, answer));
        });
    }

    private synchronized SslContext tls() throws IOException {
        if (tls == null) {
            tls = SslContextBuilder.forClient().sslProvider(SslProvider.JDK).build();
        }
        return tls;
    }

    private void exchange(Peer peer, Supplier<FullHttpRequest> request, CompletableFuture<HttpAnswer> answer) {
        if (answer.isDone()) {
            return;
        }
        var open = idle.getOrDefault(peer, new ArrayDeque<>()).pollLast();
        if (open != null) {
            open.send(request.get(), answer, () -> exchange(peer, request, answer));
            return;
        }
        ChannelFuture connecting = connect(peer);
        Background.logFailure(answer.whenComplete((_, _) -> connecting.cancel(true)));
        connecting.addListener(_ -> {
            if (connecting.isSuccess()) {
                connecting.channel().pipeline().get(HttpConnection.class).send(request.get(), answer, null);
            } else {
                answer.completeExceptionally(connecting.cause());
            }
        });
    }

    private ChannelFuture connect(Peer peer) {
        return new Bootstrap()
                .group(threads.eventLoop())
                .channel(NioSocketChannel.class)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS_MAX)
                .option(ChannelOption.TCP_NODELAY, true)
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        if (peer.tls() != null) {
                            channel.pipeline()
                                    .addLast(peer.tls()
                                            .newHandler(
                                                    ByteBufAllocator.DEFAULT,
                                                    peer.host(),
                                                    peer.address().getPort()));
                        }
                        channel.pipeline()
                                .addLast(
                                        new HttpClientCodec(), new HttpConnection(channel, peer, HttpConnections.this));
                    }
                })
                .connect(peer.address());
    }

    /// Keeps a connection for the next call. On the event loop.
    void keep(Peer peer, HttpConnection connection) {
        idle.computeIfAbsent(peer, _ -> new ArrayDeque<>()).addLast(connection);
    }

    /// Forgets a connection that was closed. On the event loop.
    void remove(Peer peer, HttpConnection connection) {
        idle.computeIfPresent(peer, (_, connections) -> {
            connections.remove(connection);
            return connections.isEmpty() ? null : connections;
        });
    }
}
