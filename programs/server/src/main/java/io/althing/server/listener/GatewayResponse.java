package io.althing.server.listener;

import io.althing.platform.gateway.JsonGateway;
import io.althing.platform.gateway.WebGateway;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Writes one response of the JSON or gRPC-Web gateway to an HTTP/1.1 client, either as a whole or,
/// for a stream, line by line.
///
/// The lines come from several threads, and the end of the response often comes from the channel's
/// event loop. Netty performs a write from the event loop immediately, but queues writes from other
/// threads, so the end could overtake the last lines. This class therefore queues every write.
final class GatewayResponse implements JsonGateway.Sink, WebGateway.Sink, PendingResponse {
    private static final String JSON = "application/json";

    /// The number of queued writes at which the response stops being ready for more. The channel's
    /// `isWritable` does not count these writes.
    private static final int QUEUED_MAX = 64;

    private final AtomicInteger queued = new AtomicInteger();
    private final ChannelHandlerContext context;
    private final boolean isKept;
    private volatile JsonGateway.@Nullable Exchange exchange;
    private volatile boolean isOver;
    private boolean hasBegun;

    GatewayResponse(ChannelHandlerContext context, boolean isKept) {
        this.context = context;
        this.isKept = isKept;
    }

    void begin(JsonGateway.Exchange started) {
        exchange = started;
    }

    @Override
    public void resume() {
        JsonGateway.Exchange running = exchange;
        if (running != null && !isOver) {
            running.resume();
        }
    }

    @Override
    public void cancel() {
        JsonGateway.Exchange running = exchange;
        if (running != null && !isOver) {
            running.cancel();
        }
    }

    @Override
    public void answer(int httpStatus, String json, Runnable sent) {
        answer(HttpResponseStatus.valueOf(httpStatus), JSON, json.getBytes(StandardCharsets.UTF_8), sent);
    }

    @Override
    public void answer(byte[] body, Runnable sent) {
        answer(HttpResponseStatus.OK, WebGateway.CONTENT_TYPE, body, sent);
    }

    private void answer(HttpResponseStatus status, String contentType, byte[] body, Runnable sent) {
        FullHttpResponse response =
                new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, Unpooled.wrappedBuffer(body));
        head(response, contentType);
        response.headers().setInt(HttpHeaderNames.CONTENT_LENGTH, body.length);
        HttpUtil.setKeepAlive(response, isKept);
        send(response, written -> {
            written.addListener(any -> sent.run());
            finish(written);
        });
    }

    /// Queues a write on the event loop.
    ///
    /// @param then receives the future of the write
    private void send(Object message, Consumer<ChannelFuture> then) {
        queued.incrementAndGet();
        try {
            context.executor().execute(() -> {
                then.accept(context.writeAndFlush(message));
                if (queued.decrementAndGet() == 0) {
                    resume();
                }
            });
        } catch (RejectedExecutionException e) {
            // The event loop has stopped, so the connection is closed.
            ReferenceCountUtil.release(message);
            then.accept(context.newFailedFuture(e));
        }
    }

    private static void head(HttpResponse response, String contentType) {
        response.headers().set(HttpHeaderNames.CONTENT_TYPE, contentType).set("x-content-type-options", "nosniff");
    }

    @Override
    public void line(String json) {
        if (!hasBegun) {
            hasBegun = true;
            HttpResponse response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
            head(response, JSON);
            response.headers().set(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED);
            HttpUtil.setKeepAlive(response, isKept);
            send(response, _ -> {});
        }
        send(new DefaultHttpContent(Unpooled.wrappedBuffer(json.getBytes(StandardCharsets.UTF_8))), _ -> {});
    }

    @Override
    public void end() {
        send(LastHttpContent.EMPTY_LAST_CONTENT, this::finish);
    }

    private void finish(ChannelFuture sent) {
        isOver = true;
        if (!isKept) {
            sent.addListener(ChannelFutureListener.CLOSE);
        }
    }

    @Override
    public boolean isReady() {
        return context.channel().isWritable() && queued.get() < QUEUED_MAX;
    }
}
