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

/// Passes on the requests of an HTTP/1.1 connection one at a time. The next request is passed on
/// when the previous response has ended and the client has read most of it.
///
/// This keeps the responses to pipelined requests in order, and prevents a client from requesting
/// data faster than it reads.
public final class RequestSequence extends ChannelDuplexHandler {
    /// The size of the pieces in which received data is decoded. It is small, so that few further
    /// requests are decoded while a request is waiting.
    private static final int PIECE_BYTES = 2 << 10;

    /// The user event that follows the end of each response. The request's memory is then no longer
    /// counted, so the handlers must drop their references to it.
    public static final Object RESPONSE_ENDED = new Object();

    private record Request(FullHttpRequest message, long sizeBytes) {}

    private final FlowControl flow;
    private final RequestDeadline deadline;
    private final ArrayDeque<Request> waiting = new ArrayDeque<>(2);
    private boolean isResponding;
    private boolean isNextScheduled;
    private boolean isLastResponse;
    private long currentBytes;

    /// The longest line so far. The decoder's buffer grows to up to twice that size, and never shrinks.
    /// The memory of an idle connection covers short lines.
    private int lineBytes = 1 << 10;

    /// Creates the handler for one connection.
    ///
    /// @param deadline is cancelled whenever a request has arrived completely
    public RequestSequence(FlowControl flow, RequestDeadline deadline) {
        this.flow = flow;
        this.deadline = deadline;
        flow.readInPieces(PIECE_BYTES);
    }

    /// Returns whether the client is waiting for a response. A response may take any amount of
    /// time.
    public boolean isBusy() {
        return isResponding || !waiting.isEmpty();
    }

    /// Closes the connection after the pending response, or immediately if no response is pending.
    /// Must be called on the connection's event loop.
    void closeAfterResponse(Channel channel) {
        isLastResponse = true;
        if (!isBusy()) {
            Channels.close(channel);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        deadline.cancel();
        if (message instanceof FullHttpRequest request) {
            waiting.add(new Request(request, flow.messageEnded()));
            countLineBuffer(request);
            passNext(context);
            if (!waiting.isEmpty()) {
                flow.pause();
            }
        } else {
            // The connection has been upgraded to a WebSocket, so no HTTP request follows.
            flow.hold(-flow.messageEnded());
            context.fireChannelRead(message);
        }
    }

    private void countLineBuffer(FullHttpRequest request) {
        int longest = request.uri().length();
        for (var headers = request.headers().iteratorCharSequence(); headers.hasNext(); ) {
            var header = headers.next();
            longest = Math.max(
                    longest, header.getKey().length() + header.getValue().length());
        }
        if (longest > lineBytes) {
            flow.hold(2L * (longest - lineBytes));
            lineBytes = longest;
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
            // Close the connection after this response. It stays marked as busy, so no further request begins.
            context.write(message, promise.unvoid()).addListener(ChannelFutureListener.CLOSE);
            return;
        }
        if (isResponding && message instanceof LastHttpContent) {
            isResponding = false;
            flow.hold(-currentBytes);
            context.fireUserEventTriggered(RESPONSE_ENDED);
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

    /// Schedules the next request. It uses `schedule` instead of `execute`, because the event loop
    /// then serves other sockets first.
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
