package io.althing.feature.transactions.service.http;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.feature.transactions.service.ParticipantAddresses;
import io.althing.platform.OutboundConnections;
import io.althing.platform.OutboundThreads;
import io.althing.platform.concurrent.Background;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A pool of HTTP/1.1 connections to participants. Connections stay open for a few seconds, because
/// the next call often goes to the same participant. Thread-safe.
public final class HttpConnections {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
    private static final int HTTP_PORT = 80;
    private static final int HTTPS_PORT = 443;

    private final ParticipantAddresses addresses;
    private final OutboundThreads threads;

    /// The idle connections, by peer. Accessed only on the event loop.
    private final Map<Peer, Deque<HttpConnection>> idle = new HashMap<>();

    /// The TLS context. It is created on first use, because loading the trusted certificates is
    /// slow.
    @GuardedBy("this")
    private @Nullable SslContext tls;

    /// The destination of a connection, and the key of the pool.
    ///
    /// @param address the resolved address, which was checked against the allowed networks
    record Peer(
            String host,
            InetSocketAddress address,
            @Nullable SslContext tls) {}

    public HttpConnections(ParticipantAddresses addresses, OutboundThreads threads) {
        this.threads = threads;
        this.addresses = addresses;
    }

    /// Sends a request, and completes `answer` with the response. If the caller completes `answer`
    /// first, nothing more is sent, and a connection that is waiting for the response is closed.
    ///
    /// @param request creates the request for each attempt. There is a further attempt if the
    ///     server closes a reused connection before it responds
    void send(String team, URI uri, Supplier<FullHttpRequest> request, CompletableFuture<HttpAnswer> answer) {
        boolean isEncrypted = "https".equals(uri.getScheme());
        int defaultPort = isEncrypted ? HTTPS_PORT : HTTP_PORT;
        int port = uri.getPort() < 0 ? defaultPort : uri.getPort();
        addresses.find(team, uri.getHost(), answer, address -> {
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
        return OutboundConnections.connect(threads.eventLoop(), peer.address(), CONNECT_TIMEOUT, channel -> {
            if (peer.tls() != null) {
                channel.pipeline()
                        .addLast(peer.tls()
                                .newHandler(
                                        ByteBufAllocator.DEFAULT,
                                        peer.host(),
                                        peer.address().getPort()));
            }
            channel.pipeline().addLast(OutboundConnections.httpCodec(), new HttpConnection(channel, peer, this));
        });
    }

    /// Returns a connection to the pool. Call this on the event loop.
    void keep(Peer peer, HttpConnection connection) {
        idle.computeIfAbsent(peer, _ -> new ArrayDeque<>()).addLast(connection);
    }

    /// Removes a closed connection from the pool. Call this on the event loop.
    void remove(Peer peer, HttpConnection connection) {
        idle.computeIfPresent(peer, (_, connections) -> {
            connections.remove(connection);
            return connections.isEmpty() ? null : connections;
        });
    }
}
