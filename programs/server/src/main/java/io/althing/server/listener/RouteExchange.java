package io.althing.server.listener;

import io.althing.platform.concurrent.Background;
import io.althing.platform.endpoint.ClientConnection;
import io.althing.platform.endpoint.HttpExchange;
import io.althing.platform.endpoint.HttpStream;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/// One HTTP request to a protocol's route, and its response. Only the first response is sent.
final class RouteExchange implements HttpExchange, PendingResponse {
    private final ChannelHandlerContext context;
    private final FullHttpRequest request;
    private final ClientConnection client;
    private final boolean isKept;
    private final boolean isHead;
    private final AtomicBoolean hasResponse = new AtomicBoolean();
    private volatile boolean isOver;
    private Runnable disconnected = () -> {};

    RouteExchange(ChannelHandlerContext context, FullHttpRequest request, ClientConnection client) {
        this.context = context;
        this.request = request;
        this.client = client.request();
        this.client
                .meter()
                .transferred((long) request.uri().length() + request.content().readableBytes());
        this.isKept = HttpUtil.isKeepAlive(request);
        this.isHead = request.method().equals(HttpMethod.HEAD);
    }

    @Override
    public FullHttpRequest request() {
        return request;
    }

    @Override
    public ClientConnection client() {
        return client;
    }

    @Override
    public void respond(FullHttpResponse response) {
        if (hasResponse.getAndSet(true)) {
            response.release();
            return;
        }
        client.meter().transferred(response.content().readableBytes());
        long pauseNanos = client.meter().pauseNanos();
        try {
            // Queue the write even when called on the event loop, so that responses keep the order of their
            // requests.
            if (pauseNanos == 0) {
                context.executor().execute(() -> write(response));
            } else {
                Background.schedule(context.executor(), () -> write(response), pauseNanos, TimeUnit.NANOSECONDS);
            }
        } catch (RejectedExecutionException _) {
            // The event loop has stopped, so the connection is closed.
            response.release();
        }
    }

    @Override
    public HttpStream stream(HttpResponse head, boolean mayUpgrade) {
        hasResponse.set(true);
        var stream = new StreamedResponse(context, client.meter(), request, head, mayUpgrade);
        Background.logFailure(stream.closed().thenRun(() -> isOver = true));
        return stream;
    }

    private void write(FullHttpResponse response) {
        HttpUtil.setContentLength(response, response.content().readableBytes());
        HttpUtil.setKeepAlive(response, isKept);
        FullHttpResponse sent = response;
        if (isHead) {
            sent = response.replace(Unpooled.EMPTY_BUFFER);
            response.release();
        }
        ChannelFuture written = context.writeAndFlush(sent);
        isOver = true;
        if (!isKept) {
            written.addListener(ChannelFutureListener.CLOSE);
        }
    }

    @Override
    public void onDisconnect(Runnable task) {
        disconnected = task;
    }

    @Override
    public boolean isOver() {
        return isOver;
    }

    @Override
    public void resume() {}

    @Override
    public void cancel() {
        if (!hasResponse.getAndSet(true)) {
            disconnected.run();
        }
    }
}
