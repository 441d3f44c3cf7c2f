package io.althing.server.listener;

import io.althing.node.transport.Channels;
import io.althing.platform.concurrent.Background;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/// Aggregates the parts of an HTTP request into a complete request, and rejects a request that is
/// too large.
///
/// Such a request gets status 413 and its connection is closed, whereas Netty's default would keep
/// the connection and read the whole body. The close is delayed by a few seconds, because the
/// operating system of a client that is still sending would otherwise discard the response.
final class RequestAggregator extends HttpObjectAggregator {
    private static final int CLOSE_AFTER_SECONDS = 5;

    private final String refusalJson;

    /// Creates an aggregator for bodies of at most `bodyBytesMax`.
    ///
    /// @param refusalJson the body of the response to a request that is too large; empty for no
    ///     body
    RequestAggregator(int bodyBytesMax, String refusalJson) {
        super(bodyBytesMax);
        this.refusalJson = refusalJson;
    }

    @Override
    protected void handleOversizedMessage(ChannelHandlerContext context, HttpMessage oversized) {
        FullHttpResponse refusal = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1,
                HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE,
                Unpooled.wrappedBuffer(refusalJson.getBytes(StandardCharsets.UTF_8)));
        if (!refusalJson.isEmpty()) {
            refusal.headers().set(HttpHeaderNames.CONTENT_TYPE, HttpHeaderValues.APPLICATION_JSON);
        }
        HttpUtil.setContentLength(refusal, refusal.content().readableBytes());
        HttpUtil.setKeepAlive(refusal, false);
        Channels.logFailure(context.writeAndFlush(refusal));
        Background.schedule(context.executor(), () -> Channels.close(context), CLOSE_AFTER_SECONDS, TimeUnit.SECONDS);
    }
}
