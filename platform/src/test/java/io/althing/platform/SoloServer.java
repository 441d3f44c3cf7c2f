package io.althing.platform;

import io.althing.node.metrics.EventLoopGuard;
import io.althing.node.metrics.NodeMetrics;
import io.althing.platform.endpoint.CertificateUser;
import io.althing.platform.endpoint.ClientConnection;
import io.althing.platform.endpoint.ClientRoute;
import io.althing.platform.endpoint.HttpEndpoint;
import io.althing.platform.endpoint.HttpExchange;
import io.althing.platform.endpoint.ScopeHandler;
import io.althing.platform.endpoint.TcpEndpoint;
import io.althing.platform.endpoint.UdpEndpoint;
import io.althing.platform.feature.Feature;
import io.althing.platform.feature.Features;
import io.althing.platform.feature.RunningFeature;
import io.althing.platform.settings.ProtocolSetting;
import io.althing.platform.settings.ProtocolSettings;
import io.althing.platform.usage.ClientMeter;
import io.althing.store.index.StoreOptions;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/// The fixture for unit tests of features and protocols: a [SoloMember] in this JVM, with the
/// features and protocols that a test starts, and free loopback ports for their endpoints.
///
/// ```java
/// try (var server = new SoloServer()) {
///     Protocol redis = server.start(new RedisProtocolModule(), Map.of());
///     int port = server.listen(redis.tcpEndpoints().getFirst()).getPort();
/// }
/// ```
///
/// Closing it closes everything in the reverse order of its start. A protocol's tests may extend it
/// with their clients. Tests that need several members or the real server use the test kit's
/// `TestCluster`.
public class SoloServer implements AutoCloseable {
    public final SoloMember member;
    public final ProtocolContext context;

    /// The memory that protocols have charged to their TCP connections, including closed ones.
    public final AtomicLong heldByConnections = new AtomicLong();

    /// Where protocols believe that requests come from.
    public volatile String clientAddress = "127.0.0.1";

    /// The user that protocols believe a client certificate names; empty for none.
    public volatile String certificateUser = "";

    private final boolean hasCache;
    private final Deque<AutoCloseable> started = new ArrayDeque<>();
    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final List<Channel> ports = new ArrayList<>();

    public SoloServer() {
        this(TestOptions.DEFAULT);
    }

    public SoloServer(ProtocolOptions options) {
        this(options, StoreOptions.DEFAULT);
    }

    /// Creates a server with other options for its store. If the store has no cache, [#close] fails
    /// if the event loop has read from the disk.
    public SoloServer(ProtocolOptions options, StoreOptions storeOptions) {
        member = new SoloMember(Features.stateMachines(), storeOptions);
        hasCache = storeOptions.cacheBytes() > 0;
        NodeMetrics nodeMetrics = member.metrics();
        loops.execute(() -> EventLoopGuard.install(nodeMetrics));
        context = new ProtocolContext(member, options);
    }

    /// Starts a protocol.
    ///
    /// @param settings the values that differ from the defaults
    public final Protocol start(ProtocolModule module, Map<ProtocolSetting<?>, String> settings) {
        try {
            return closedLater(module.start(context, new ProtocolSettings(module.settings(), settings)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Starts a feature with its default settings and its controllers.
    public final RunningFeature start(Feature feature) throws IOException {
        RunningFeature running =
                closedLater(feature.start(context, new ProtocolSettings(feature.settings(), Map.of())));
        context.controllers().start(feature.name(), feature.controllers());
        return running;
    }

    /// Closes a resource with this server, after the ports and before the member.
    public final <T extends AutoCloseable> T closedLater(T resource) {
        started.push(resource);
        return resource;
    }

    /// Serves HTTP on a free port, and returns its URL without a path.
    public final String listen(HttpEndpoint endpoint) {
        InetSocketAddress address = listenTcp(channel -> channel.pipeline()
                .addLast(
                        new HttpServerCodec(),
                        new HttpObjectAggregator(endpoint.bodyBytesMax()),
                        new HttpConnection(endpoint)));
        return "http://127.0.0.1:" + address.getPort();
    }

    /// Serves a protocol on a free TCP port. As in the server, an exception closes its connection.
    public final InetSocketAddress listen(TcpEndpoint endpoint) {
        return listenTcp(channel -> {
            var meter = context.userMeters().connect();
            channel.closeFuture().addListener(_ -> meter.close());
            ScopeHandler.ofConnection(channel, "connection", heldByConnections::addAndGet);
            endpoint.handlers()
                    .apply(new ClientConnection(clientAddress, new CertificateUser(certificateUser, 0), meter))
                    .forEach(channel.pipeline()::addLast);
            channel.pipeline().addLast(new ChannelInboundHandlerAdapter() {
                @Override
                public void exceptionCaught(ChannelHandlerContext connection, Throwable cause) {
                    connection.close();
                }
            });
        });
    }

    /// Serves a protocol on a free UDP port.
    public final InetSocketAddress listen(UdpEndpoint endpoint) {
        return opened(new Bootstrap()
                .group(loops)
                .channel(NioDatagramChannel.class)
                .handler(endpoint.handlers().get())
                .bind("127.0.0.1", 0)
                .syncUninterruptibly()
                .channel());
    }

    private InetSocketAddress listenTcp(Consumer<Channel> initializer) {
        return opened(new ServerBootstrap()
                .group(loops)
                .channel(NioServerSocketChannel.class)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        initializer.accept(channel);
                    }
                })
                .bind("127.0.0.1", 0)
                .syncUninterruptibly()
                .channel());
    }

    private InetSocketAddress opened(Channel port) {
        ports.add(port);
        return (InetSocketAddress) port.localAddress();
    }

    /// Does what the server does for a connection with HTTP.
    private final class HttpConnection extends SimpleChannelInboundHandler<FullHttpRequest> {
        private final HttpEndpoint endpoint;
        private Runnable disconnected = () -> {};

        HttpConnection(HttpEndpoint endpoint) {
            this.endpoint = endpoint;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
            endpoint.handler().accept(new HttpExchange() {
                @Override
                public FullHttpRequest request() {
                    return request;
                }

                @Override
                public ClientConnection client() {
                    return new ClientConnection(
                            clientAddress, new CertificateUser(certificateUser, 0), ClientMeter.NONE);
                }

                @Override
                public ClientRoute route() {
                    return ClientRoute.of(context.channel(), request);
                }

                @Override
                public void respond(FullHttpResponse response) {
                    HttpUtil.setContentLength(response, response.content().readableBytes());
                    context.writeAndFlush(response);
                }

                @Override
                public void onDisconnect(Runnable task) {
                    disconnected = task;
                }
            });
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            disconnected.run();
        }
    }

    @Override
    public void close() {
        ports.forEach(port -> port.close().syncUninterruptibly());
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
        while (!started.isEmpty()) {
            try {
                started.pop().close();
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        }
        context.close();
        member.close();
        if (!hasCache && member.metrics().eventLoopReads.sum() > 0) {
            throw new AssertionError("the event loop has read from the disk: see event=event_loop_read in the log");
        }
    }
}
