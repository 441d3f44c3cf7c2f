package io.althing.protocol.apollo.http;

import io.althing.platform.endpoint.HttpExchange;
import io.althing.platform.endpoint.ResponseBodies;
import io.althing.platform.endpoint.UrlEncoding;
import io.althing.platform.grpc.HttpStatus;
import io.althing.platform.grpc.ResponseBudget;
import io.althing.store.command.MemoryBudget;
import io.althing.store.data.Bytes;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/// Finds the route of each request, and turns its result into a response.
public final class ApiRouter {
    private static final System.Logger LOG = System.getLogger(ApiRouter.class.getName());

    /// @param api the first part of the path of the route
    private record Match(String api, ApiRoute route, ApiRequest request) {}

    /// What a client receives instead of a result.
    private record ErrorBody(int status, String message) {}

    private final ResponseBodies bodies;
    private final ApiMetrics metrics;

    /// By the first part of their paths.
    private final Map<String, List<ApiRoute>> routes = new TreeMap<>();

    public ApiRouter(ResponseBudget budget, ApiMetrics metrics, List<ApiRoute> routes) {
        this.bodies = new ResponseBodies(budget);
        this.metrics = metrics;
        routes.forEach(route -> this.routes
                .computeIfAbsent(route.path().split("/", -1)[1], _ -> new ArrayList<>())
                .add(route));
    }

    public void accept(HttpExchange exchange) {
        String api = "unknown";
        CompletableFuture<ApiResponse> result;
        try {
            Match match = find(exchange);
            api = match.api();
            result = match.route().handler().apply(match.request());
        } catch (RuntimeException e) {
            result = CompletableFuture.failedFuture(e);
        }
        var response = result;
        String counted = api;
        exchange.onDisconnect(() -> response.cancel(false));
        response.whenComplete(
                (value, error) -> respond(exchange, counted, error == null ? value : errorOf(exchange, error)));
    }

    private void respond(HttpExchange exchange, String api, ApiResponse response) {
        ApiResponse sent = response;
        DefaultFullHttpResponse http;
        try {
            http = http(response);
        } catch (MemoryBudget.Refused e) {
            sent = errorOf(exchange, ResponseBudget.error(e));
            http = http(sent);
        }
        metrics.count(api, sent.status());
        exchange.respond(http);
    }

    private DefaultFullHttpResponse http(ApiResponse response) {
        var http = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(response.status()), bodies.of(response.body()));
        if (!response.contentType().isEmpty()) {
            http.headers().set(HttpHeaderNames.CONTENT_TYPE, response.contentType());
        }
        return http;
    }

    private static ApiResponse errorOf(HttpExchange exchange, Throwable error) {
        Throwable cause = error instanceof CompletionException && error.getCause() != null ? error.getCause() : error;
        return switch (cause) {
            case StatusRuntimeException e ->
                error(
                        HttpStatus.of(e.getStatus().getCode()),
                        String.valueOf(e.getStatus().getDescription()));
            case IllegalArgumentException e -> error(400, String.valueOf(e.getMessage()));
            case CancellationException _ -> error(499, "the client has disconnected");
            default -> {
                LOG.log(
                        System.Logger.Level.ERROR,
                        "event=apollo_request_failed client="
                                + exchange.client().address(),
                        cause);
                yield error(500, "internal error; the log of the member has the reason");
            }
        };
    }

    private static ApiResponse error(int status, String text) {
        return ApiResponse.json(status, new ErrorBody(status, text));
    }

    private Match find(HttpExchange exchange) {
        FullHttpRequest http = exchange.request();
        var uri = new QueryStringDecoder(http.uri());
        String[] path = uri.rawPath().split("/", -1);
        boolean isPlain = path.length < 3 || routes.containsKey(path[1]);
        List<String> parts = List.of(path).subList(isPlain ? 1 : 2, path.length);
        for (ApiRoute route : routes.getOrDefault(parts.getFirst(), List.of())) {
            List<String> values = http.method().name().equals(route.method()) ? match(route, parts) : null;
            if (values != null) {
                var request = new ApiRequest(
                        http.uri(),
                        isPlain ? "" : UrlEncoding.path(path[1]),
                        values,
                        UrlEncoding.parameters(uri.rawQuery()),
                        http.headers(),
                        Bytes.wrap(ByteBufUtil.getBytes(http.content())),
                        exchange.client());
                return new Match(parts.getFirst(), route, request);
            }
        }
        throw Status.NOT_FOUND
                .withDescription("there is no call " + http.method() + " " + uri.path())
                .asRuntimeException();
    }

    /// Returns what the placeholders stand for; null if the path is another one.
    private static @Nullable List<String> match(ApiRoute route, List<String> parts) {
        String[] pattern = route.path().substring(1).split("/", -1);
        if (pattern.length != parts.size()) {
            return null;
        }
        List<String> values = new ArrayList<>();
        for (int i = 0; i < pattern.length; i++) {
            if (pattern[i].equals("{}")) {
                values.add(UrlEncoding.path(parts.get(i)));
            } else if (!pattern[i].equals(parts.get(i))) {
                return null;
            }
        }
        return values;
    }
}
