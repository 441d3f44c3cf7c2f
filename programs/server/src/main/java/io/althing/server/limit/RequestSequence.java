package io.althing.server.limit;

import io.althing.node.transport.Channels;
import io.althing.platform.concurrent.Background;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/// Passes the requests of an HTTP/1.1 connection on one at a time: the next one when the response to the
/// last one has ended and the client has read most of it. So responses keep the order of pipelined
/// requests, and a client cannot order more work than it takes delivery of.
public final class RequestSequence extends ChannelDuplexHandler {
    /// Few requests fit into it, and those that follow a waiting one are not decoded.
    private static final int PIECE_BYTES = 2 << 10;

    private record Request(FullHttpRequest message, long sizeBytes) {}

    private final FlowControl flow;
    private final RequestDeadline deadline;
    private final ArrayDeque<Request> waiting = new ArrayDeque<>(2);
    private boolean isResponding;
    private boolean isNextScheduled;
    private boolean isLastResponse;
    private long currentBytes;

    /// @param deadline ends with each request that has arrived
    public RequestSequence(FlowControl flow, RequestDeadline deadline) {
        this.flow = flow;
        this.deadline = deadline;
        flow.readInPieces(PIECE_BYTES);
    }

    /// Whether a client waits for a response, which may take any time.
    public boolean isBusy() {
        return isResponding || !waiting.isEmpty();
    }

    /// Closes the connection after the response that the client waits for; at once if there is none.
    /// Must run on the event loop of the connection.
    void closeAfterResponse(Channel channel) {
        isLastResponse = true;
        if (!isBusy()) {
            channel.close();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        deadline.cancel();
        if (message instanceof FullHttpRequest request) {
            waiting.add(new Request(request, flow.messageEnded()));
            passNext(context);
            if (!waiting.isEmpty()) {
                flow.pause();
            }
        } else {
            // The connection is a WebSocket now.
            flow.hold(-flow.messageEnded());
            context.fireChannelRead(message);
        }
    }

    private void passNext(ChannelHandlerContext context) {
        if (!isResponding && !isNextScheduled && context.channel().isWritable() && !waiting.isEmpty()) {
            Request next = waiting.remove();
            isResponding = true;
            currentBytes = next.sizeBytes();
            context.fireChannelRead(next.message());
        }
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (isLastResponse && message instanceof HttpResponse response) {
            HttpUtil.setKeepAlive(response, false);
        }
        if (isLastResponse && message instanceof LastHttpContent) {
            // The connection stays busy, so no further request begins.
            context.write(message, promise.unvoid()).addListener(ChannelFutureListener.CLOSE);
            return;
        }
        if (isResponding && message instanceof LastHttpContent) {
            isResponding = false;
            flow.hold(-currentBytes);
            scheduleNext(context);
        }
        Channels.write(context, message, promise);
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (context.channel().isWritable() && !isResponding && !waiting.isEmpty()) {
            scheduleNext(context);
        }
        context.fireChannelWritabilityChanged();
    }

    /// Unlike a task that is executed, a scheduled one lets the event loop serve other sockets first.
    private void scheduleNext(ChannelHandlerContext context) {
        if (!isNextScheduled) {
            isNextScheduled = true;
            Background.schedule(context.executor(), () -> continueWithNext(context), 0, TimeUnit.NANOSECONDS);
        }
    }

    private void continueWithNext(ChannelHandlerContext context) {
        isNextScheduled = false;
        passNext(context);
        if (waiting.isEmpty()) {
            flow.resume();
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        while (!waiting.isEmpty()) {
            waiting.remove().message().release();
        }
    }
}
