package io.althing.platform;

import io.althing.platform.endpoint.ClientConnection;
import io.althing.platform.endpoint.HttpEndpoint;
import io.althing.platform.endpoint.HttpExchange;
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
import java.net.InetSocketAddress;
import java.net.URI;

/// Serves the HTTP requests of a protocol on a free port, as the server does.
public final class HttpPort implements AutoCloseable {
    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final Channel port;

    public HttpPort(HttpEndpoint endpoint) {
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
    }

    private static final class Connection extends SimpleChannelInboundHandler<FullHttpRequest> {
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
                    return new ClientConnection("127.0.0.1", "");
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

    @Override
    public void close() {
        port.close().syncUninterruptibly();
        loops.shutdownGracefully();
    }
}
