package io.althing.lab;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.websocketx.WebSocketDecoderConfig;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshaker13;
import io.netty.handler.timeout.ReadTimeoutHandler;

/// Performs the server's WebSocket handshake (RFC 6455). Unlike Netty's own handshaker, it writes
/// the response from the middle of the pipeline. A write from the end of the pipeline would be
/// buffered by gRPC's transport.
@SuppressWarnings("FutureReturnValueIgnored") // A write or a close fails only if the browser has gone.
final class WebSocketHandshake extends WebSocketServerHandshaker13 {
    static final String VERSION = "13";

    /// The decoder's settings. Compression is off, because a small message could expand to a very
    /// large one.
    private static final WebSocketDecoderConfig CONFIG = WebSocketDecoderConfig.newBuilder()
            .maxFramePayloadLength(Lab.MESSAGE_BYTES_MAX)
            .allowExtensions(false)
            .build();

    WebSocketHandshake() {
        super("", null, CONFIG);
    }

    /// Sends the handshake response, and replaces the HTTP handlers in the pipeline with WebSocket
    /// handlers.
    ///
    /// @throws io.netty.handler.codec.http.websocketx.WebSocketServerHandshakeException if the
    ///     request is not a valid WebSocket request; the pipeline is then unchanged
    void accept(ChannelHandlerContext context, FullHttpRequest request) {
        FullHttpResponse response = newHandshakeResponse(request, EmptyHttpHeaders.INSTANCE);
        ChannelPipeline pipeline = context.pipeline();
        String codec = pipeline.context(HttpServerCodec.class).name();
        pipeline.addBefore(codec, null, newWebsocketDecoder());
        pipeline.addBefore(codec, null, newWebSocketEncoder());
        context.writeAndFlush(response);
        pipeline.remove(HttpServerCodec.class);
        pipeline.remove(HttpObjectAggregator.class);
        // The lab has its own timeout for silent connections.
        pipeline.remove(ReadTimeoutHandler.class);
    }
}
