package io.althing.server.proxy;

import io.althing.node.transport.NettyChannels;
import io.althing.platform.endpoint.ClientRoute;
import io.althing.platform.endpoint.HttpExchange;
import io.althing.platform.endpoint.ServerAddress;
import io.althing.server.proxy.TrustedProxies.Forwarder;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;

/// Applies the forwarded headers of each HTTP/1.1 request before any other handler sees it.
///
/// A connection serves one request at a time, so it belongs to the client of that request. The
/// header `Host` becomes the dialled address. Of the forwarded headers, only those that [ClientRoute]
/// reads remain, and only if a trusted proxy has sent them.
public final class ForwardedRequests extends ChannelInboundHandlerAdapter {
    /// With this header, a node announces that the rest of the connection comes from one pod.
    private static final String POD_ANNOUNCEMENT = "Althing-Pod-Account";

    private boolean isOfPod;

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (!(message instanceof FullHttpRequest request)) {
            context.fireChannelRead(message);
            return;
        }
        Channel channel = context.channel();
        HttpHeaders headers = request.headers();
        boolean isForwarded = hasForwardedHeader(headers);
        Forwarder proxy = isOfPod ? null : TrustedProxies.forwarderOf(channel);
        if (proxy == null) {
            if (isForwarded) {
                ProxyWarnings.notTrusted(channel, TrustedProxies.FORWARDED);
                ForwardedHeaders.NAMES.forEach(headers::remove);
            }
        } else if (!isForwarded) {
            isOfPod = headers.contains(POD_ANNOUNCEMENT);
            NettyChannels.setClient(channel, proxy.address());
        } else {
            try {
                if (!apply(channel, headers, proxy)) {
                    refuse(context, request, 429, "this client has too many connections: close some");
                    return;
                }
            } catch (IllegalArgumentException e) {
                refuse(context, request, 400, String.valueOf(e.getMessage()));
                return;
            }
        }
        context.fireChannelRead(request);
    }

    private static boolean hasForwardedHeader(HttpHeaders headers) {
        for (String name : ForwardedHeaders.NAMES) {
            if (headers.contains(name)) {
                return true;
            }
        }
        return false;
    }

    /// Returns false if the client exceeds its limit of connections.
    private static boolean apply(Channel channel, HttpHeaders headers, Forwarder proxy) {
        if (headers.contains(POD_ANNOUNCEMENT)) {
            throw new IllegalArgumentException("an HTTP proxy shares its connections, so pods cannot be told apart:"
                    + " connect the node to the members directly, or through a TCP balancer");
        }
        var forwarded = ForwardedHeaders.parse(headers::getAll, proxy.proxies());
        ForwardedHeaders.NAMES.forEach(headers::remove);
        String scheme = channel.pipeline().get(SslHandler.class) == null ? "http" : "https";
        if (forwarded.dialled(scheme, headers.get(HttpHeaderNames.HOST, "")) instanceof ServerAddress dialled) {
            // Like a browser, leave out the default port, so that the host can be compared with the header Origin.
            String host = dialled.withPath("").url().substring((dialled.scheme() + "://").length());
            headers.set(HttpHeaderNames.HOST, host)
                    .set(ClientRoute.FORWARDED_SCHEME, dialled.scheme())
                    .set(ClientRoute.FORWARDED_PREFIX, dialled.path());
            if (!forwarded.host().isEmpty()) {
                headers.set(ClientRoute.FORWARDED_HOST, host);
            }
        }
        if (forwarded.client() == null) {
            NettyChannels.setClient(channel, proxy.address());
            return true;
        }
        NettyChannels.setClient(channel, new InetSocketAddress(forwarded.client(), 0));
        return proxy.limits().assign(channel, forwarded.client());
    }

    private static void refuse(ChannelHandlerContext context, FullHttpRequest request, int status, String text) {
        request.release();
        FullHttpResponse response = HttpExchange.response(
                status, "text/plain; charset=utf-8", Unpooled.copiedBuffer(text + "\n", StandardCharsets.UTF_8));
        HttpUtil.setContentLength(response, response.content().readableBytes());
        HttpUtil.setKeepAlive(response, false);
        context.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
    }
}
