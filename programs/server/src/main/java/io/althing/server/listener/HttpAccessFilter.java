package io.althing.server.listener;

import io.althing.node.transport.Channels;
import io.althing.platform.endpoint.BrowserRules;
import io.althing.platform.endpoint.ClientRoute;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// Rejects requests that violate the [HttpRules], and adds the CORS headers that let allowed
/// origins read the responses.
final class HttpAccessFilter extends ChannelDuplexHandler {
    private final HttpRules rules;

    /// The origin of the current request if that origin is allowed; otherwise null.
    private @Nullable String origin;

    HttpAccessFilter(HttpRules rules) {
        this.rules = rules;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (!(message instanceof FullHttpRequest request)) {
            context.fireChannelRead(message);
            return;
        }
        String from = request.headers().get(HttpHeaderNames.ORIGIN);
        origin = from != null && rules.browsers().allowsOrigin(from) ? from : null;
        BrowserRules.Denial denial = rules.check(
                request,
                context.channel().parent().localAddress(),
                context.pipeline().get(SslHandler.class) != null
                        || request.headers().contains(ClientRoute.FORWARDED_SCHEME, "https", false));
        if (denial != null) {
            answer(context, request, HttpResponseStatus.valueOf(denial.status()), denial.text());
        } else if (origin != null && request.method().equals(HttpMethod.OPTIONS)) {
            answer(context, request, HttpResponseStatus.OK, "");
        } else {
            context.fireChannelRead(message);
        }
    }

    private void answer(
            ChannelHandlerContext context, FullHttpRequest request, HttpResponseStatus status, String text) {
        FullHttpResponse response = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1, status, Unpooled.copiedBuffer(text, StandardCharsets.UTF_8));
        response.headers().set(HttpHeaderNames.CONTENT_TYPE, "text/plain; charset=utf-8");
        HttpUtil.setContentLength(response, response.content().readableBytes());
        HttpUtil.setKeepAlive(response, HttpUtil.isKeepAlive(request));
        boolean isKept = HttpUtil.isKeepAlive(request);
        ReferenceCountUtil.release(request);
        ChannelPromise sent = context.newPromise();
        if (!isKept) {
            sent.addListener(done -> Channels.close(context));
        }
        write(context, response, sent);
        context.flush();
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (origin != null && message instanceof HttpResponse response) {
            response.headers()
                    .set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN, origin)
                    .set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_METHODS, "POST, GET, OPTIONS")
                    .set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_HEADERS, "accept, content-type, authorization")
                    .add(HttpHeaderNames.VARY, HttpHeaderNames.ORIGIN);
        }
        Channels.write(context, message, promise);
    }
}
