package io.althing.server.listener;

import io.althing.node.transport.Channels;
import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.expansion.CountedRequests;
import io.althing.server.limit.ConnectionLimits;
import io.althing.server.limit.FlowControl;
import io.althing.server.limit.GrpcMemory;
import io.althing.server.tls.ClientTls;
import io.althing.store.data.Limit;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.ProtocolNegotiationEvent;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AsciiString;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Selects the handler by the first bytes of a connection: gRPC for the preface of HTTP/2, the
/// pages for a request line of HTTP/1; others are closed. With TLS this happens after the
/// handshake.
final class ProtocolDetector implements InternalProtocolNegotiator.ProtocolNegotiator {
    private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final long SILENCE_SECONDS_MAX = 10;

    /// The longest request in JSON: etcd's limit, in base64, with the rest around it.
    @Limit(of = "body of an HTTP request on the client port", unit = Limit.Unit.BYTES, beyond = "status 413")
    private static final int BODY_BYTES_MAX = 4 << 20;

    @SuppressWarnings("StringConcatToTextBlock") // HTTP needs explicit line endings.
    private static final byte[] NO_TLS = ("HTTP/1.0 400 Bad Request\r\nConnection: close\r\n\r\n"
                    + "This port does not use TLS: connect with http.\n")
            .getBytes(StandardCharsets.US_ASCII);

    private static final byte TLS_HANDSHAKE = 22;

    private final InternalProtocolNegotiator.ProtocolNegotiator grpc;
    private final @Nullable HttpHandlerFactory httpHandlerFactory;
    private final @Nullable ClientTls tls;
    private final @Nullable OptionalTls optionalTls;
    private final boolean isCertificateLogin;
    private final ConnectionLimits connectionLimits;
    private final HttpRules httpRules;

    /// Makes the handler of one HTTP/1.1 connection.
    interface HttpHandlerFactory {
        /// @param user the user that the client's certificate names, if certificates are logins;
        ///     else empty
        HttpHandler create(String user);
    }

    /// @param httpHandlerFactory null for a port with gRPC only
    /// @param tls null if connections are not encrypted, or need not be
    /// @param optionalTls for clients that use TLS where they need not; null to refuse them
    /// @param isCertificateLogin whether a client's certificate is a login
    ProtocolDetector(
            InternalProtocolNegotiator.ProtocolNegotiator grpc,
            @Nullable HttpHandlerFactory httpHandlerFactory,
            @Nullable ClientTls tls,
            @Nullable OptionalTls optionalTls,
            boolean isCertificateLogin,
            ConnectionLimits connectionLimits,
            HttpRules httpRules) {
        this.httpRules = httpRules;
        this.connectionLimits = connectionLimits;
        this.grpc = grpc;
        this.httpHandlerFactory = httpHandlerFactory;
        this.tls = tls;
        this.optionalTls = optionalTls;
        this.isCertificateLogin = isCertificateLogin;
    }

    @Override
    public AsciiString scheme() {
        return grpc.scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler handler) {
        return new FirstBytesHandler(grpc.newHandler(handler), handler.connection());
    }

    @Override
    public void close() {
        grpc.close();
    }

    private final class FirstBytesHandler extends ByteToMessageDecoder {
        private final ChannelHandler call;
        private final Http2Connection streams;
        private @Nullable ScheduledFuture<?> timeout;
        private @Nullable ProtocolNegotiationEvent negotiation;

        FirstBytesHandler(ChannelHandler call, Http2Connection streams) {
            this.streams = streams;
            this.call = call;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            if (!connectionLimits.admit(context.channel())) {
                Channels.close(context);
                return;
            }
            timeout = context.executor().schedule(() -> Channels.close(context), SILENCE_SECONDS_MAX, TimeUnit.SECONDS);
            if (tls != null) {
                context.pipeline().addBefore(context.name(), null, tls.handshakeHandler());
            } else if (optionalTls != null) {
                context.pipeline().addBefore(context.name(), null, optionalTls.detector());
            }
        }

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
            int seen = Math.min(in.readableBytes(), PREFACE.length);
            int same = 0;
            while (same < seen && in.getByte(in.readerIndex() + same) == PREFACE[same]) {
                same++;
            }
            if (same == PREFACE.length) {
                cancelTimeout();
                connectionLimits.addGrpc(context.channel());
                GrpcMemory.count(context.channel(), streams);
                replaceWith(context, List.of(call));
            } else if (same < seen) {
                byte first = in.getByte(in.readerIndex());
                if (httpHandlerFactory == null || first < 'A' || first > 'Z') {
                    in.skipBytes(in.readableBytes());
                    refuse(context, first);
                    return;
                }
                cancelTimeout();
                HttpHandler handler = httpHandlerFactory.create(user(context));
                replaceWith(
                        context,
                        HttpPipeline.handlers(
                                context.channel(),
                                new HttpServerCodec(),
                                new RequestAggregator(BODY_BYTES_MAX, ""),
                                httpRules,
                                handler));
            }
        }

        /// Inserts the handlers behind this one, repeats the event of the negotiation for them, and
        /// passes the bytes on. They must be in front of the handler of gRPC's transport that holds
        /// back all writes until its negotiation is done.
        private void replaceWith(ChannelHandlerContext context, List<ChannelHandler> handlers) {
            String before = context.name();
            for (ChannelHandler handler : handlers) {
                context.pipeline().addAfter(before, null, handler);
                before = context.pipeline().context(handler).name();
            }
            if (negotiation != null) {
                String user = user(context);
                var attributes = InternalProtocolNegotiationEvent.getAttributes(negotiation).toBuilder()
                        .set(CountedRequests.CONNECTION_MEMORY, FlowControl.of(context.channel())::holdFromAnyThread);
                if (!user.isEmpty()) {
                    attributes.set(AuthenticationInterceptor.CERTIFICATE_USER, user);
                }
                context.fireUserEventTriggered(
                        InternalProtocolNegotiationEvent.withAttributes(negotiation, attributes.build()));
            }
            context.pipeline().remove(this);
        }

        private String user(ChannelHandlerContext context) {
            boolean isEncrypted = context.pipeline().get(SslHandler.class) != null;
            return isCertificateLogin && isEncrypted ? ClientTls.commonName(context.pipeline()) : "";
        }

        private void refuse(ChannelHandlerContext context, byte first) {
            if (first == TLS_HANDSHAKE && tls == null) {
                // Not encrypted, so that clients report that this port has no TLS.
                context.writeAndFlush(Unpooled.wrappedBuffer(NO_TLS)).addListener(ChannelFutureListener.CLOSE);
            } else {
                Channels.close(context);
            }
        }

        /// gRPC starts its negotiation with this event, which waits until the protocol is known.
        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof ProtocolNegotiationEvent begun) {
                negotiation = begun;
            }
        }

        private void cancelTimeout() {
            if (timeout != null) {
                timeout.cancel(false);
                timeout = null;
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            Channels.close(context);
        }
    }
}
