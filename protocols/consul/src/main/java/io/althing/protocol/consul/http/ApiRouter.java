package io.althing.protocol.consul.http;

import io.althing.feature.registry.state.datacenter.RegistryLocation;
import io.althing.platform.endpoint.HttpExchange;
import io.althing.platform.endpoint.UrlEncoding;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Finds the route of each request, and checks what is the same for all routes.
public final class ApiRouter {
    private static final String REST = "{*}";

    private record Match(ApiRoute route, List<String> parts) {}

    private final ApiEnvironment environment;

    /// By the first part after the version, such as `agent`.
    private final Map<String, List<ApiRoute>> routes = new TreeMap<>();

    public ApiRouter(ApiEnvironment environment, List<ApiRoute> routes) {
        this.environment = environment;
        for (ApiRoute route : routes) {
            this.routes
                    .computeIfAbsent(group(route.path().split("/", -1)), _ -> new ArrayList<>())
                    .add(route);
        }
    }

    private static String group(String[] path) {
        return path.length > 2 ? path[2] : "";
    }

    public void accept(HttpExchange exchange) {
        try {
            handle(exchange);
        } catch (ApiException e) {
            refuse(exchange, e);
        }
    }

    private void refuse(HttpExchange exchange, ApiException error) {
        environment.metrics().countResponse(error.status());
        exchange.respond(error.status(), error.text());
    }

    private void handle(HttpExchange exchange) {
        FullHttpRequest http = exchange.request();
        var uri = new QueryStringDecoder(http.uri());
        Match match;
        ApiRequest request;
        try {
            match = find(http.method(), uri.rawPath().split("/", -1));
            request = ApiRequest.of(http, uri, match.parts());
        } catch (IllegalArgumentException e) {
            throw new ApiException(400, "the URL is not valid: " + e.getMessage());
        }
        ParameterRules.check(request.path(), name -> request.parameters().getOrDefault(name, List.of()));
        var disconnection = new Disconnection();
        exchange.onDisconnect(disconnection::happened);
        var others = environment.otherDatacenters();
        var registry = others.locate(http.method().name(), group(uri.path().split("/", -1)), request);
        if (registry == null) {
            if (http.headers().contains(RequestForwarder.MARK)) {
                throw new ApiException(500, "No path to datacenter");
            }
            others.forwarder(request.datacenter()).forward(exchange, request.body(), disconnection);
            return;
        }
        var ready = environment.ready().get();
        if (ready.isDone()) {
            respond(exchange, request, match.route(), registry, disconnection);
        } else {
            // A new cluster accepts requests to its state machines after two or three seconds.
            ready.thenRunAsync(
                    () -> respond(exchange, request, match.route(), registry, disconnection),
                    environment.context().watchExecutor());
        }
    }

    private void respond(
            HttpExchange exchange,
            ApiRequest request,
            ApiRoute route,
            RegistryLocation registry,
            Disconnection disconnection) {
        environment
                .authenticator()
                .find(
                        request.token(),
                        exchange.client(),
                        caller -> {
                            var call = new ApiCall(environment, exchange, request, caller, registry, disconnection);
                            call.run(() -> route.handler().accept(call));
                        },
                        refusal -> refuse(exchange, refusal));
    }

    private Match find(HttpMethod method, String[] path) {
        List<String> allowed = new ArrayList<>();
        for (ApiRoute route : routes.getOrDefault(group(path), List.of())) {
            List<String> parts = match(route.path().split("/", -1), path);
            if (parts != null) {
                if (method.name().equals(route.method())) {
                    environment.metrics().countRequest(group(path));
                    return new Match(route, parts);
                }
                allowed.add(route.method());
            }
        }
        if (allowed.isEmpty()) {
            throw ApiException.notFound("Invalid URL path: not a recognized HTTP API endpoint");
        }
        throw new ApiException(405, "method " + method + " not allowed: use " + String.join(" or ", allowed));
    }

    /// Returns what the placeholders stand for; null if the path is another one.
    private static @Nullable List<String> match(String[] pattern, String[] path) {
        List<String> parts = new ArrayList<>();
        for (int i = 0; i < pattern.length; i++) {
            if (pattern[i].equals(REST)) {
                var rest = i < path.length ? List.of(path).subList(i, path.length) : List.<String>of();
                parts.add(UrlEncoding.path(String.join("/", rest)));
                return parts;
            }
            if (i >= path.length || !pattern[i].equals("{}") && !pattern[i].equals(path[i])) {
                return null;
            }
            if (pattern[i].equals("{}")) {
                parts.add(UrlEncoding.path(path[i]));
            }
        }
        return pattern.length == path.length ? parts : null;
    }
}
