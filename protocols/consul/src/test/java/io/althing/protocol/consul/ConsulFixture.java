package io.althing.protocol.consul;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.althing.feature.registry.service.healthcheck.MemberLiveness;
import io.althing.feature.registry.service.healthcheck.MemberNode;
import io.althing.platform.Protocol;
import io.althing.platform.ProtocolContext;
import io.althing.platform.SoloMember;
import io.althing.platform.TestOptions;
import io.althing.platform.endpoint.ClientConnection;
import io.althing.platform.endpoint.HttpEndpoint;
import io.althing.platform.endpoint.HttpExchange;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.settings.ProtocolSettings;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// The protocol over one member on a free port, and a client for it.
public final class ConsulFixture implements AutoCloseable {
    public final SoloMember member = new SoloMember();
    public final ProtocolContext context = new ProtocolContext(member, TestOptions.DEFAULT);
    public final Protocol protocol;
    public final HttpClient client = HttpClient.newHttpClient();

    /// Where the protocol believes that requests come from.
    public volatile String clientAddress = "127.0.0.1";

    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final Channel port;

    public ConsulFixture() {
        var module = new ConsulProtocolModule();
        try {
            protocol = module.start(context, new ProtocolSettings(module.settings(), Map.of()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        context.controllers().start("registry", List.of(MemberNode.SPEC, MemberLiveness.SPEC));
        HttpEndpoint endpoint = protocol.httpEndpoints().getFirst();
        port = new ServerBootstrap()
                .group(loops)
                .channel(NioServerSocketChannel.class)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline()
                                .addLast(
                                        new HttpServerCodec(),
                                        new HttpObjectAggregator(endpoint.bodyBytesMax()),
                                        new Connection(endpoint));
                    }
                })
                .bind("127.0.0.1", 0)
                .syncUninterruptibly()
                .channel();
        // The first request registers the node of the member, which later ones expect.
        getLater("/v1/status/leader").join();
    }

    /// Does what the server does for a connection.
    private final class Connection extends SimpleChannelInboundHandler<FullHttpRequest> {
        private final HttpEndpoint endpoint;
        private Runnable disconnected = () -> {};

        Connection(HttpEndpoint endpoint) {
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
                    return new ClientConnection(clientAddress, "");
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

    public URI uri(String path) {
        return URI.create("http://127.0.0.1:" + ((InetSocketAddress) port.localAddress()).getPort() + path);
    }

    public HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    public HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return send(HttpRequest.newBuilder(uri(path)));
    }

    /// The body of a successful response.
    public JsonElement json(String path) throws IOException, InterruptedException {
        HttpResponse<String> response = get(path);
        if (response.statusCode() != 200) {
            throw new IOException(response.statusCode() + " " + response.body());
        }
        return JsonParser.parseString(response.body());
    }

    /// The metrics of calls that wait for a change.
    public String waitingCalls() {
        var page = new PrometheusText();
        context.waitingCalls().writeMetrics(page);
        return page.toString();
    }

    /// Sends a request that waits for a change.
    public CompletableFuture<HttpResponse<String>> getLater(String path) {
        return client.sendAsync(HttpRequest.newBuilder(uri(path)).build(), HttpResponse.BodyHandlers.ofString());
    }

    public HttpResponse<String> put(String path, String body) throws IOException, InterruptedException {
        return send(HttpRequest.newBuilder(uri(path)).PUT(HttpRequest.BodyPublishers.ofString(body)));
    }

    public HttpResponse<String> delete(String path) throws IOException, InterruptedException {
        return send(HttpRequest.newBuilder(uri(path)).DELETE());
    }

    @Override
    public void close() {
        client.shutdownNow();
        port.close().syncUninterruptibly();
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
        protocol.close();
        context.close();
        member.close();
    }
}
