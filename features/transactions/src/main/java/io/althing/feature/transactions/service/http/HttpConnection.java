package io.althing.feature.transactions.service.http;

import io.althing.node.transport.Channels;
import io.althing.platform.concurrent.Background;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One HTTP connection to a participant, which carries one request at a time. Use it only on its
/// event loop.
final class HttpConnection extends SimpleChannelInboundHandler<HttpObject> {
    /// How long an idle connection stays open. This is less than the 5 s after which some servers
    /// close idle connections.
    private static final int IDLE_SECONDS = 3;

    private final Channel channel;
    private final HttpConnections.Peer peer;
    private final HttpConnections connections;
    private @Nullable Future<?> idleTimeout;
    private @Nullable Exchange exchange;

    /// A request that was sent, with the part of its response that has arrived.
    private static final class Exchange {
        final CompletableFuture<HttpAnswer> answer;
        final @Nullable Runnable sendAgain;
        final Future<Void> written;
        final ByteArrayOutputStream body = new ByteArrayOutputStream();

        @Nullable
        HttpResponse response;

        Exchange(CompletableFuture<HttpAnswer> answer, @Nullable Runnable sendAgain, Future<Void> written) {
            this.answer = answer;
            this.sendAgain = sendAgain;
            this.written = written;
        }
    }

    HttpConnection(Channel channel, HttpConnections.Peer peer, HttpConnections connections) {
        this.channel = channel;
        this.peer = peer;
        this.connections = connections;
    }

    /// Sends a request on this connection.
    ///
    /// @param sendAgain the retry action if this connection is being reused, and otherwise null. It
    ///     runs if the connection closes before a response arrives, because the server may have
    ///     closed it before it read the request
    void send(FullHttpRequest request, CompletableFuture<HttpAnswer> answer, @Nullable Runnable sendAgain) {
        if (idleTimeout != null) {
            idleTimeout.cancel(false);
        }
        var sent = new Exchange(answer, sendAgain, channel.writeAndFlush(request));
        exchange = sent;
        Background.logFailure(answer.whenComplete((_, _) -> channel.eventLoop().execute(() -> {
            if (sent.equals(exchange)) {
                // The answer was completed elsewhere, by a timeout for example, so abort the request.
                Channels.close(channel);
            }
        })));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
        var current = exchange;
        if (current == null) {
            // The server has sent a response without a request, so close the connection.
            Channels.close(channel);
            return;
        }
        if (part.decoderResult().isFailure()) {
            fail(new IOException(
                    "the response is not HTTP: " + part.decoderResult().cause().getMessage()));
            return;
        }
        if (part instanceof HttpResponse response) {
            // A 1xx response only precedes the real response, so ignore it.
            current.response = response.status().codeClass() == HttpStatusClass.INFORMATIONAL ? null : response;
        }
        if (current.response == null) {
            return;
        }
        if (part instanceof HttpContent content) {
            var bytes = content.content();
            int length = Math.min(bytes.readableBytes(), HttpAnswer.BODY_BYTES_MAX - current.body.size());
            current.body.writeBytes(ByteBufUtil.getBytes(bytes, bytes.readerIndex(), length));
        }
        boolean isWhole = part instanceof LastHttpContent;
        if (isWhole || current.body.size() == HttpAnswer.BODY_BYTES_MAX) {
            end(current, current.response, isWhole);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The inner future is returned through thenCompose.
    private void end(Exchange ended, HttpResponse response, boolean isWhole) {
        exchange = null;
        if (isWhole && ended.written.isDone() && HttpUtil.isKeepAlive(response)) {
            idleTimeout = channel.eventLoop().schedule(() -> Channels.close(channel), IDLE_SECONDS, TimeUnit.SECONDS);
            connections.keep(peer, this);
        } else {
            Channels.close(channel);
        }
        ended.answer.complete(
                new HttpAnswer(response.status().code(), response.status().reasonPhrase(), ended.body.toByteArray()));
    }

    private void fail(Throwable cause) {
        var failed = exchange;
        exchange = null;
        Channels.close(channel);
        if (failed == null) {
            return;
        }
        if (failed.sendAgain != null && failed.response == null) {
            failed.sendAgain.run();
        } else {
            failed.answer.completeExceptionally(cause);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        fail(cause instanceof DecoderException && cause.getCause() != null ? cause.getCause() : cause);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        connections.remove(peer, this);
        fail(new IOException("the connection was closed without a response"));
    }
}
