package io.althing.protocol.nacos.http;

import io.althing.platform.ProtocolContext;
import io.althing.platform.address.Addresses;
import io.althing.platform.authentication.AccessTokens;
import io.althing.platform.authentication.TokenCallers;
import io.althing.platform.concurrent.Background;
import io.althing.platform.endpoint.ClientConnection;
import io.althing.platform.endpoint.HttpExchange;
import io.althing.platform.endpoint.HttpRouter;
import io.althing.platform.endpoint.ResponseBodies;
import io.althing.platform.endpoint.RoutePattern;
import io.althing.platform.permission.RouteAccess;
import io.althing.protocol.nacos.config.ConfigCatalog;
import io.althing.protocol.nacos.config.ConfigPolls;
import io.althing.protocol.nacos.config.NacosConfigs;
import io.althing.protocol.nacos.connection.NacosAuthenticator;
import io.althing.protocol.nacos.naming.Naming;
import io.althing.protocol.nacos.wire.NacosError;
import io.althing.protocol.nacos.wire.RequestTimes;
import io.althing.store.auth.Caller;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Routes and authenticates the requests of Nacos' HTTP API, which scripts and clients without gRPC
/// use. Version 1 responds with plain texts and objects. Later versions wrap the result in a JSON
/// object with a code.
public final class HttpApi {
    /// Matches the first segment after the context path, which every route begins with.
    private static final Pattern API_START = Pattern.compile("/(v[123]|actuator|prometheus)(?=/|$)");

    /// A context path may itself contain such segments, as in `/api/v1/nacos`.
    private static final int API_STARTS_MAX = 4;

    private final NacosAuthenticator authenticator;
    private final NacosConfigs configs;
    private final TokenCallers passwords;
    private final ResponseBodies bodies;
    private final HttpRouter<NacosRoute> router;
    private final RequestTimes times = new RequestTimes();

    /// What the gRPC clients of this member use, for the metrics that the HTTP API exports.
    public record GrpcLoad(
            int connections, int fileSubscriptions, int serviceSubscriptions, int registrants, RequestTimes times) {}

    public HttpApi(
            ProtocolContext context,
            NacosAuthenticator authenticator,
            NacosConfigs configs,
            Naming naming,
            Supplier<GrpcLoad> grpc) {
        this.authenticator = authenticator;
        this.configs = configs;
        this.passwords = new TokenCallers(context.member(), context.authentication("nacos"));
        this.bodies = new ResponseBodies(context.responseMemory());
        var catalog = new ConfigCatalog(configs);
        var archives = new ArchiveCalls(context, configs, catalog);
        var lists = new SearchCalls(configs, catalog);
        var polls = new ConfigPolls(context, configs);
        this.router = new HttpRouter<>(NacosRoute.all(List.of(
                NacosRoute.open(
                        "POST",
                        new Login(context)::respond,
                        "/v1/auth/login",
                        "/v1/auth/users/login",
                        "/v3/auth/user/login"),
                new ProbeCalls(context.member(), Addresses.of(context).port("nacos")).all().stream(),
                new ActuatorMetrics(context.member(), catalog, polls, naming, times, grpc).all().stream(),
                new MonitorCalls(catalog, naming).all().stream(),
                new FileCalls(configs, polls, lists, archives).all().stream(),
                lists.all().stream(),
                archives.all().stream(),
                new TenantCalls(catalog, naming).all().stream(),
                new InstanceCalls(naming).all().stream(),
                new ServiceCalls(naming).all().stream())));
    }

    public List<? extends RoutePattern> routes() {
        return router.routes();
    }

    public void accept(HttpExchange exchange) {
        long startNanos = System.nanoTime();
        var route = new AtomicReference<NacosRoute>();
        CompletableFuture<NacosHttpResponse> answer;
        String path = withUsualContext(new QueryStringDecoder(exchange.request().uri()).rawPath());
        boolean isPlain = path.startsWith("/nacos/v1/");
        var disconnected = new CompletableFuture<Void>();
        exchange.onDisconnect(() -> disconnected.complete(null));
        try {
            NacosHttpRequest call = NacosHttpRequest.of(exchange, path);
            if (router.find(call.method(), call.path()) instanceof HttpRouter.Found<NacosRoute> match) {
                route.set(match.route());
                HttpActivity.reportClient(match.route(), call);
                answer = caller(match.route(), call).thenCompose(caller -> {
                    HttpActivity.reportNames(match.route(), call, configs);
                    var result = match.route().handler().apply(call, caller);
                    Background.logFailure(disconnected.thenRun(() -> result.cancel(false)));
                    return result;
                });
            } else {
                answer = CompletableFuture.completedFuture(NacosHttpResponse.text(
                        404, call.method() + " " + call.path() + " is not served: see the documentation for Nacos"));
            }
        } catch (RuntimeException e) {
            answer = CompletableFuture.failedFuture(e);
        }
        Background.logFailure(answer.thenApply(
                        each -> each.toHttp(bodies, exchange.client().meter().userName()))
                .exceptionally(error -> NacosHttpResponse.failure(NacosError.of(error), isPlain)
                        .toHttp(bodies, exchange.client().meter().userName()))
                .thenAccept(response -> {
                    if (route.get() instanceof NacosRoute found) {
                        String status = response.status().codeAsText().toString();
                        times.add(
                                startNanos,
                                "method",
                                found.method(),
                                "uri",
                                found.pattern().substring("/nacos".length()),
                                "status",
                                status);
                    }
                    exchange.respond(response);
                }));
    }

    /// Replaces the context path of a request by `/nacos`. Nacos' operators can configure any context
    /// path, also none, and its clients then send that. Returns the path itself if it ends in no route.
    private String withUsualContext(String rawPath) {
        // Clients older than version 3 add a trailing slash to some paths.
        String path = rawPath.replaceFirst("/$", "");
        Matcher api = API_START.matcher(path);
        for (int tried = 0; tried < API_STARTS_MAX && api.find(); tried++) {
            if (path.substring(0, api.start()).equals("/nacos")) {
                return path;
            }
            String usual = "/nacos" + path.substring(api.start());
            if (!(router.find("GET", usual) instanceof HttpRouter.Missing<NacosRoute>(var methods)
                    && methods.isEmpty())) {
                return usual;
            }
        }
        return path;
    }

    private CompletableFuture<Caller> caller(NacosRoute route, NacosHttpRequest call) {
        // Public routes ignore the token, because a client sends its expired token when it logs in again.
        if (route.access() == RouteAccess.PUBLIC) {
            return CompletableFuture.completedFuture(Caller.ANONYMOUS);
        }
        String token = call.token();
        ClientConnection client = call.client();
        return token.contains(":") || AccessTokens.isSecret(token)
                ? passwords.find(route.access(), token, client)
                : CompletableFuture.completedFuture(
                        authenticator.find(route.access(), token, client.certificateUser(), client.meter()));
    }
}
