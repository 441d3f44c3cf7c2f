package io.althing.lab;

import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.util.ReferenceCountUtil;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The Netty handler for the WebSocket connection of one browser page. Messages arrive on the event
/// loop and are queued. A virtual thread executes them in order in a [LabSession], and ends with
/// the connection.
@SuppressWarnings("FutureReturnValueIgnored") // A write or a close fails only if the browser has gone.
final class LabSocket extends ChannelInboundHandlerAdapter implements LabSession.Connection {
    /// The maximum number of queued requests; more close the connection. A page normally has one
    /// running request, and at most one more that replaces it.
    private static final int WAITING_MAX = 8;

    /// If a message cannot be sent within this time, the page counts as disconnected.
    private static final long STALL_SECONDS_MAX = 30;

    /// The maximum length of the reason text, which must fit into a WebSocket close frame.
    private static final int REASON_BYTES_MAX = 120;

    private final Lab lab;
    private final BlockingQueue<String> waiting = new ArrayBlockingQueue<>(WAITING_MAX);
    private @Nullable ChannelHandlerContext context;
    private @Nullable Thread session;

    /// Whether the connection is closing, so that further messages are ignored. Accessed only on
    /// the event loop.
    private boolean isClosing;

    LabSocket(Lab lab) {
        this.lab = lab;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        context = added;
        session = Thread.ofVirtual().name("lab").start(() -> run(added));
    }

    private void run(ChannelHandlerContext context) {
        WebSocketCloseStatus why = WebSocketCloseStatus.INTERNAL_SERVER_ERROR;
        try {
            why = new LabSession(lab, this).run();
        } catch (InterruptedException e) {
            // The page has disconnected.
            why = WebSocketCloseStatus.ENDPOINT_UNAVAILABLE;
        } finally {
            WebSocketCloseStatus last = why;
            if (context.channel().isActive()) {
                context.executor().execute(() -> close(context, last));
            }
        }
    }

    @Override
    public @Nullable String next(Duration timeout) throws InterruptedException {
        return waiting.poll(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public boolean hasNext() {
        return !waiting.isEmpty();
    }

    /// Sends a message, and blocks until the operating system has accepted it. So the simulation
    /// runs no faster than the page reads.
    @Override
    public void send(String json) throws InterruptedException {
        ChannelHandlerContext open = context;
        if (open == null) {
            return;
        }
        ChannelFuture sent = open.writeAndFlush(new TextWebSocketFrame(json));
        if (!sent.await(STALL_SECONDS_MAX, TimeUnit.SECONDS) || !sent.isSuccess()) {
            open.close();
            throw new InterruptedException("the page does not read its messages");
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        try {
            if (!isClosing) {
                take(context, message);
            }
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    private void take(ChannelHandlerContext context, Object message) {
        switch (message) {
            case TextWebSocketFrame text -> {
                if (!waiting.offer(text.text())) {
                    close(context, WebSocketCloseStatus.POLICY_VIOLATION);
                }
            }
            case PingWebSocketFrame ping -> {
                // Do not buffer pongs for a client that does not read them.
                if (context.channel().isWritable()) {
                    context.writeAndFlush(new PongWebSocketFrame(ping.content().retain()));
                }
            }
            case PongWebSocketFrame _ -> {}
            case CloseWebSocketFrame _ -> close(context, WebSocketCloseStatus.NORMAL_CLOSURE);
            default -> close(context, WebSocketCloseStatus.INVALID_MESSAGE_TYPE);
        }
    }

    /// Closes the connection, with a close frame if it is writable. Must run on the event loop.
    private void close(ChannelHandlerContext context, WebSocketCloseStatus why) {
        if (isClosing) {
            return;
        }
        isClosing = true;
        if (context.channel().isWritable()) {
            context.writeAndFlush(new CloseWebSocketFrame(why.code(), cut(why.reasonText())))
                    .addListener(ChannelFutureListener.CLOSE);
        } else {
            context.close();
        }
    }

    static String cut(String reason) {
        String text = reason;
        while (text.getBytes(StandardCharsets.UTF_8).length > REASON_BYTES_MAX) {
            text = text.substring(0, text.offsetByCodePoints(text.length(), -1));
        }
        return text;
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        isClosing = true;
        if (session != null) {
            session.interrupt();
        }
        context.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof TooLongFrameException) {
            close(context, WebSocketCloseStatus.MESSAGE_TOO_BIG);
        } else {
            // Netty has already reported the invalid frame.
            context.close();
        }
    }
}
