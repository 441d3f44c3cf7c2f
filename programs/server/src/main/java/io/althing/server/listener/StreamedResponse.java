package io.althing.server.listener;

import io.althing.node.transport.Channels;
import io.althing.platform.concurrent.Background;
import io.althing.platform.endpoint.HttpStream;
import io.althing.platform.usage.ClientMeter;
import io.althing.server.limit.FlowControl;
import io.althing.store.data.Digests;
import io.althing.store.data.Limit;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameEncoder;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketFrameAggregator;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A streaming HTTP response, which is sent as HTTP/1.1 chunks or as WebSocket messages (RFC 6455).
final class StreamedResponse implements HttpStream {
    private static final String WEB_SOCKET_GUID = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";

    /// The maximum size of a WebSocket frame from the client. It is small because clients send only
    /// ping and close frames.
    private static final int FRAME_BYTES_MAX = 1 << 10;

    @Limit(
            of = "message that a client sends to kubectl's exec or port-forward",
            per = Limit.Per.REQUEST,
            unit = Limit.Unit.BYTES,
            beyond = "the connection is closed")
    private static final int MESSAGE_BYTES_MAX = 1 << 20;

    /// How long a client that sends data may take to confirm the end of the stream.
    private static final long CLOSE_SECONDS = 30;

    private final ChannelHandlerContext context;

    /// The subprotocol of a WebSocket on which the client sends data too; otherwise empty.
    private final String subprotocol;

    /// The messages that were not received yet. Like `receiver`, it belongs to the event loop.
    private final ArrayDeque<byte[]> messages = new ArrayDeque<>(2);

    private @Nullable CompletableFuture<byte[]> receiver;

    private final ClientMeter meter;
    private final boolean isWebSocket;
    private final boolean isKept;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private final ChannelFutureListener onClose = _ -> closed.complete(null);

    StreamedResponse(
            ChannelHandlerContext context,
            ClientMeter meter,
            HttpRequest request,
            HttpResponse head,
            boolean mayUpgrade,
            String subprotocol) {
        this.context = context;
        this.subprotocol = subprotocol;
        this.meter = meter;
        String key = request.headers().get(HttpHeaderNames.SEC_WEBSOCKET_KEY);
        this.isWebSocket = mayUpgrade
                && key != null
                && request.headers().containsValue(HttpHeaderNames.UPGRADE, "websocket", true);
        boolean hasChunks = request.protocolVersion().equals(HttpVersion.HTTP_1_1);
        this.isKept = hasChunks && HttpUtil.isKeepAlive(request);
        context.channel().closeFuture().addListener(onClose);
        onEventLoop(() -> {
            if (isWebSocket) {
                upgrade(Objects.requireNonNull(key));
            } else {
                HttpUtil.setTransferEncodingChunked(head, hasChunks);
                HttpUtil.setKeepAlive(head, isKept);
                Channels.logFailure(context.writeAndFlush(head));
            }
        });
    }

    /// Switches the connection to the WebSocket protocol. The HTTP handlers never see the end of
    /// this response, so they pass on no further request.
    private void upgrade(String key) {
        ChannelPipeline pipeline = context.pipeline();
        if (!context.channel().isActive()) {
            return;
        }
        var head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.SWITCHING_PROTOCOLS);
        head.headers()
                .set(HttpHeaderNames.UPGRADE, "websocket")
                .set(HttpHeaderNames.CONNECTION, "Upgrade")
                .set(HttpHeaderNames.SEC_WEBSOCKET_ACCEPT, acceptance(key));
        String codec = pipeline.context(HttpServerCodec.class).name();
        pipeline.addBefore(codec, null, new WebSocket13FrameEncoder(false));
        if (!subprotocol.isEmpty()) {
            head.headers().set(HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL, subprotocol);
            pipeline.addAfter(codec, null, new WebSocketFrameAggregator(MESSAGE_BYTES_MAX));
            Background.logFailure(closed.thenRun(() -> onEventLoop(this::deliver)));
        }
        pipeline.addAfter(
                codec,
                null,
                new WebSocket13FrameDecoder(true, false, subprotocol.isEmpty() ? FRAME_BYTES_MAX : MESSAGE_BYTES_MAX));
        pipeline.addAfter(context.name(), null, new ClientFrames());
        Channels.logFailure(context.writeAndFlush(head));
        pipeline.remove(codec);
    }

    private static String acceptance(String key) {
        return Base64.getEncoder()
                .encodeToString(
                        Digests.of("SHA-1").digest((key + WEB_SOCKET_GUID).getBytes(StandardCharsets.US_ASCII)));
    }

    @Override
    public CompletableFuture<Void> send(List<byte[]> parts) {
        var sent = new CompletableFuture<Void>();
        meter.transferred(parts.stream().mapToLong(part -> part.length).sum());
        if (!onEventLoop(() -> write(parts, sent))) {
            sent.completeExceptionally(new ClosedChannelException());
        }
        return sent;
    }

    private void write(List<byte[]> parts, CompletableFuture<Void> sent) {
        if (closed.isDone()) {
            sent.completeExceptionally(new ClosedChannelException());
            return;
        }
        ChannelFuture last = context.newSucceededFuture();
        if (isWebSocket) {
            for (byte[] part : parts) {
                last = context.write(
                        subprotocol.isEmpty()
                                ? new TextWebSocketFrame(Unpooled.wrappedBuffer(part))
                                : new BinaryWebSocketFrame(Unpooled.wrappedBuffer(part)));
            }
        } else {
            last = context.write(new DefaultHttpContent(Unpooled.wrappedBuffer(parts.toArray(byte[][]::new))));
        }
        context.flush();
        last.addListener(written -> {
            if (written.isSuccess()) {
                completeAfterPause(sent);
            } else {
                sent.completeExceptionally(new ClosedChannelException());
            }
        });
    }

    private void completeAfterPause(CompletableFuture<Void> sent) {
        long pauseNanos = meter.pauseNanos();
        if (pauseNanos == 0 || closed.isDone()) {
            sent.complete(null);
        } else {
            Background.schedule(context.executor(), () -> completeAfterPause(sent), pauseNanos, TimeUnit.NANOSECONDS);
        }
    }

    @Override
    public CompletableFuture<byte[]> receive() {
        var next = new CompletableFuture<byte[]>();
        Runnable await = () -> {
            receiver = next;
            deliver();
        };
        try {
            Background.schedule(context.executor(), await, meter.pauseNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException _) {
            next.completeExceptionally(new ClosedChannelException());
        }
        return next;
    }

    /// Passes a waiting message to a waiting receiver. The socket is read only while no message
    /// waits, so a slow receiver slows the client down.
    private void deliver() {
        CompletableFuture<byte[]> waiting = receiver;
        if (waiting != null && !messages.isEmpty()) {
            receiver = null;
            byte[] message = messages.remove();
            hold(-message.length);
            waiting.complete(message);
        } else if (waiting != null && closed.isDone()) {
            receiver = null;
            waiting.completeExceptionally(new ClosedChannelException());
        }
        if (context.channel().isActive() && (messages.isEmpty() || closed.isDone())) {
            FlowControl.of(context.channel()).resume();
        }
    }

    private void hold(long bytes) {
        if (context.channel().isActive()) {
            FlowControl.of(context.channel()).hold(bytes);
        }
    }

    @Override
    public void end() {
        onEventLoop(() -> {
            context.channel().closeFuture().removeListener(onClose);
            if (closed.complete(null)) {
                ChannelFuture written = context.writeAndFlush(
                        isWebSocket
                                ? new CloseWebSocketFrame(WebSocketCloseStatus.NORMAL_CLOSURE)
                                : LastHttpContent.EMPTY_LAST_CONTENT);
                if (!subprotocol.isEmpty()) {
                    // Closing a socket that still receives data resets it, and the client would lose the last messages.
                    Future<?> timer =
                            context.executor().schedule(() -> Channels.close(context), CLOSE_SECONDS, TimeUnit.SECONDS);
                    context.channel().closeFuture().addListener(_ -> timer.cancel(false));
                } else if (isWebSocket || !isKept) {
                    written.addListener(ChannelFutureListener.CLOSE);
                }
            }
        });
    }

    @Override
    public void abort() {
        onEventLoop(() -> Channels.close(context));
    }

    @Override
    public CompletableFuture<Void> closed() {
        return closed;
    }

    /// Queues a task on the event loop. Returns false if the event loop has stopped, which means
    /// that the connection is closed.
    private boolean onEventLoop(Runnable task) {
        try {
            context.executor().execute(task);
            return true;
        } catch (RejectedExecutionException _) {
            closed.complete(null);
            return false;
        }
    }

    private final class ClientFrames extends SimpleChannelInboundHandler<WebSocketFrame> {
        @Override
        protected void channelRead0(ChannelHandlerContext own, WebSocketFrame frame) {
            if (frame instanceof CloseWebSocketFrame) {
                end();
                if (!subprotocol.isEmpty()) {
                    abort();
                }
            } else if (!subprotocol.isEmpty()
                    && !closed.isDone()
                    && (frame instanceof BinaryWebSocketFrame || frame instanceof TextWebSocketFrame)) {
                byte[] message = ByteBufUtil.getBytes(frame.content());
                meter.transferred(message.length);
                hold(message.length);
                messages.add(message);
                if (own.channel().isActive()) {
                    FlowControl.of(own.channel()).pause();
                }
                onEventLoop(StreamedResponse.this::deliver);
            } else if (frame instanceof PingWebSocketFrame && own.channel().isWritable()) {
                Channels.logFailure(
                        own.writeAndFlush(new PongWebSocketFrame(frame.content().retain())));
            }
        }
    }
}
