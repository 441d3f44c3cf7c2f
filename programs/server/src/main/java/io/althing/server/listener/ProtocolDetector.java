package io.althing.server.listener;

import io.althing.node.transport.Channels;
import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.endpoint.CertificateUser;
import io.althing.platform.expansion.CountedRequests;
import io.althing.platform.usage.UsageInterceptor;
import io.althing.server.limit.ConnectionLimits;
import io.althing.server.limit.FlowControl;
import io.althing.server.limit.GrpcMemory;
import io.althing.server.proxy.ForwardedCallInterceptor;
import io.althing.server.proxy.TrustedProxies;
import io.althing.server.tls.ClientTls;
import io.althing.store.data.Limit;
import io.grpc.Attributes;
import io.grpc.ServerTransportFilter;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.ProtocolNegotiationEvent;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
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
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Detects the protocol of a connection from its first bytes, and installs the matching handlers.
/// The HTTP/2 preface selects gRPC, and an HTTP/1 request line selects [HttpHandler]. Any other
/// connection is closed. With TLS, the detection happens after the handshake.
///
/// @param httpHandlerFactory creates the HTTP/1.1 handlers; null if the port serves only gRPC
/// @param tls the TLS that every connection must use; null if the port does not require TLS
/// @param optionalTls the TLS for clients that start a handshake although the port does not
///     require one; null to reject such clients
/// @param isCertificateLogin whether a client's certificate logs the client in as the user that
///     it names
/// @param admitsHandshake returns whether a new gRPC connection may complete its handshake now
record ProtocolDetector(
        InternalProtocolNegotiator.ProtocolNegotiator grpc,
        @Nullable HttpHandlerFactory httpHandlerFactory,
        @Nullable ClientTls tls,
        @Nullable OptionalTls optionalTls,
        boolean isCertificateLogin,
        ConnectionLimits connectionLimits,
        TrustedProxies proxies,
        HttpRules httpRules,
        BooleanSupplier admitsHandshake)
        implements InternalProtocolNegotiator.ProtocolNegotiator {
    private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final long SILENCE_SECONDS_MAX = 10;

    /// The maximum size of a request body. It fits etcd's largest request, encoded in
    /// base64 and wrapped in JSON.
    @Limit(
            of = "body of an HTTP request on the client port",
            per = Limit.Per.REQUEST,
            unit = Limit.Unit.BYTES,
            beyond = "status 413")
    private static final int BODY_BYTES_MAX = 4 << 20;

    @SuppressWarnings("StringConcatToTextBlock") // HTTP needs explicit line endings.
    private static final byte[] NO_TLS = ("HTTP/1.0 400 Bad Request\r\nConnection: close\r\n\r\n"
                    + "This port does not use TLS: connect with http.\n")
            .getBytes(StandardCharsets.US_ASCII);

    private static final byte TLS_HANDSHAKE = 22;

    /// A client that has sent more than this does not wait for the handshake, so a delay would only
    /// hold up its requests.
    private static final int HANDSHAKE_BYTES_MAX = 256;

    private static final long DELAY_POLL_MILLIS = 20;

    private static final Attributes.Key<Channel> CHANNEL = Attributes.Key.create("channel");

    /// Creates the handler for one HTTP/1.1 connection.
    interface HttpHandlerFactory {
        /// Creates a handler.
        ///
        /// @param user the user that the client's certificate names; empty if there is none or
        ///     certificate login is disabled
        HttpHandler create(CertificateUser user);
    }

    /// Returns a filter that makes the memory of each gRPC connection count for its user. It must
    /// follow the filter that gives the connection its meter.
    static ServerTransportFilter identifyingConnections() {
        return new ServerTransportFilter() {
            @Override
            public Attributes transportReady(Attributes connection) {
                if (connection.get(CHANNEL) instanceof Channel channel) {
                    FlowControl.identify(channel, UsageInterceptor.meterOf(connection));
                }
                return connection;
            }
        };
    }

    /// Returns a filter that replaces the addresses of a trusted proxy by those of its client. It
    /// must come before all filters that read these addresses.
    static ServerTransportFilter resolvingProxies() {
        return new ServerTransportFilter() {
            @Override
            public Attributes transportReady(Attributes connection) {
                return connection.get(CHANNEL) instanceof Channel channel
                        ? ForwardedCallInterceptor.describe(connection, channel)
                        : connection;
            }
        };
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
            if (!proxies.admit(context.channel(), connectionLimits)) {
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
                if (in.readableBytes() <= HANDSHAKE_BYTES_MAX && !admitsHandshake.getAsBoolean()) {
                    timeout = context.executor()
                            .schedule(() -> decodeAgain(context), DELAY_POLL_MILLIS, TimeUnit.MILLISECONDS);
                    return;
                }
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

        private void decodeAgain(ChannelHandlerContext context) {
            if (context.isRemoved() || !context.channel().isActive()) {
                return;
            }
            try {
                channelRead(context, Unpooled.EMPTY_BUFFER);
                context.fireChannelReadComplete();
            } catch (Exception e) {
                exceptionCaught(context, e);
            }
        }

        /// Replaces this handler with the given handlers, and passes them the saved negotiation
        /// event and the buffered bytes. They are inserted at this position because they must come
        /// before the gRPC handler that buffers all writes until gRPC's negotiation is complete.
        private void replaceWith(ChannelHandlerContext context, List<ChannelHandler> handlers) {
            String before = context.name();
            for (ChannelHandler handler : handlers) {
                context.pipeline().addAfter(before, null, handler);
                before = context.pipeline().context(handler).name();
            }
            if (negotiation != null) {
                CertificateUser user = user(context);
                var attributes = InternalProtocolNegotiationEvent.getAttributes(negotiation).toBuilder()
                        .set(CountedRequests.CONNECTION_MEMORY, FlowControl.of(context.channel())::holdFromAnyThread)
                        .set(CHANNEL, context.channel());
                if (!user.isEmpty()) {
                    attributes.set(AuthenticationInterceptor.CERTIFICATE_USER, user);
                }
                context.fireUserEventTriggered(
                        InternalProtocolNegotiationEvent.withAttributes(negotiation, attributes.build()));
            }
            context.pipeline().remove(this);
        }

        private CertificateUser user(ChannelHandlerContext context) {
            boolean isEncrypted = context.pipeline().get(SslHandler.class) != null;
            return isCertificateLogin && isEncrypted ? ClientTls.userOf(context.pipeline()) : CertificateUser.NONE;
        }

        private void refuse(ChannelHandlerContext context, byte first) {
            if (first == TLS_HANDSHAKE && tls == null) {
                // Answer in plain text, so that the client's error shows that this port does not use TLS.
                context.writeAndFlush(Unpooled.wrappedBuffer(NO_TLS)).addListener(ChannelFutureListener.CLOSE);
            } else {
                Channels.close(context);
            }
        }

        /// Saves the event with which gRPC starts its negotiation. The event is passed on once the
        /// protocol is known.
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
