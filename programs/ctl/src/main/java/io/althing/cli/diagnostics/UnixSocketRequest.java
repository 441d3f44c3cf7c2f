package io.althing.cli.diagnostics;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;

/// Sends one HTTP request to a Unix socket. It uses Netty, because the JDK's HTTP client does not
/// support Unix sockets.
final class UnixSocketRequest extends SimpleChannelInboundHandler<FullHttpResponse> {
    private static final int RESPONSE_BYTES_MAX = 64 << 20;

    private final FullHttpRequest request;
    private final CompletableFuture<String> body = new CompletableFuture<>();

    private UnixSocketRequest(FullHttpRequest request) {
        this.request = request;
    }

    static boolean isFor(String endpoint) {
        return endpoint.startsWith("unix");
    }

    /// Sends the request and returns the body of the response.
    ///
    /// @param endpoint `unix://` or `unixs://`, followed by the path of the socket
    /// @throws IOException if there is no successful response in time; the message says why
    @SuppressWarnings("FutureReturnValueIgnored") // Nothing can be done if closing fails.
    static String send(String endpoint, FullHttpRequest request, SSLContext sslContext, Duration timeout)
            throws IOException {
        UnixSocketRequest handler = new UnixSocketRequest(request);
        EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        try {
            new Bootstrap()
                    .group(loop)
                    .channel(NioDomainSocketChannel.class)
                    .handler(new ChannelInitializer<Channel>() {
                        @Override
                        protected void initChannel(Channel channel) {
                            if (endpoint.startsWith("unixs:")) {
                                channel.pipeline().addLast(new SslHandler(engine(sslContext)));
                            }
                            channel.pipeline()
                                    .addLast(
                                            new HttpClientCodec(),
                                            new HttpObjectAggregator(RESPONSE_BYTES_MAX),
                                            handler);
                        }
                    })
                    .connect(UnixDomainSocketAddress.of(endpoint.replaceFirst("^unixs?://", "")))
                    .addListener(done -> {
                        if (!done.isSuccess()) {
                            handler.body.completeExceptionally(done.cause());
                        }
                    });
            return handler.body.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new IOException(endpoint + ": " + e.getCause(), e);
        } catch (TimeoutException e) {
            throw new IOException(endpoint + " did not respond within " + timeout.toMillis() + " ms", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } finally {
            loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }

    /// Creates a TLS engine that requires the member's certificate to be valid for `localhost`, as
    /// gRPC does for Unix sockets.
    private static SSLEngine engine(SSLContext sslContext) {
        SSLEngine engine = sslContext.createSSLEngine("localhost", 0);
        engine.setUseClientMode(true);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        engine.setSSLParameters(parameters);
        return engine;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        context.writeAndFlush(request).addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // Nothing can be done if closing fails.
    protected void channelRead0(ChannelHandlerContext context, FullHttpResponse response) {
        if (response.status().equals(HttpResponseStatus.OK)) {
            body.complete(response.content().toString(StandardCharsets.UTF_8));
        } else {
            body.completeExceptionally(new IOException(request.uri() + " answers " + response.status()));
        }
        context.close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        body.completeExceptionally(new IOException("the connection was closed without a response"));
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // Nothing can be done if closing fails.
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        body.completeExceptionally(cause);
        context.close();
    }
}
