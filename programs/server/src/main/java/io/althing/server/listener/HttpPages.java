package io.althing.server.listener;

import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.node.condition.ApplyHealth;
import io.althing.node.condition.DiskState;
import io.althing.platform.concurrent.Background;
import io.althing.platform.endpoint.ClientConnection;
import io.althing.platform.endpoint.HttpRouter;
import io.althing.platform.endpoint.RoutePattern;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.gateway.JsonGateway;
import io.althing.platform.permission.RouteAccess;
import io.althing.platform.read.ReadQueue;
import io.althing.platform.waiting.ClientGate;
import io.althing.server.telemetry.DebugVars;
import io.althing.server.telemetry.EtcdMetrics;
import io.althing.server.telemetry.MetricsAccess;
import io.althing.server.telemetry.MetricsPage;
import io.althing.store.auth.Caller;
import io.althing.store.cluster.MemberAlarm;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Serves the pages for monitoring: version, health checks, metrics and debug variables. A response
/// may be delivered later, from another thread.
final class HttpPages {
    private static final String LIVE = "/livez";
    private static final List<String> READY_CHECKS =
            List.of("data_corruption", "serializable_read", "linearizable_read", "non_learner");

    /// A check of `/readyz` that etcd lacks. It is listed only while it fails.
    private static final String WARM_CHECK = "warm";

    /// `/readyz/primary` adds this check to all others, for load balancers in front of two sites.
    private static final String PRIMARY_CHECK = "primary";

    private static final RangeQuery PROBE = RangeQuery.of(KeyRange.single(Bytes.utf8("health")));
    static final String JSON = "application/json";
    static final String TEXT = "text/plain; charset=utf-8";

    /// A page ready to be sent.
    record Page(HttpResponseStatus status, String contentType, String body) {}

    private record Check(String name, String failure) {
        boolean isOk() {
            return failure.isEmpty();
        }
    }

    private record Request(QueryStringDecoder url, HttpHeaders headers, ClientConnection client) {}

    private record Route(String method, String pattern, RouteAccess access, BiConsumer<Request, Consumer<Page>> handler)
            implements RoutePattern {}

    private final HttpRouter<Route> router = new HttpRouter<>(List.of(
            ofPublic("/version", this::version),
            new Route("GET", "/metrics", RouteAccess.FILTERED, this::metrics),
            ofPublic("/debug/vars", this::variables),
            ofPublic("/health", this::health),
            ofPublic(LIVE + "/{*}", (url, reply) -> probe(url, LIVE, List.of("serializable_read"), reply)),
            ofPublic("/readyz/{*}", (url, reply) -> probe(url, "/readyz", READY_CHECKS, reply))));

    private final MetricsAccess metricsAccess;
    private final Member member;
    private final String version;
    private final MetricsPage metrics;
    private final ReadQueue scrapes;
    private final EtcdMetrics etcdMetrics;
    private final ClientGate gate;

    /// Creates the pages of a member.
    ///
    /// @param scrapes builds the page of metrics, which may read from the disk
    /// @param etcdMetrics counts the results of health checks
    HttpPages(
            Member member,
            String version,
            MetricsPage metrics,
            ReadQueue scrapes,
            MetricsAccess metricsAccess,
            EtcdMetrics etcdMetrics,
            ClientGate gate) {
        this.gate = gate;
        this.metricsAccess = metricsAccess;
        this.etcdMetrics = etcdMetrics;
        this.member = member;
        this.version = version;
        this.metrics = metrics;
        this.scrapes = scrapes;
    }

    /// Returns the routes of the pages, each with the access that it requires.
    List<? extends RoutePattern> routes() {
        return router.routes();
    }

    boolean serves(String path) {
        return router.find("GET", path) instanceof HttpRouter.Found<Route>;
    }

    void get(HttpRequest http, ClientConnection client, Consumer<Page> reply) {
        QueryStringDecoder url =
                QueryStringDecoder.builder().semicolonIsNormalChar(true).build(http.uri());
        if (router.find("GET", url.path()) instanceof HttpRouter.Found<Route> found) {
            found.route().handler.accept(new Request(url, http.headers(), client), reply);
        } else {
            reply.accept(notFound());
        }
    }

    private static Route ofPublic(String pattern, BiConsumer<QueryStringDecoder, Consumer<Page>> handler) {
        return new Route("GET", pattern, RouteAccess.PUBLIC, (request, reply) -> handler.accept(request.url, reply));
    }

    private void version(QueryStringDecoder request, Consumer<Page> reply) {
        String cluster = version.replaceAll("^(\\d+\\.\\d+)\\..*$", "$1.0");
        reply.accept(new Page(
                HttpResponseStatus.OK,
                JSON,
                "{\"etcdserver\":\"" + version + "\",\"etcdcluster\":\"" + cluster + "\",\"storage\":\"" + cluster
                        + "\"}"));
    }

    private void metrics(Request request, Consumer<Page> reply) {
        Background.logFailure(metricsAccess
                .audienceOf(request.headers, request.client)
                .thenCompose(audience -> scrapes.submit(
                        audience instanceof MetricsAccess.Audience.OfTeam of ? of.caller() : Caller.ANONYMOUS,
                        0,
                        () -> metricsAccess.filterFor(audience).apply(metrics.text())))
                .whenComplete((text, failure) -> reply.accept(
                        failure == null
                                ? new Page(HttpResponseStatus.OK, "text/plain; version=0.0.4; charset=utf-8", text)
                                : metricsFailure(failure))));
    }

    private static Page metricsFailure(Throwable failure) {
        return switch (RequestErrors.kindOf(failure)) {
            case UNAUTHENTICATED ->
                new Page(HttpResponseStatus.UNAUTHORIZED, TEXT, RequestErrors.messageOf(failure) + "\n");
            case RESOURCE_EXHAUSTED ->
                new Page(HttpResponseStatus.TOO_MANY_REQUESTS, TEXT, RequestErrors.messageOf(failure) + "\n");
            default -> new Page(HttpResponseStatus.INTERNAL_SERVER_ERROR, TEXT, "the metrics cannot be read\n");
        };
    }

    private void variables(QueryStringDecoder request, Consumer<Page> reply) {
        reply.accept(new Page(HttpResponseStatus.OK, JSON, DebugVars.of(member.status())));
    }

    /// Returns the 404 response for an unknown gateway path. It suggests a similar path if there is
    /// one, and otherwise equals the response of etcd's gateway.
    ///
    /// @param gateway the JSON gateway; null if it is disabled
    static Page noSuchCall(@Nullable JsonGateway gateway, String path) {
        String body = Optional.ofNullable(gateway)
                .flatMap(served -> served.unknownPathError(path))
                .orElse("{\"code\":5,\"message\":\"Not Found\",\"details\":[]}");
        return new Page(HttpResponseStatus.NOT_FOUND, JSON, body);
    }

    static Page notFound() {
        return new Page(HttpResponseStatus.NOT_FOUND, TEXT, "404 page not found\n");
    }

    private static boolean has(QueryStringDecoder request, String name, String value) {
        return request.parameters().getOrDefault(name, List.of()).contains(value);
    }

    private void health(QueryStringDecoder request, Consumer<Page> reply) {
        Optional<String> alarm = member.store().alarms().stream()
                // Ignore DIVERGED: the member that has diverged does not serve, and the other members are healthy.
                .filter(each -> each.kind() != MemberAlarm.Kind.DIVERGED)
                .filter(each -> each.kind() != MemberAlarm.Kind.DISK_FULL
                        || each.memberId() == member.status().memberId()
                        || member.store().fullDisks().refusesNewData())
                .map(HttpPages::name)
                .filter(name -> !has(request, "exclude", name))
                .findFirst();
        if (alarm.isPresent()) {
            reply.accept(healthPage("ALARM " + alarm.get()));
        } else if (has(request, "serializable", "true") || !applyFailure().isEmpty()) {
            afterLocalRead(() -> reply.accept(healthPage(applyFailure())));
        } else if (member.status().leaderId() == 0) {
            reply.accept(healthPage("RAFT NO LEADER"));
        } else if (!gate.isOpen()) {
            reply.accept(healthPage("STARTING"));
        } else {
            linearizableRead(failure -> reply.accept(healthPage(failure.isEmpty() ? "" : "RANGE ERROR:" + failure)));
        }
    }

    private static String name(MemberAlarm memberAlarm) {
        return switch (memberAlarm.kind()) {
            case NO_SPACE, QUOTA_FULL, DISK_FULL -> "NOSPACE";
            case CORRUPT -> "CORRUPT";
            case DIVERGED -> "DIVERGED";
        };
    }

    private Page healthPage(String reason) {
        boolean isHealthy = reason.isEmpty();
        etcdMetrics.countHealthCheck(isHealthy);
        return new Page(
                isHealthy ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE, JSON, healthJson(reason));
    }

    /// Returns the body of `/health`. An empty reason means that the member is healthy.
    static String healthJson(String reason) {
        return "{\"health\":\"" + reason.isEmpty() + "\",\"reason\":\"" + reason + "\"}";
    }

    private void probe(QueryStringDecoder request, String root, List<String> all, Consumer<Page> reply) {
        List<String> names = new ArrayList<>(all);
        boolean wantsPrimary = request.path().equals("/readyz/" + PRIMARY_CHECK);
        if (wantsPrimary) {
            names.add(PRIMARY_CHECK);
        }
        if (!wantsPrimary && request.path().length() > root.length()) {
            String only = request.path().substring(root.length() + 1);
            if (!all.contains(only)) {
                reply.accept(notFound());
                return;
            }
            names.retainAll(List.of(only));
        } else if (!root.equals(LIVE) && member.condition().warmth().state().isAvoided()) {
            names.add(WARM_CHECK);
        }
        names.removeAll(request.parameters().getOrDefault("exclude", List.of()));
        boolean isVerbose = request.parameters().containsKey("verbose");
        boolean isSick = member.condition().disk().state != DiskState.OK
                || !applyFailure().isEmpty();
        if (names.containsAll(READY_CHECKS) && isSick) {
            // Skip the reads, because they may wait for the disk or for apply, and the probe fails anyway.
            names.remove("linearizable_read");
            reply.accept(probePage(root, names, "", isVerbose));
        } else if (names.contains("linearizable_read")) {
            linearizableRead(failure -> reply.accept(probePage(root, names, failure, isVerbose)));
        } else if (names.contains("serializable_read")) {
            afterLocalRead(() -> reply.accept(probePage(root, names, "", isVerbose)));
        } else {
            reply.accept(probePage(root, names, "", isVerbose));
        }
    }

    private Page probePage(String root, List<String> names, String readFailure, boolean isVerbose) {
        List<Check> checks =
                names.stream().map(name -> check(root, name, readFailure)).toList();
        boolean isOk = checks.stream().allMatch(Check::isOk);
        StringBuilder body = new StringBuilder();
        if (isVerbose || !isOk) {
            for (Check check : checks) {
                body.append(check.isOk() ? "[+]" : "[-]").append(check.name);
                body.append(check.isOk() ? " ok" : " failed: " + check.failure).append('\n');
            }
        }
        body.append(isOk ? "ok\n" : "check failed\n");
        return new Page(isOk ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE, TEXT, body.toString());
    }

    private Check check(String root, String name, String readFailure) {
        return new Check(
                name,
                switch (name) {
                    case "linearizable_read" -> readFailure;
                    // The liveness probe passes before the member has caught up, because a restart does not help a
                    // member that waits for a quorum.
                    case "serializable_read" -> root.equals(LIVE) ? whyNotAlive() : whyNotReady();
                    case "data_corruption" ->
                        member.store().alarms().stream()
                                .filter(memberAlarm -> memberAlarm.kind() == MemberAlarm.Kind.CORRUPT)
                                .findFirst()
                                .map(memberAlarm ->
                                        "alarm CORRUPT of member " + Long.toHexString(memberAlarm.memberId()))
                                .orElse("");
                    case "non_learner" -> member.status().isLearner() ? "this member is a learner" : "";
                    case PRIMARY_CHECK -> member.isPrimary() ? "" : "this cluster is not the primary";
                    case WARM_CHECK -> member.condition().warmth().whyAvoided();
                    default -> "";
                });
    }

    /// Returns why clients should not read from this member, or an empty string.
    private String whyNotReady() {
        if (!applyFailure().isEmpty()) {
            return applyFailure();
        }
        if (!member.isCaughtUp()) {
            return "this member has not caught up since its start";
        }
        DiskState disk = member.condition().disk().state;
        return disk == DiskState.OK ? gate.whyClosed() : disk.whyNotReady();
    }

    /// Returns why only a restart can help this member, or an empty string.
    /// A member that is held before a fatal command counts as alive, so that it stays up.
    private String whyNotAlive() {
        ApplyHealth health = member.condition().apply();
        if (health.stuckControllers.get() > 0) {
            return "a controller is stuck: see event=controller_stuck";
        }
        return health.isStuck ? applyFailure() : "";
    }

    /// Returns an error text if apply is stuck or held, and otherwise an empty string. A test
    /// read cannot detect this, because such a member still serves reads from its stale state.
    private String applyFailure() {
        return member.condition().apply().whyBlocked();
    }

    /// Runs `next` after the member has responded to a local read, so that the probe times out if
    /// the member hangs.
    ///
    /// A rejected read counts as a response, because a restart does not help against overload. The
    /// read is skipped if the member has not caught up: it would delay the read, and a restart
    /// would not help either.
    private void afterLocalRead(Runnable next) {
        if (member.isCaughtUp()) {
            member.readLocal(PROBE, _ -> next.run());
        } else {
            next.run();
        }
    }

    /// Performs a linearizable read. Passes the reason for its failure to `reply`, or an empty
    /// string if it succeeds.
    private void linearizableRead(Consumer<String> reply) {
        member.read(
                PROBE,
                outcome -> reply.accept(
                        switch (outcome) {
                            case Outcome.Answered<?> answered -> "";
                            // A standby refuses the read only after its own leader has confirmed it.
                            case Outcome.Unavailable<?>(var reason, var _, var _) ->
                                reason == Outcome.Reason.NOT_PRIMARY ? "" : reason.toString();
                        }));
    }
}
