package io.althing.server.listener;

import io.althing.node.transport.Channels;
import io.althing.node.transport.NettyChannels;
import io.althing.platform.endpoint.CertificateUser;
import io.althing.platform.endpoint.ClientConnection;
import io.althing.platform.endpoint.ClientRoute;
import io.althing.platform.endpoint.ForwardedRoute;
import io.althing.platform.endpoint.HttpRoute;
import io.althing.platform.endpoint.HttpRouter;
import io.althing.platform.gateway.JsonGateway;
import io.althing.platform.scope.WorkScope;
import io.althing.platform.usage.ClientMeter;
import io.althing.platform.usage.UsageInterceptor;
import io.althing.server.console.ConsoleHandler;
import io.althing.server.limit.FlowControl;
import io.althing.server.limit.RequestDeadline;
import io.althing.server.limit.RequestSequence;
import io.althing.server.traffic.HttpErrorCounter;
import io.althing.server.traffic.OpenConnection;
import io.althing.server.traffic.ProtocolCounts;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Serves one HTTP/1.1 connection on the client port or a metrics port. It dispatches each request
/// to the gateway, the console, a protocol's route or a monitoring page.
final class HttpHandler extends SimpleChannelInboundHandler<FullHttpRequest> {
    /// The response to a gateway request whose client certificate names a user. As in etcd, the
    /// request is rejected even if it also has a token.
    private static final String CERTIFICATE_IGNORED =
            "the client certificate names a user in its common name, but the gateway does"
                    + " not support login by certificate; use a certificate without a common name,"
                    + " and send a token\n";

    private static final String NOT_READY =
            "this member has not caught up with the cluster yet; try again, or another member\n";

    private static final HttpPages.Page WRONG_METHOD =
            text(HttpResponseStatus.METHOD_NOT_ALLOWED, "Method Not Allowed\n");

    private final HttpServices services;
    private final CertificateUser certificateUser;
    private final BooleanSupplier isCertificateIgnored;
    private final ClientMeter meter;

    /// The traffic statistics of this connection; null until this handler is added to the pipeline.
    private @Nullable OpenConnection connection;

    /// The counters of the protocol that serves the current request; null for the server's own
    /// pages.
    private @Nullable ProtocolCounts protocol;

    /// The response to the current request.
    private @Nullable PendingResponse open;

    /// Creates the handler for one connection.
    ///
    /// @param certificateUser the user that the client's certificate names; empty if there is none
    ///     or certificate login is disabled
    /// @param isCertificateIgnored returns whether gateway requests must be rejected because the
    ///     gateway would ignore the certificate's user
    HttpHandler(HttpServices services, CertificateUser certificateUser, BooleanSupplier isCertificateIgnored) {

        this.services = services;
        this.meter = services.userMeters().connect();
        this.certificateUser = certificateUser;

        this.isCertificateIgnored = isCertificateIgnored;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        context.channel().closeFuture().addListener(_ -> meter.close());
        FlowControl.identify(context.channel(), meter);
        connection = services.traffic().connect(context.channel(), meter);
        context.pipeline().addBefore(context.name(), null, new HttpErrorCounter(() -> protocol));
        ChannelHandlerContext aggregator = context.pipeline().context(RequestAggregator.class);
        int bytesMax = ((RequestAggregator) aggregator.handler()).maxContentLength();
        context.pipeline().addBefore(aggregator.name(), null, new LongBodyCollector(services.router(), bytesMax));
    }

    private void count(String path) {
        protocol = services.traffic().ofPath(path);
        if (protocol != null && connection != null) {
            protocol.countRequest();
            connection.uses(protocol);
        }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
        boolean isKept = HttpUtil.isKeepAlive(request);
        boolean isHead = request.method().equals(HttpMethod.HEAD);
        var uri = new QueryStringDecoder(request.uri());
        String path = uri.path();
        var found = services.router().find(isHead ? "GET" : request.method().name(), uri.rawPath());
        HttpRoute route = found instanceof HttpRouter.Found<HttpRoute> match ? match.route() : null;
        count(route == null ? path : route.path());
        RouteExchange.describeClient(client(context), protocol == null ? "native" : protocol.protocol(), request);
        JsonGateway gateway = services.gateway();
        ConsoleHandler console = services.console();
        if (!request.decoderResult().isSuccess()) {
            send(context, false, isHead, text(HttpResponseStatus.BAD_REQUEST, "malformed request\n"));
        } else if (services.isGatewayPath().test(path) || isGrpcWeb(request)) {
            if (gateway == null || !isGrpcWeb(request) && !gateway.serves(path)) {
                send(context, isKept, isHead, HttpPages.noSuchCall(gateway, path));
            } else if (isCertificateIgnored.getAsBoolean()) {
                send(context, isKept, isHead, text(HttpResponseStatus.BAD_REQUEST, CERTIFICATE_IGNORED));
            } else {
                Runnable call =
                        () -> UsageInterceptor.forward(meter, () -> call(gateway, context, request, path, isKept));
                inScope(request, () -> ForwardedRoute.run(ClientRoute.of(context.channel(), request), call));
            }
        } else if (console != null && console.upgrade(context, request, path)) {
            context.pipeline().remove(RequestDeadline.class);
            context.pipeline().remove(HttpAccessFilter.class);
            context.pipeline().remove(this);
        } else if (console != null && ConsoleHandler.isConsolePath(path)) {
            inScope(request, () -> console.answer(context, request, client(context), path));
        } else if (route != null && !services.isCaughtUp().getAsBoolean()) {
            send(context, isKept, isHead, text(HttpResponseStatus.SERVICE_UNAVAILABLE, NOT_READY));
        } else if (route != null) {
            RouteExchange exchange = new RouteExchange(context, request, client(context), services.workMemory());
            open = exchange;
            exchange.serve(route.handler());
        } else if (found instanceof HttpRouter.Missing<HttpRoute>(var allowed) && !allowed.isEmpty()) {
            send(
                    context,
                    isKept,
                    isHead,
                    WRONG_METHOD,
                    String.join(", ", allowed).replace("GET", "GET, HEAD"));
        } else if (!request.method().equals(HttpMethod.GET)
                && !isHead
                && services.pages().serves(path)) {
            send(context, isKept, false, WRONG_METHOD, "GET, HEAD");
        } else {
            inScope(
                    request,
                    () -> services.pages().get(request, client(context), page -> send(context, isKept, isHead, page)));
        }
    }

    /// Starts a request that the server handles itself. The scope covers its parsing. A gRPC call
    /// or queued work that follows gets a scope of its own, because pages share their results.
    private static void inScope(FullHttpRequest request, Runnable start) {
        WorkScope.ofTasks(RouteExchange.nameOf(request)).enter(start);
    }

    private void call(
            JsonGateway gateway, ChannelHandlerContext context, FullHttpRequest request, String path, boolean isKept) {
        if (!request.method().equals(HttpMethod.POST)) {
            send(context, isKept, false, WRONG_METHOD, "POST");
            return;
        }
        GatewayResponse answer = new GatewayResponse(context, isKept);
        open = answer;
        String from = NettyChannels.clientAddress(context.channel()) instanceof InetSocketAddress remote
                ? remote.getAddress().getHostAddress()
                : "";
        if (isGrpcWeb(request)) {
            List<Map.Entry<String, String>> headers = request.headers().entries().stream()
                    .map(header -> Map.entry(header.getKey().toLowerCase(Locale.ROOT), header.getValue()))
                    .toList();
            byte[] body = ByteBufUtil.getBytes(request.content());
            answer.begin(gateway.web().open(path.substring(1), headers, from, body, answer));
        } else {
            answer.begin(gateway.open(
                    path,
                    firstParameter(request),
                    request.headers().get(HttpHeaderNames.AUTHORIZATION),
                    from,
                    request.content().toString(StandardCharsets.UTF_8),
                    answer));
        }
    }

    /// Returns the name of the first query parameter, or an empty string. The name is not
    /// URL-decoded, because a decoding error would fail even requests whose route ignores the
    /// parameter.
    private static String firstParameter(FullHttpRequest request) {
        String query = new QueryStringDecoder(request.uri()).rawQuery();
        return query.replaceFirst("^[=&]+", "").split("[=&]", 2)[0];
    }

    static boolean isGrpcWeb(HttpRequest request) {
        return request.headers().get(HttpHeaderNames.CONTENT_TYPE, "").startsWith("application/grpc-web");
    }

    private ClientConnection client(ChannelHandlerContext context) {
        return new ClientConnection(address(context), certificateUser, meter);
    }

    private static String address(ChannelHandlerContext context) {
        InetSocketAddress remote = NettyChannels.remoteAddress(context.channel());
        return remote == null ? "" : remote.getAddress().getHostAddress();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (open != null && context.channel().isWritable()) {
            open.resume();
        }
        context.fireChannelWritabilityChanged();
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

    private static HttpPages.Page text(HttpResponseStatus status, String body) {
        return new HttpPages.Page(status, "text/plain; charset=utf-8", body);
    }

    private static void send(
            ChannelHandlerContext context, boolean isKept, boolean isHead, HttpPages.Page page, String... allowed) {
        byte[] body = page.body().getBytes(StandardCharsets.UTF_8);
        ByteBuf content = isHead ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(body);
        FullHttpResponse response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, page.status(), content);
        response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, page.contentType())
                .setInt(HttpHeaderNames.CONTENT_LENGTH, body.length)
                .set("x-content-type-options", "nosniff");
        if (page.status().equals(HttpResponseStatus.UNAUTHORIZED)) {
            response.headers().set(HttpHeaderNames.WWW_AUTHENTICATE, "Basic realm=\"althing\"");
        }
        for (String methods : allowed) {
            response.headers().set(HttpHeaderNames.ALLOW, methods);
        }
        HttpUtil.setKeepAlive(response, isKept);
        var sent = context.writeAndFlush(response);
        if (!isKept) {
            sent.addListener(ChannelFutureListener.CLOSE);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        Channels.close(context);
    }
}
