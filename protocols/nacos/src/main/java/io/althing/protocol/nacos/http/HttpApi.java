package io.althing.protocol.nacos.http;

import com.alibaba.nacos.api.naming.pojo.ServiceInfo;
import com.alibaba.nacos.api.naming.utils.NamingUtils;
import io.althing.feature.config.state.model.ConfigClient;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.node.Member;
import io.althing.platform.ProtocolContext;
import io.althing.platform.endpoint.HttpExchange;
import io.althing.platform.endpoint.HttpRouter;
import io.althing.platform.endpoint.ResponseBodies;
import io.althing.platform.endpoint.RoutePattern;
import io.althing.platform.permission.RouteAccess;
import io.althing.protocol.nacos.config.ConfigRequests;
import io.althing.protocol.nacos.config.NacosConfigFile;
import io.althing.protocol.nacos.config.NacosConfigs;
import io.althing.protocol.nacos.config.Publication;
import io.althing.protocol.nacos.connection.NacosAuthenticator;
import io.althing.protocol.nacos.naming.NamingRequests;
import io.althing.protocol.nacos.wire.NacosError;
import io.althing.store.auth.Caller;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// Nacos' HTTP API: logins, and what scripts use of configuration and services. Version 1 responds
/// with plain texts, the later ones with JSON.
public final class HttpApi {
    private record Route(
            String method,
            String pattern,
            RouteAccess access,
            Function<NacosHttpRequest, CompletableFuture<NacosHttpResponse>> handler)
            implements RoutePattern {}

    private final Member member;
    private final NacosAuthenticator authenticator;
    private final NacosConfigs configs;
    private final NamingRequests naming;
    private final ResponseBodies bodies;
    private final HttpRouter<Route> router;

    public HttpApi(
            ProtocolContext context, NacosAuthenticator authenticator, NacosConfigs configs, NamingRequests naming) {
        this.member = context.member();
        this.authenticator = authenticator;
        this.configs = configs;
        this.naming = naming;
        this.bodies = new ResponseBodies(context.responseBudget());
        var login = new Login(context);
        this.router = new HttpRouter<>(List.of(
                new Route("POST", "/nacos/v1/auth/login", RouteAccess.PUBLIC, login::respond),
                new Route("POST", "/nacos/v1/auth/users/login", RouteAccess.PUBLIC, login::respond),
                new Route("POST", "/nacos/v3/auth/user/login", RouteAccess.PUBLIC, login::respond),
                new Route("GET", "/nacos/v1/cs/configs", RouteAccess.USER, call -> find(call, HttpApi::plain)),
                new Route(
                        "POST",
                        "/nacos/v1/cs/configs",
                        RouteAccess.USER,
                        call -> publish(call, NacosHttpResponse.text(200, "true"))),
                new Route(
                        "DELETE",
                        "/nacos/v1/cs/configs",
                        RouteAccess.USER,
                        call -> remove(call, NacosHttpResponse.text(200, "true"))),
                new Route(
                        "GET",
                        "/nacos/v2/cs/config",
                        RouteAccess.USER,
                        call -> find(call, file -> NacosHttpResponse.result(file.text()))),
                new Route(
                        "POST",
                        "/nacos/v2/cs/config",
                        RouteAccess.USER,
                        call -> publish(call, NacosHttpResponse.result(true))),
                new Route(
                        "DELETE",
                        "/nacos/v2/cs/config",
                        RouteAccess.USER,
                        call -> remove(call, NacosHttpResponse.result(true))),
                new Route(
                        "GET", "/nacos/v3/client/cs/config", RouteAccess.USER, call -> find(call, HttpApi::described)),
                new Route(
                        "POST",
                        "/nacos/v3/admin/cs/config",
                        RouteAccess.USER,
                        call -> publish(call, NacosHttpResponse.result(true))),
                new Route(
                        "DELETE",
                        "/nacos/v3/admin/cs/config",
                        RouteAccess.USER,
                        call -> remove(call, NacosHttpResponse.result(true))),
                new Route(
                        "GET",
                        "/nacos/v1/ns/instance/list",
                        RouteAccess.USER,
                        call -> instances(call, service -> NacosHttpResponse.json(grouped(service)))),
                new Route(
                        "GET",
                        "/nacos/v2/ns/instance/list",
                        RouteAccess.USER,
                        call -> instances(call, service -> NacosHttpResponse.result(grouped(service)))),
                new Route(
                        "GET",
                        "/nacos/v3/client/ns/instance/list",
                        RouteAccess.USER,
                        call -> instances(call, service -> NacosHttpResponse.result(service.getHosts()))),
                new Route(
                        "GET",
                        "/nacos/v1/console/health/readiness",
                        RouteAccess.PUBLIC,
                        _ -> ready(NacosHttpResponse.text(200, "OK"))),
                new Route(
                        "GET",
                        "/nacos/v2/console/health/readiness",
                        RouteAccess.PUBLIC,
                        _ -> ready(NacosHttpResponse.result("ok"))),
                new Route(
                        "GET",
                        "/nacos/v3/admin/core/state/readiness",
                        RouteAccess.PUBLIC,
                        _ -> ready(NacosHttpResponse.result("ok")))));
    }

    public List<? extends RoutePattern> routes() {
        return router.routes();
    }

    public void accept(HttpExchange exchange) {
        CompletableFuture<NacosHttpResponse> answer;
        boolean isPlain = exchange.request().uri().startsWith("/nacos/v1/");
        try {
            NacosHttpRequest call = NacosHttpRequest.of(exchange.request(), exchange.client());
            answer = router.find(call.method(), call.path()) instanceof HttpRouter.Found<Route> match
                    ? respond(match.route(), call)
                    : CompletableFuture.completedFuture(NacosHttpResponse.text(
                            404,
                            call.method() + " " + call.path() + " is not served: see the documentation for Nacos"));
        } catch (RuntimeException e) {
            answer = CompletableFuture.failedFuture(e);
        }
        answer.thenApply(each -> each.toHttp(bodies))
                .exceptionally(error -> failure(NacosError.of(error), isPlain).toHttp(bodies))
                .thenAccept(exchange::respond);
    }

    private CompletableFuture<NacosHttpResponse> respond(Route route, NacosHttpRequest call) {
        // A client logs in again with the token that has expired.
        if (route.access() != RouteAccess.PUBLIC) {
            authenticator.find(
                    route.access(),
                    call.token(),
                    call.client().certificateUser(),
                    call.client().meter());
        }
        return route.handler().apply(call);
    }

    private static NacosHttpResponse failure(NacosError error, boolean isPlain) {
        return isPlain
                ? NacosHttpResponse.text(error.code(), error.text())
                : NacosHttpResponse.failure(error.code(), error.text());
    }

    private CompletableFuture<NacosHttpResponse> ready(NacosHttpResponse ready) {
        return CompletableFuture.completedFuture(
                member.status().leaderId() != 0 ? ready : NacosHttpResponse.text(503, "the cluster has no leader"));
    }

    private Caller caller(NacosHttpRequest call) {
        return authenticator.find(
                RouteAccess.USER,
                call.token(),
                call.client().certificateUser(),
                call.client().meter());
    }

    private NamespaceId namespace(NacosHttpRequest call) {
        return configs.namespace(
                call.parameter("tenant", "namespaceId"),
                call.parameter("group", "groupName"),
                call.parameter("dataId"));
    }

    /// Nacos responds in this form also in version 1 of the API.
    private CompletableFuture<NacosHttpResponse> findBeta(NacosHttpRequest call) {
        NamespaceId namespace = namespace(call);
        return configs.beta(caller(call), namespace).thenApply(beta -> {
            var result = new TreeMap<String, Object>(Map.of("code", 200, "message", "success"));
            result.put(
                    "data",
                    beta.map(each -> Map.of(
                                    "dataId",
                                    namespace.name(),
                                    "group",
                                    namespace.application(),
                                    "content",
                                    each.text(),
                                    "betaIps",
                                    String.join(",", each.ips())))
                            .orElse(null));
            return NacosHttpResponse.json(result);
        });
    }

    private CompletableFuture<NacosHttpResponse> find(
            NacosHttpRequest call, Function<NacosConfigFile, NacosHttpResponse> answer) {
        call.refuse("use `ctl config list`, `show` or `export`", "search", "show", "export", "exportV2");
        if (call.isSet("beta")) {
            return findBeta(call);
        }
        var labels = new TreeSet<String>();
        labels.add(call.parameter("tag"));
        labels.add(call.header(ConfigRequests.TAG_HEADER));
        labels.remove("");
        String address = call.client().address();
        var client = new ConfigClient(address, address, "", labels);
        return configs.find(caller(call), namespace(call), client, call.parameter("tag"))
                .thenApply(found -> found.map(answer).orElseGet(() -> missing(call)));
    }

    /// Version 3 of Nacos' API has this error in the body only.
    private static NacosHttpResponse missing(NacosHttpRequest call) {
        var answer = failure(
                new NacosError(404, "config data not exist"), call.path().contains("/v1/"));
        return call.path().contains("/v3/")
                ? new NacosHttpResponse(200, answer.type(), answer.body(), Map.of())
                : answer;
    }

    private static NacosHttpResponse plain(NacosConfigFile file) {
        var text = NacosHttpResponse.text(200, file.text());
        var headers = new TreeMap<>(Map.of("Content-MD5", file.md5(), "Config-Type", file.type()));
        if (!file.dataKey().isEmpty()) {
            headers.put("Encrypted-Data-Key", file.dataKey());
        }
        return new NacosHttpResponse(text.status(), text.type(), text.body(), headers);
    }

    private static NacosHttpResponse described(NacosConfigFile file) {
        return NacosHttpResponse.result(ConfigRequests.response(file));
    }

    private CompletableFuture<NacosHttpResponse> publish(NacosHttpRequest call, NacosHttpResponse done) {
        call.refuse("use the header betaIps, or the parameter tag", "grayName", "grayRuleExp", "betaIps");
        call.refuse("send it as a header", "casMd5");
        call.refuse("use `ctl config import`", "import", "clone");
        if (call.isSet("beta") && call.header("betaIps").isBlank()) {
            throw new IllegalArgumentException("a beta release needs the header betaIps");
        }
        var publication = new Publication(
                call.parameter("content"),
                call.parameter("type"),
                call.parameter("appName"),
                call.parameter("encryptedDataKey"),
                call.header("betaIps"),
                call.parameter("tag"),
                call.header("casMd5"),
                call.parameter("desc"));
        return configs.publish(caller(call), namespace(call), publication).thenApply(_ -> done);
    }

    private CompletableFuture<NacosHttpResponse> remove(NacosHttpRequest call, NacosHttpResponse done) {
        call.refuse("name one file with dataId and group, and a tag with tag", "delType", "grayName");
        if (call.isSet("beta")) {
            // Nacos sends this form also in version 1 of the API.
            return configs.endBeta(caller(call), namespace(call), "").thenApply(_ -> NacosHttpResponse.result(true));
        }
        return configs.remove(caller(call), namespace(call), call.parameter("tag"), "")
                .thenApply(_ -> done);
    }

    private CompletableFuture<NacosHttpResponse> instances(
            NacosHttpRequest call, Function<ServiceInfo, NacosHttpResponse> answer) {
        return naming.instances(
                        caller(call),
                        call.parameter("namespaceId"),
                        call.parameter("groupName"),
                        call.parameter("serviceName"),
                        call.parameter("clusters", "clusterName"),
                        call.isSet("healthyOnly"))
                .thenApply(answer);
    }

    /// With HTTP, Nacos has the group in front of the name.
    private static ServiceInfo grouped(ServiceInfo service) {
        service.setName(NamingUtils.getGroupedName(service.getName(), service.getGroupName()));
        return service;
    }
}
