package io.althing.protocol.nacos.http;

import io.althing.node.ClusterHealth;
import io.althing.node.Member;
import io.althing.platform.address.AdvertisedPort;
import io.althing.platform.endpoint.ServerAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/// Handles the health endpoints, which probes, load balancers and clients call to check a member.
record ProbeCalls(Member member, AdvertisedPort port) {
    /// A member in the list of nodes. The field names are those of Nacos' API.
    private record Node(String ip, int port, String address, String state, Map<String, String> extendInfo) {}

    List<NacosRoute> all() {
        return NacosRoute.all(List.of(
                NacosRoute.of(
                        "GET",
                        (call, _) -> nodes(call),
                        "/v2/core/cluster/node/list",
                        "/v3/admin/core/cluster/node/list"),
                probe(
                        call -> ok(call),
                        "/v1/console/health/liveness",
                        "/v2/console/health/liveness",
                        "/v3/console/health/liveness",
                        "/v3/admin/core/state/liveness"),
                probe(
                        call -> isReady() ? ok(call) : NacosHttpResponse.text(503, "the cluster has no leader"),
                        "/v1/console/health/readiness",
                        "/v2/console/health/readiness",
                        "/v3/console/health/readiness",
                        "/v3/admin/core/state/readiness"),
                probe(_ -> NacosHttpResponse.json(status()).withStatus(isReady() ? 200 : 503), "/actuator/health"),
                probe(call -> call.respond(state()), "/v1/console/server/state", "/v3/admin/core/state"),
                probe(
                        call -> call.respond(metrics()),
                        "/v1/ns/operator/metrics",
                        "/v2/ns/operator/metrics",
                        "/v3/admin/ns/ops/metrics")));
    }

    /// Lists the members, with the addresses at which this client reaches them.
    private CompletableFuture<NacosHttpResponse> nodes(NacosHttpRequest call) {
        String state = call.parameter("state").toUpperCase(Locale.ROOT);
        if (!state.matches("|STARTING|UP|SUSPICIOUS|DOWN|ISOLATION")) {
            throw new IllegalArgumentException("the parameter state must be a state of a node, such as UP or DOWN");
        }
        var health = new CompletableFuture<ClusterHealth>();
        member.health(health::complete);
        return health.thenApply(known -> call.respond(member.members().stream()
                .flatMap(each ->
                        port.anyOf(each, call.route()).map(at -> node(each, at, known.isAlive(each.id()))).stream())
                .filter(node -> node.state.startsWith(state) && node.address.startsWith(call.parameter("address")))
                .toList()));
    }

    private static Node node(Member.MemberView member, ServerAddress at, boolean isUp) {
        return new Node(at.urlHost(), at.port(), at.authority(), isUp ? "UP" : "DOWN", Map.of("name", member.name()));
    }

    private static NacosHttpResponse ok(NacosHttpRequest call) {
        return call.version() == 1 ? NacosHttpResponse.text(200, "OK") : NacosHttpResponse.result("ok");
    }

    private boolean isReady() {
        return member.status().leaderId() != 0;
    }

    private Map<String, String> status() {
        return Map.of("status", isReady() ? "UP" : "DOWN");
    }

    private Map<String, String> state() {
        var state = metrics();
        state.put("auth_enabled", Boolean.toString(member.store().auth().isEnabled()));
        return state;
    }

    /// Adds the field `server` to the status. `ctl migrate` checks it, so that it never writes to
    /// Nacos itself.
    private Map<String, String> metrics() {
        var metrics = new LinkedHashMap<>(status());
        metrics.put("server", "althing");
        return metrics;
    }

    private static Stream<NacosRoute> probe(Function<NacosHttpRequest, NacosHttpResponse> respond, String... paths) {
        return NacosRoute.open("GET", call -> CompletableFuture.completedFuture(respond.apply(call)), paths);
    }
}
