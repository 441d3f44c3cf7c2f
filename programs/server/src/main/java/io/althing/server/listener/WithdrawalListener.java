package io.althing.server.listener;

import io.althing.node.condition.DiskState;
import io.althing.node.environment.Peer;
import io.althing.node.transport.Channels;
import io.althing.node.transport.NettyChannels;
import io.althing.platform.metrics.PrometheusText;
import io.althing.server.config.ServerConfig;
import io.althing.server.telemetry.AlthingMetrics;
import io.althing.server.tls.ClientTls;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Serves the client port and the metrics ports while the member has withdrawn because of its disk.
/// `/livez` succeeds, `/metrics` shows the state of the disk, and every other HTTP request gets the
/// status 503 with the reason. Connections of gRPC clients are closed, so that they use another
/// member.
public final class WithdrawalListener implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(WithdrawalListener.class.getName());
    private static final int CHANNELS_MAX = 1_024;
    private static final long CONNECTION_SECONDS_MAX = 5;

    private final ChannelGroup channels = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);
    private final EventLoopGroup loops;
    private final Supplier<DiskState> state;
    private final BooleanSupplier isAlive;
    private @Nullable ClientTls tls;

    private WithdrawalListener(String name, Supplier<DiskState> state, BooleanSupplier isAlive) {
        this.loops = new MultiThreadIoEventLoopGroup(
                1, new DefaultThreadFactory("client-" + name, true), NettyChannels.ioHandlerFactory());
        this.state = state;
        this.isAlive = isAlive;
    }

    /// Opens the ports. A failure is only logged, because the member can return without them.
    ///
    /// @param isAlive returns false if only a restart of the process can help
    public static WithdrawalListener open(ServerConfig config, Supplier<DiskState> state, BooleanSupplier isAlive) {
        WithdrawalListener listener = new WithdrawalListener(config.name(), state, isAlive);
        try {
            listener.tls = ClientListener.tls(config);
        } catch (IOException e) {
            logFailure(String.valueOf(e.getMessage()));
        }
        Stream.concat(config.urls().listenClient().stream(), config.clients().metricsUrls().stream())
                .map(Peer.Endpoint::of)
                .filter(endpoint -> !endpoint.isEncrypted() || listener.tls != null)
                .forEach(listener::listen);
        return listener;
    }

    private void listen(Peer.Endpoint endpoint) {
        ClientTls shown = endpoint.isEncrypted() ? tls : null;
        try {
            SocketAddress address = NettyChannels.resolve(endpoint.address());
            ChannelFuture bound = new ServerBootstrap()
                    .group(loops)
                    .channel(NettyChannels.serverChannelType(address))
                    .childHandler(NettyChannels.initializer(accepted -> accept(accepted, shown)))
                    .bind(address)
                    .awaitUninterruptibly();
            if (!bound.isSuccess()) {
                throw new IOException(bound.cause().getMessage(), bound.cause());
            }
            channels.add(bound.channel());
        } catch (IOException e) {
            logFailure("cannot listen on " + endpoint + ": " + e.getMessage());
        }
    }

    private static void logFailure(String reason) {
        LOG.log(System.Logger.Level.WARNING, "event=health_checks_not_served reason=\"" + reason + "\"");
    }

    private void accept(Channel accepted, @Nullable ClientTls shown) {
        if (channels.size() >= CHANNELS_MAX) {
            Channels.close(accepted);
            return;
        }
        channels.add(accepted);
        var timeout =
                accepted.eventLoop().schedule(() -> Channels.close(accepted), CONNECTION_SECONDS_MAX, TimeUnit.SECONDS);
        accepted.closeFuture().addListener(_ -> timeout.cancel(false));
        if (shown != null) {
            accepted.pipeline().addLast(shown.handshakeHandler());
        }
        accepted.pipeline().addLast(new HttpServerCodec(), new Responder());
    }

    private final class Responder extends SimpleChannelInboundHandler<HttpObject> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, HttpObject message) {
            if (!(message instanceof HttpRequest request)) {
                return;
            }
            if (request.decoderResult().isSuccess() && request.protocolVersion().majorVersion() == 1) {
                context.writeAndFlush(respond(new QueryStringDecoder(request.uri()).rawPath()))
                        .addListener(ChannelFutureListener.CLOSE);
            } else {
                Channels.close(context);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            Channels.close(context);
        }
    }

    private FullHttpResponse respond(String path) {
        if (path.equals("/metrics")) {
            PrometheusText out = new PrometheusText();
            AlthingMetrics.diskState(out, state.get());
            return response(HttpResponseStatus.OK, "text/plain; version=0.0.4; charset=utf-8", out.toString());
        }
        if (path.startsWith("/livez") && isAlive.getAsBoolean()) {
            return response(HttpResponseStatus.OK, HttpPages.TEXT, "ok\n");
        }
        String reason = state.get().whyNotReady();
        return path.equals("/health")
                ? response(HttpResponseStatus.SERVICE_UNAVAILABLE, HttpPages.JSON, HttpPages.healthJson(reason))
                : response(HttpResponseStatus.SERVICE_UNAVAILABLE, HttpPages.TEXT, reason + "\n");
    }

    private static FullHttpResponse response(HttpResponseStatus status, String contentType, String body) {
        var response = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1, status, Unpooled.copiedBuffer(body, StandardCharsets.UTF_8));
        response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, contentType)
                .setInt(HttpHeaderNames.CONTENT_LENGTH, response.content().readableBytes())
                .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        return response;
    }

    @Override
    public void close() {
        channels.close().awaitUninterruptibly();
        loops.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly();
        if (tls != null) {
            tls.close();
        }
    }
}
