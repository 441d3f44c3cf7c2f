package io.althing.server.listener;

import io.althing.node.transport.Channels;
import io.althing.platform.concurrent.Background;
import io.althing.platform.endpoint.HttpStream;
import io.althing.platform.usage.ClientMeter;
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
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameEncoder;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/// A streaming HTTP response, which is sent as HTTP/1.1 chunks or as WebSocket messages (RFC 6455).
final class StreamedResponse implements HttpStream {
    private static final String WEB_SOCKET_GUID = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";

    /// The maximum size of a WebSocket frame from the client. It is small because clients send only
    /// ping and close frames.
    private static final int FRAME_BYTES_MAX = 1 << 10;

    private final ChannelHandlerContext context;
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
            boolean mayUpgrade) {
        this.context = context;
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
        pipeline.addAfter(codec, null, new WebSocket13FrameDecoder(true, false, FRAME_BYTES_MAX));
        pipeline.addAfter(context.name(), null, new ControlFrames());
        Channels.logFailure(context.writeAndFlush(head));
        pipeline.remove(codec);
    }

    private static String acceptance(String key) {
        try {
            return Base64.getEncoder()
                    .encodeToString(MessageDigest.getInstance("SHA-1")
                            .digest((key + WEB_SOCKET_GUID).getBytes(StandardCharsets.US_ASCII)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-1", e);
        }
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
                last = context.write(new TextWebSocketFrame(Unpooled.wrappedBuffer(part)));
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
    public void end() {
        onEventLoop(() -> {
            context.channel().closeFuture().removeListener(onClose);
            if (closed.complete(null)) {
                ChannelFuture written = context.writeAndFlush(
                        isWebSocket
                                ? new CloseWebSocketFrame(WebSocketCloseStatus.NORMAL_CLOSURE)
                                : LastHttpContent.EMPTY_LAST_CONTENT);
                if (isWebSocket || !isKept) {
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

    private final class ControlFrames extends SimpleChannelInboundHandler<WebSocketFrame> {
        @Override
        protected void channelRead0(ChannelHandlerContext own, WebSocketFrame frame) {
            if (frame instanceof CloseWebSocketFrame) {
                end();
            } else if (frame instanceof PingWebSocketFrame && own.channel().isWritable()) {
                Channels.logFailure(
                        own.writeAndFlush(new PongWebSocketFrame(frame.content().retain())));
            }
        }
    }
}
