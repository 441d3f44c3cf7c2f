package io.althing.server.tls;

import io.althing.node.transport.Channels;
import io.althing.node.transport.NettyChannels;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.AbstractSniHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;

/// Sets up TLS on an accepted connection. It waits for the client's first handshake message,
/// reloads the certificate files if they have changed, and replaces itself with the TLS handler.
/// Blocking and expensive work runs outside the event loop.
final class TlsHandshakeHandler extends AbstractSniHandler<TlsContexts> {
    private static final int HELLO_BYTES_MAX = 64 << 10;
    private static final byte HANDSHAKE = 22;

    @SuppressWarnings("StringConcatToTextBlock") // HTTP needs explicit line endings.
    private static final byte[] PLAIN = ("HTTP/1.0 400 Bad Request\r\nContent-Type: text/plain; charset=utf-8\r\n"
                    + "Connection: close\r\n\r\nThis port uses TLS: connect with https.\n")
            .getBytes(StandardCharsets.US_ASCII);

    private final TlsResources resources;

    TlsHandshakeHandler(TlsResources tlsResources, Duration timeout) {
        super(HELLO_BYTES_MAX, timeout.toMillis());
        this.resources = tlsResources;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) throws Exception {
        byte first = in.isReadable() ? in.getByte(in.readerIndex()) : HANDSHAKE;
        if (first == HANDSHAKE) {
            super.decode(context, in, out);
            return;
        }
        in.skipBytes(in.readableBytes());
        boolean isText = first >= 'A' && first <= 'Z';
        resources
                .failures()
                .log(
                        NettyChannels.clientAddress(context.channel()),
                        isText ? "it does not speak TLS" : "it sent no handshake");
        if (isText && resources.connectionKind() == ConnectionKind.CLIENT) {
            context.writeAndFlush(Unpooled.wrappedBuffer(PLAIN)).addListener(ChannelFutureListener.CLOSE);
        } else {
            Channels.close(context);
        }
    }

    @Override
    protected Future<TlsContexts> lookup(ChannelHandlerContext context, String hostname) {
        Promise<TlsContexts> found = context.executor().newPromise();
        // Netty releases the client's message only when the lookup ends, and a stop discards queued lookups.
        context.channel().closeFuture().addListener(_ -> found.cancel(false));
        try {
            resources
                    .tasks()
                    .execute(() -> found.trySuccess(resources.reloader().reloadIfChanged()));
        } catch (RejectedExecutionException e) {
            found.tryFailure(e);
        }
        return found;
    }

    @Override
    protected void onLookupComplete(ChannelHandlerContext context, String hostname, Future<TlsContexts> found) {
        InetSocketAddress remote = NettyChannels.remoteAddress(context.channel());
        if (found.isCancelled() || context.isRemoved() || remote == null) {
            return;
        }
        if (!found.isSuccess()) {
            resources.failures().log(remote, found.cause());
            Channels.close(context);
            return;
        }
        SslHandler tls =
                found.getNow().accept(remote.getAddress().getHostAddress(), remote.getPort(), resources.tasks());
        tls.setHandshakeTimeoutMillis(handshakeTimeoutMillis);
        tls.handshakeFuture().addListener(done -> {
            if (!done.isSuccess()) {
                resources.failures().log(remote, done.cause());
            }
        });
        context.pipeline().replace(this, null, tls);
    }
}
