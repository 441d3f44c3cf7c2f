package io.althing.server.console;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.format.json.JsonRecords;
import io.althing.format.json.JsonTrees;
import io.althing.lab.Lab;
import io.althing.node.transport.MemberInfoRequest;
import io.althing.platform.address.Addresses;
import io.althing.platform.endpoint.ClientConnection;
import io.althing.platform.endpoint.ClientRoute;
import io.althing.platform.endpoint.HttpRouter;
import io.althing.platform.endpoint.RoutePattern;
import io.althing.platform.expansion.JsonText;
import io.althing.platform.gateway.JsonGateway;
import io.althing.platform.permission.RouteAccess;
import io.althing.platform.scope.ScopedThreads;
import io.althing.server.telemetry.MetricsAccess;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Serves the web console under `/ui`. The static files and the documentation need no login. The
/// data about the cluster needs a logged-in user if authentication is enabled, and some of the data
/// needs root.
public final class ConsoleHandler {
    private static final String ROOT = "/ui";
    private static final String JSON = "application/json";
    private static final String TEXT = "text/plain; charset=utf-8";

    private static final String LAB = "lab";

    private static final Pattern MEMBER =
            Pattern.compile("\\s*\\{\\s*\"member\"\\s*:\\s*\"([0-9a-f]{1,16})\"\\s*}\\s*");

    /// The gateway call that authorizes a console request: the request is allowed if this call
    /// succeeds with the same token. Any logged-in user may make the call.
    private static final String GATE = "/v3/maintenance/status";

    private static final long GATE_SECONDS_MAX = 10;

    /// The gateway call that authorizes console requests that only root may make if authentication
    /// is enabled.
    private static final String ROOTS_GATE = "/althing/v1/activity";

    /// The Content Security Policy. It forbids content from other hosts, inline code and frames,
    /// and prevents keys and values from being interpreted as HTML.
    private static final String POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; "
            + "connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; "
            + "require-trusted-types-for 'script'; trusted-types 'none'";

    private static final Executor THREADS = ScopedThreads.virtual("request of the console");

    /// A request to the console.
    ///
    /// @param name the part of the path after `/ui/`
    private record Request(
            FullHttpRequest http, ClientConnection client, ClientRoute route, String name, RouteAccess access) {}

    private record Route(String method, String pattern, RouteAccess access, BiConsumer<Exchange, Request> handler)
            implements RoutePattern {}

    private final HttpRouter<Route> router = new HttpRouter<>(List.of(
            new Route(RoutePattern.ANY_METHOD, ROOT + "/cluster", RouteAccess.USER, this::ask),
            new Route(RoutePattern.ANY_METHOD, ROOT + "/metrics", RouteAccess.USER, this::ask),
            new Route(RoutePattern.ANY_METHOD, ROOT + "/history", RouteAccess.USER, this::ask),
            new Route(RoutePattern.ANY_METHOD, ROOT + "/protocols", RouteAccess.USER, this::ask),
            new Route(RoutePattern.ANY_METHOD, ROOT + "/addresses", RouteAccess.USER, this::ask),
            new Route(RoutePattern.ANY_METHOD, ROOT + "/attention", RouteAccess.USER, this::ask),
            new Route(RoutePattern.ANY_METHOD, ROOT + "/clients", RouteAccess.ROOT, this::ask),
            new Route(RoutePattern.ANY_METHOD, ROOT + "/activity", RouteAccess.ROOT, this::ask),
            // This route needs no login, because browsers send no token with a WebSocket upgrade. The Lab checks
            // the token of each message instead.
            new Route(
                    RoutePattern.ANY_METHOD,
                    ROOT + "/" + LAB,
                    RouteAccess.PUBLIC,
                    (exchange, _) -> exchange.refuse(
                            HttpResponseStatus.UPGRADE_REQUIRED, "this path is a WebSocket, version 13", "")),
            new Route("GET", ROOT, RouteAccess.PUBLIC, (exchange, _) -> exchange.redirect(ROOT + "/")),
            new Route(
                    "GET",
                    ROOT + "/{*}",
                    RouteAccess.PUBLIC,
                    (exchange, request) -> file(exchange, request.http, request.name))));

    private final MetricsAccess metricsAccess;
    private final JsonGateway gateway;
    private final Addresses addresses;
    private final ClusterOverview overview;
    private final ClusterTraffic traffic;
    private final ClusterAttention attention;
    private final ConsoleAssets consoleAssets = new ConsoleAssets();
    private final Lab lab = new Lab(this::denial);

    public ConsoleHandler(
            JsonGateway gateway, ClusterOverview clusterOverview, MetricsAccess metricsAccess, Addresses addresses) {
        this.addresses = addresses;
        this.metricsAccess = metricsAccess;
        this.gateway = gateway;
        this.overview = clusterOverview;
        this.traffic = new ClusterTraffic(clusterOverview, InstantSource.system());
        this.attention = new ClusterAttention(clusterOverview, metricsAccess, InstantSource.system());
    }

    /// Returns the routes of the console, each with the access that it requires.
    public List<? extends RoutePattern> routes() {
        return router.routes();
    }

    /// Returns whether the path is `/ui` or below it.
    public static boolean isConsolePath(String path) {
        return path.equals(ROOT) || path.startsWith(ROOT + "/");
    }

    /// Upgrades the connection if this is a WebSocket request for the Lab, and returns whether it
    /// did. After an upgrade, the caller must remove the other HTTP handlers from the pipeline.
    public boolean upgrade(ChannelHandlerContext context, FullHttpRequest request, String path) {
        return path.equals(ROOT + "/" + LAB) && lab.connect(context, request);
    }

    /// Handles a request to the console. The response may be sent later, from another thread.
    public void answer(ChannelHandlerContext context, FullHttpRequest request, ClientConnection client, String path) {
        Exchange exchange = new Exchange(
                context, HttpUtil.isKeepAlive(request), request.method().equals(HttpMethod.HEAD));
        String name = path.substring(Math.min(path.length(), ROOT.length() + 1));
        if (router.find(exchange.isHead ? "GET" : request.method().name(), path)
                instanceof HttpRouter.Found<Route> found) {
            var route = ClientRoute.of(context.channel(), request);
            found.route().handler.accept(exchange, new Request(request, client, route, name, found.route().access));
        } else {
            exchange.refuse(
                    HttpResponseStatus.METHOD_NOT_ALLOWED, "the console's files are read with GET", "GET, HEAD");
        }
    }

    private void file(Exchange exchange, FullHttpRequest request, String name) {
        CompletableFuture<ConsoleAssets.Asset> asset = consoleAssets.of(name);
        if (name.equals("docs")) {
            exchange.redirect(ROOT + "/docs/");
        } else if (asset == null) {
            exchange.send(HttpResponseStatus.NOT_FOUND, TEXT, "404 page not found\n".getBytes(StandardCharsets.UTF_8));
        } else {
            HttpHeaders asked = request.headers();
            var _ = asset.whenComplete((file, failure) -> {
                if (failure == null) {
                    exchange.send(file, asked);
                } else {
                    exchange.refuse(HttpResponseStatus.INTERNAL_SERVER_ERROR, String.valueOf(failure.getMessage()), "");
                }
            });
        }
    }

    /// Returns whether the content type is JSON. Requiring JSON prevents cross-site request
    /// forgery: a page of another origin needs a preflight request to send this type, and the
    /// preflight request is rejected.
    private static boolean isJson(FullHttpRequest request) {
        CharSequence type = HttpUtil.getMimeType(request);
        return type != null && JSON.contentEquals(type);
    }

    private void ask(Exchange exchange, Request asked) {
        FullHttpRequest request = asked.http;
        if (!request.method().equals(HttpMethod.POST)) {
            exchange.refuse(HttpResponseStatus.METHOD_NOT_ALLOWED, "use POST for this path", "POST");
            return;
        }
        if (!isJson(request)) {
            exchange.refuse(HttpResponseStatus.UNSUPPORTED_MEDIA_TYPE, "the content type must be application/json", "");
            return;
        }
        String body = request.content().toString(StandardCharsets.UTF_8);
        gateway.open(
                asked.access == RouteAccess.ROOT ? ROOTS_GATE : GATE,
                request.headers().get(HttpHeaderNames.AUTHORIZATION),
                "{}",
                new PermissionCheck() {
                    @Override
                    void enter() {
                        THREADS.execute(() -> respond(exchange, asked, body));
                    }

                    @Override
                    void refuse(int httpStatus, String json) {
                        exchange.send(
                                HttpResponseStatus.valueOf(httpStatus), JSON, json.getBytes(StandardCharsets.UTF_8));
                    }
                });
    }

    private void respond(Exchange exchange, Request request, String body) {
        switch (request.name) {
            case "cluster" -> exchange.sendJson(overview.current());
            case "protocols" -> exchange.sendJson(traffic.protocols());
            case "addresses" -> exchange.sendJson(JsonRecords.write(Map.of("addresses", addresses.all(request.route))));
            case "clients" -> exchange.sendJson(traffic.clients());
            case "attention" -> exchange.sendJson(attention.findings(audienceOf(request)));
            default -> respondOfMember(exchange, request, body);
        }
    }

    private MetricsAccess.Audience audienceOf(Request request) {
        return metricsAccess
                .audienceOf(request.http.headers(), request.client)
                .exceptionally(_ -> MetricsAccess.Audience.Common.PUBLIC)
                .join();
    }

    private void respondOfMember(Exchange exchange, Request request, String body) {
        Matcher asked = MEMBER.matcher(body);
        if (!asked.matches()) {
            exchange.refuse(HttpResponseStatus.BAD_REQUEST, "{\"member\":\"<id in hexadecimal>\"} is expected", "");
            return;
        }
        try {
            long member = Long.parseUnsignedLong(asked.group(1), 16);
            if (request.name.equals("activity")) {
                exchange.sendJson(overview.fromMember(member, MemberInfoRequest.Topic.ACTIVITY));
                return;
            }
            UnaryOperator<String> filter = metricsAccess.filterFor(audienceOf(request));
            String text = request.name.equals("history")
                    ? MetricsHistory.visiblePart(overview.fromMember(member, MemberInfoRequest.Topic.HISTORY), filter)
                    : filter.apply(overview.fromMember(member, MemberInfoRequest.Topic.METRICS));
            exchange.send(HttpResponseStatus.OK, TEXT, text.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            exchange.refuse(HttpResponseStatus.BAD_GATEWAY, String.valueOf(e.getMessage()), "");
        }
    }

    /// Checks a token. Returns why a request with this token would be rejected, or null if it would
    /// be accepted.
    private Lab.@Nullable Denial denial(String token) throws InterruptedException {
        CompletableFuture<Optional<Lab.Denial>> answer = new CompletableFuture<>();
        gateway.open(GATE, token.isEmpty() ? null : token, "{}", new PermissionCheck() {
            @Override
            void enter() {
                answer.complete(Optional.empty());
            }

            @Override
            void refuse(int httpStatus, String json) {
                String why = JsonText.ofLimited(json).tree().get("message").asText();
                answer.complete(Optional.of(new Lab.Denial(httpStatus, why)));
            }
        });
        try {
            return answer.get(GATE_SECONDS_MAX, TimeUnit.SECONDS).orElse(null);
        } catch (TimeoutException | ExecutionException e) {
            return new Lab.Denial(HttpResponseStatus.SERVICE_UNAVAILABLE.code(), "this member does not answer");
        }
    }

    /// Receives the result of the gateway call that authorizes a request. Calls `enter` if that
    /// call has succeeded, and otherwise `refuse` with its error.
    private abstract static class PermissionCheck implements JsonGateway.Sink {
        abstract void enter();

        abstract void refuse(int httpStatus, String json);

        @Override
        public void answer(int httpStatus, String json, Runnable sent) {
            sent.run();
            if (httpStatus == HttpResponseStatus.OK.code()) {
                enter();
            } else {
                refuse(httpStatus, json);
            }
        }

        @Override
        public void line(String json) {}

        @Override
        public void end() {}

        @Override
        public boolean isReady() {
            return true;
        }
    }

    /// Sends the response to one request. Any thread may use it.
    private record Exchange(ChannelHandlerContext context, boolean isKept, boolean isHead) {
        void send(ConsoleAssets.Asset asset, HttpHeaders asked) {
            String known = asked.get(HttpHeaderNames.IF_NONE_MATCH, "");
            if (known.contains(asset.tag())) {
                FullHttpResponse same = response(HttpResponseStatus.NOT_MODIFIED, asset.contentType(), new byte[0]);
                same.headers().set(HttpHeaderNames.ETAG, asset.tag());
                write(same);
                return;
            }
            boolean isPacked = asked.get(HttpHeaderNames.ACCEPT_ENCODING, "").contains("gzip");
            FullHttpResponse response =
                    response(HttpResponseStatus.OK, asset.contentType(), isPacked ? asset.packed() : asset.plain());
            response.headers().set(HttpHeaderNames.ETAG, asset.tag()).set(HttpHeaderNames.VARY, "accept-encoding");
            if (isPacked) {
                response.headers().set(HttpHeaderNames.CONTENT_ENCODING, "gzip");
            }
            write(response);
        }

        void sendJson(String json) {
            send(HttpResponseStatus.OK, JSON, json.getBytes(StandardCharsets.UTF_8));
        }

        void send(HttpResponseStatus status, String contentType, byte[] body) {
            FullHttpResponse response = response(status, contentType, body);
            response.headers().set(HttpHeaderNames.CACHE_CONTROL, "no-store");
            write(response);
        }

        /// Sends an error response in JSON.
        ///
        /// @param allowed the value of the `Allow` header if the request has used the wrong method;
        ///     otherwise empty
        void refuse(HttpResponseStatus status, String why, String allowed) {
            ObjectNode error = JsonTrees.object().put("code", status.code()).put("message", why);
            FullHttpResponse response =
                    response(status, JSON, JsonTrees.write(error).getBytes(StandardCharsets.UTF_8));
            if (!allowed.isEmpty()) {
                response.headers().set(HttpHeaderNames.ALLOW, allowed);
            }
            if (status.equals(HttpResponseStatus.UPGRADE_REQUIRED)) {
                response.headers()
                        .set(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET)
                        .set(HttpHeaderNames.SEC_WEBSOCKET_VERSION, "13");
            }
            write(response);
        }

        void redirect(String to) {
            FullHttpResponse response = response(HttpResponseStatus.MOVED_PERMANENTLY, TEXT, new byte[0]);
            response.headers().set(HttpHeaderNames.LOCATION, to);
            write(response);
        }

        private FullHttpResponse response(HttpResponseStatus status, String contentType, byte[] body) {
            ByteBuf content = isHead ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(body);
            FullHttpResponse response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, content);
            response.headers()
                    .set(HttpHeaderNames.CONTENT_TYPE, contentType)
                    .setInt(HttpHeaderNames.CONTENT_LENGTH, body.length)
                    .set(HttpHeaderNames.CACHE_CONTROL, "no-cache")
                    .set(HttpHeaderNames.CONTENT_SECURITY_POLICY, POLICY)
                    .set("x-content-type-options", "nosniff")
                    .set("x-frame-options", "DENY")
                    .set("referrer-policy", "no-referrer")
                    .set("cross-origin-opener-policy", "same-origin")
                    .set("cross-origin-resource-policy", "same-origin");
            return response;
        }

        private void write(FullHttpResponse response) {
            HttpUtil.setKeepAlive(response, isKept);
            var sent = context.writeAndFlush(response);
            if (!isKept) {
                sent.addListener(ChannelFutureListener.CLOSE);
            }
        }
    }
}
