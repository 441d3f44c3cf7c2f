package io.althing.protocol.consul.http;

import io.althing.feature.registry.state.datacenter.RegistryLocation;
import io.althing.platform.concurrent.Background;
import io.althing.platform.endpoint.HttpExchange;
import io.althing.platform.endpoint.HttpRouter;
import io.althing.platform.permission.RouteAccess;
import io.althing.store.auth.Caller;
import io.althing.store.data.Limit;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.List;

/// Dispatches each HTTP request to its route. Before that, it checks the common parameters,
/// authenticates the client, and forwards requests for other data centres.
public final class ConsulApi {
    /// The largest value with which the release of a lock is still treated like a session renewal,
    /// which the user's other traffic does not delay. A release also sets the key's value, so a
    /// large value could otherwise bypass the user's limit on bytes per second.
    @Limit(
            of = "value in the release of a lock that counts as a renewal",
            per = Limit.Per.REQUEST,
            unit = Limit.Unit.BYTES,
            beyond = "it counts as any other write")
    private static final int RELEASE_BYTES_MAX = 4 << 10;

    /// What a request concerns: see [ApiCall#registry] and [ApiCall#otherAgent].
    ///
    /// @param services see [CallActivity#services]
    private record Target(RegistryLocation registry, String otherAgent, List<String> services) {}

    private final ApiEnvironment environment;
    private final HttpRouter<ApiRoute> router;

    public ConsulApi(ApiEnvironment environment, List<ApiRoute> routes) {
        this.environment = environment;
        this.router = new HttpRouter<>(routes);
    }

    public List<ApiRoute> routes() {
        return router.routes();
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
        HttpRouter.Found<ApiRoute> match = find(http.method().name(), uri.rawPath());
        // The group is the first path segment after `/v1`, such as `agent`.
        String group = match.route().pattern().split("/", 4)[2];
        environment.metrics().countRequest(group);
        exchange.activity()
                .operation(match.route().method() + " " + match.route().pattern());
        ApiRequest request;
        try {
            request = ApiRequest.of(http, uri, match.parts());
        } catch (IllegalArgumentException e) {
            throw new ApiException(400, "the URL is not valid: " + e.getMessage());
        }
        ParameterRules.check(request.path(), name -> request.parameters().getOrDefault(name, List.of()));
        var disconnection = new Disconnection();
        exchange.onDisconnect(disconnection::happened);
        if (environment.otherDatacenters().isForwarded(http.method().name(), group, request)) {
            if (http.headers().contains(RequestForwarder.MARK)) {
                throw new ApiException(500, "No path to datacenter");
            }
            forward(exchange, request, match.route(), disconnection);
            return;
        }
        Background.logFailure(environment
                .context()
                .cacheFirstReads()
                .read(Caller.ANONYMOUS, () -> targetOf(group, match.route(), request))
                .whenComplete((target, failure) -> {
                    if (failure == null) {
                        respondWhenReady(() -> respond(exchange, request, match.route(), target, disconnection));
                    } else {
                        refuse(exchange, ApiErrors.ofRead(failure));
                    }
                }));
    }

    /// Reads the store only for requests that name another data centre or come from an agent.
    private Target targetOf(String group, ApiRoute route, ApiRequest request) {
        List<String> nodes = request.parameters().getOrDefault("agent-node", List.of());
        String node = nodes.isEmpty() ? "" : nodes.getFirst();
        return new Target(
                environment.otherDatacenters().locate(group, request),
                node.isEmpty()
                        ? ""
                        : RegistryLocation.LOCAL
                                .view(environment.member().store())
                                .spellingOfNode(node),
                CallActivity.services(route, request, environment.member().store()));
    }

    private void respondWhenReady(Runnable respond) {
        var ready = environment.ready().get();
        if (ready.isDone()) {
            respond.run();
        } else {
            // Wait for this member's node to be registered. In a new cluster that takes two or three seconds.
            Background.logFailure(
                    ready.thenRunAsync(respond, environment.context().watchExecutor()));
        }
    }

    /// Forwards a request to another data centre, which checks its token. A request without a token
    /// must first be admitted here. Otherwise it would get the access that the other cluster's
    /// firewall grants to this member.
    private void forward(HttpExchange exchange, ApiRequest request, ApiRoute route, Disconnection disconnection) {
        var forwarder = environment.otherDatacenters().forwarder(request.datacenter());
        if (request.token().isEmpty() && route.access() != RouteAccess.PUBLIC) {
            var authentication = environment.context().authentication("consul");
            if (!authentication.admits(
                    RouteAccess.USER,
                    authentication.caller(null, exchange.client().certificateUser()))) {
                throw ApiException.permissionDenied();
            }
        }
        if (request.parameters().containsKey("index")) {
            exchange.activity().waits();
        }
        forwarder.forward(exchange, request.body(), disconnection);
    }

    private void respond(
            HttpExchange exchange, ApiRequest request, ApiRoute route, Target target, Disconnection disconnection) {
        if (route.isRenewal() || isRelease(route, request)) {
            exchange.client().meter().markRenewal();
        } else if (route.method().equals("GET") && request.parameters().containsKey("index")) {
            exchange.client().meter().markBlocking();
        }
        environment
                .authenticator()
                .find(
                        route.access(),
                        request.token(),
                        exchange.client(),
                        caller -> {
                            var call = new ApiCall(
                                    environment,
                                    exchange,
                                    request,
                                    caller,
                                    target.registry,
                                    target.otherAgent,
                                    disconnection);
                            call.run(() -> {
                                CallActivity.report(route, call, target.services);
                                route.handler().accept(call);
                            });
                        },
                        refusal -> refuse(exchange, refusal));
    }

    private static boolean isRelease(ApiRoute route, ApiRequest request) {
        return route.method().equals("PUT")
                && route.pattern().startsWith("/v1/kv/")
                && request.parameters().containsKey("release")
                && request.body().length() <= RELEASE_BYTES_MAX;
    }

    private HttpRouter.Found<ApiRoute> find(String method, String path) {
        return switch (router.find(method, path)) {
            case HttpRouter.Found<ApiRoute> found -> found;
            case HttpRouter.Missing<ApiRoute>(var allowed) ->
                throw allowed.isEmpty()
                        ? ApiException.notFound("Invalid URL path: not a recognized HTTP API endpoint")
                        : new ApiException(
                                405, "method " + method + " not allowed: use " + String.join(" or ", allowed));
        };
    }
}
