package io.althing.server.listener;

import io.althing.node.transport.NettyChannels;
import io.althing.platform.endpoint.ClientConnection;
import io.althing.platform.endpoint.HttpEndpoint;
import io.althing.platform.endpoint.HttpExchange;
import io.althing.server.limit.RequestSequence;
import io.althing.server.traffic.HttpErrorCounter;
import io.althing.server.traffic.ProtocolCounts;
import io.althing.store.data.Limit;
import io.althing.store.memory.MemoryPool;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpServerCodec;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Serves one HTTP/1.1 connection on a protocol's own port.
final class HttpEndpointHandler extends SimpleChannelInboundHandler<FullHttpRequest> {
    /// The limit is high because the clients of some protocols send long names and filters in the
    /// URL.
    @Limit(of = "URL", per = Limit.Per.REQUEST, unit = Limit.Unit.BYTES)
    private static final int URL_BYTES_MAX = 32 << 10;

    @Limit(of = "headers of an HTTP request", per = Limit.Per.REQUEST, unit = Limit.Unit.BYTES)
    private static final int HEADER_BYTES_MAX = 16 << 10;

    private static final int CHUNK_BYTES_MAX = 8 << 10;

    private final Consumer<HttpExchange> handler;
    private final ClientConnection client;
    private final ProtocolCounts counts;
    private final MemoryPool workMemory;

    /// The current request and its response; null while the connection is idle.
    private @Nullable RouteExchange open;

    private HttpEndpointHandler(
            Consumer<HttpExchange> handler, ClientConnection client, ProtocolCounts counts, MemoryPool workMemory) {
        this.counts = counts;
        this.workMemory = workMemory;
        this.handler = handler;
        this.client = client;
    }

    /// Returns the handlers for a new connection in pipeline order.
    static List<ChannelHandler> handlers(
            Channel channel,
            HttpEndpoint endpoint,
            HttpRules httpRules,
            ClientConnection client,
            ProtocolCounts counts,
            MemoryPool workMemory) {
        return HttpPipeline.handlers(
                channel,
                new HttpServerCodec(URL_BYTES_MAX, HEADER_BYTES_MAX, CHUNK_BYTES_MAX),
                new RequestAggregator(endpoint.bodyBytesMax(), endpoint.tooLargeJson()),
                httpRules,
                new HttpEndpointHandler(endpoint.handler(), client, counts, workMemory));
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        context.pipeline().addBefore(context.name(), null, new HttpErrorCounter(() -> counts));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
        counts.countRequest();
        // Each request on the connection of an HTTP proxy can have another client.
        var current = NettyChannels.remoteAddress(context.channel()) instanceof InetSocketAddress remote
                ? new ClientConnection(remote.getAddress().getHostAddress(), client.certificateUser(), client.meter())
                : client;
        RouteExchange.describeClient(current, counts.protocol(), request);
        open = new RouteExchange(context, request, current, workMemory);
        if (request.decoderResult().isSuccess()) {
            open.serve(handler);
        } else {
            open.respond(400, "malformed request\n");
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event.equals(RequestSequence.RESPONSE_ENDED)) {
            open = null;
        }
        context.fireUserEventTriggered(event);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (open != null) {
            open.cancel();
        }
        context.fireChannelInactive();
    }
}
