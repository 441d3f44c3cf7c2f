package io.althing.protocol.kubernetes;

import io.althing.feature.kubernetes.api.ObjectApis;
import io.althing.feature.kubernetes.rbac.Authorization;
import io.althing.node.Member;
import io.althing.platform.Protocol;
import io.althing.platform.ProtocolContext;
import io.althing.platform.address.Addresses;
import io.althing.platform.endpoint.HttpEndpoint;
import io.althing.platform.endpoint.HttpRoute;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.permission.RouteAccess;
import io.althing.platform.read.ReadQueue;
import io.althing.protocol.kubernetes.coordination.LockObjects;
import io.althing.protocol.kubernetes.discovery.DiscoveryRoutes;
import io.althing.protocol.kubernetes.http.BodyReader;
import io.althing.protocol.kubernetes.http.CallsInProgress;
import io.althing.protocol.kubernetes.http.KubernetesCall;
import io.althing.protocol.kubernetes.http.KubernetesRoute;
import io.althing.protocol.kubernetes.http.KubernetesRouter;
import io.althing.protocol.kubernetes.http.ResourceHandler;
import io.althing.protocol.kubernetes.http.ResourcePath;
import io.althing.protocol.kubernetes.http.StatusResponses;
import io.althing.protocol.kubernetes.identity.KubeconfigRoute;
import io.althing.protocol.kubernetes.identity.PodConnections;
import io.althing.protocol.kubernetes.identity.RequestUsers;
import io.althing.protocol.kubernetes.identity.Reviews;
import io.althing.protocol.kubernetes.identity.SignedTokens;
import io.althing.protocol.kubernetes.logs.PodLogs;
import io.althing.protocol.kubernetes.logs.PodProxy;
import io.althing.protocol.kubernetes.logs.PodSessions;
import io.althing.protocol.kubernetes.objects.CollectionReads;
import io.althing.protocol.kubernetes.objects.ResourceRoutes;
import io.althing.store.auth.AuthState;
import io.althing.store.data.Limit;
import io.althing.store.memory.HeapShare;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// Serves the API of Kubernetes.
final class KubernetesProtocol implements Protocol {
    @Limit(
            of = "body of a request to Kubernetes' API",
            per = Limit.Per.REQUEST,
            unit = Limit.Unit.BYTES,
            beyond = "status 413")
    private static final int BODY_BYTES_MAX = 3 << 20;

    private static final String TOO_LARGE = """
            {"kind":"Status","apiVersion":"v1","metadata":{},"status":"Failure","reason":"RequestEntityTooLarge",\
            "code":413,"message":"limit is %s bytes: divide the object, or keep its data elsewhere"}
            """.formatted(BODY_BYTES_MAX);

    private static final int PARSING_THREADS = 2;
    private static final int PARSING_WAITING_MAX = 1_024;

    private final CallsInProgress calls;
    private final KubernetesRouter router;
    private final KubeconfigRoute kubeconfig;

    KubernetesProtocol(ProtocolContext context) {
        Member member = context.member();
        ObjectApis apis = ObjectApis.of(context);
        Supplier<AuthState> auth = () -> member.store().auth();
        var authorization = new Authorization(auth, apis.local());
        var tokens = new SignedTokens(auth, member::tokenTime, apis.local());
        var users = new RequestUsers(member, context.authentication("kubernetes"), tokens, authorization);
        ReadQueue parsing = context.newRequestQueue("kubernetes-parsing", PARSING_THREADS, PARSING_WAITING_MAX);
        var bodies = new BodyReader(parsing);
        var reads = new CollectionReads(member, authorization);

        List<ResourceHandler> handlers =
                new ArrayList<>(new Reviews(apis, authorization, users, tokens, bodies).handlers());
        handlers.addAll(LockObjects.handlers(context, reads));

        handlers.add(new PodLogs(context, authorization).handler());
        handlers.addAll(new PodSessions(context, authorization).handlers());
        handlers.addAll(new PodProxy(context, authorization).handlers());
        var discovery = new DiscoveryRoutes(
                member, Addresses.of(context).port("kubernetes"), apis, handlers, LockObjects.KINDS, parsing);
        var resources = new ResourceRoutes(context, users, bodies, reads, handlers);
        List<KubernetesRoute> routes = new ArrayList<>(discovery.routes());
        for (String pattern : List.of("/api/{*}", "/apis/{*}")) {
            for (String method : List.of("GET", "POST", "PUT", "PATCH", "DELETE")) {
                routes.add(new KubernetesRoute(
                        method, pattern, RouteAccess.USER, call -> serve(call, discovery, resources)));
            }
        }
        this.calls = new CallsInProgress(context.member().memory(HeapShare.WORK));
        this.router = new KubernetesRouter(
                routes,
                context.blockingExecutor(),
                calls,
                users::identify,
                new PodConnections(context)::serveAnnouncement);
        this.kubeconfig = new KubeconfigRoute(context, tokens);
    }

    private static void serve(KubernetesCall call, DiscoveryRoutes discovery, ResourceRoutes resources) {
        ResourcePath path = ResourcePath.parse(call.path());
        if (!path.plural().isEmpty()) {
            resources.serve(call, path);
        } else if (call.method().equals("GET")) {
            discovery.discover(call, path);
        } else {
            throw StatusResponses.methodNotAllowed("this path has only the method GET");
        }
    }

    @Override
    public List<HttpEndpoint> httpEndpoints() {
        return List.of(new HttpEndpoint(
                KubernetesProtocolModule.LISTEN_URLS,
                BODY_BYTES_MAX,
                router::accept,
                router.routes(),
                true,
                TOO_LARGE));
    }

    @Override
    public List<HttpRoute> httpRoutes() {
        return List.of(kubeconfig.route());
    }

    @Override
    public void writeMetrics(PrometheusText out) {
        calls.writeMetrics(out);
    }

    @Override
    public void drain() {
        calls.drain();
    }
}
