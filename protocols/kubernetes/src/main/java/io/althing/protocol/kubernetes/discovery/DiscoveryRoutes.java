package io.althing.protocol.kubernetes.discovery;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.althing.feature.kubernetes.api.ObjectApis;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.openapi.OpenApiDocuments;
import io.althing.feature.kubernetes.resource.Resource;
import io.althing.node.Member;
import io.althing.platform.address.AdvertisedPort;
import io.althing.platform.endpoint.ServerAddress;
import io.althing.platform.permission.RouteAccess;
import io.althing.platform.read.ReadQueue;
import io.althing.protocol.kubernetes.http.KubernetesCall;
import io.althing.protocol.kubernetes.http.KubernetesRoute;
import io.althing.protocol.kubernetes.http.ResourceHandler;
import io.althing.protocol.kubernetes.http.ResourcePath;
import io.althing.protocol.kubernetes.http.ResponseFormat;
import io.althing.protocol.kubernetes.http.StatusResponses;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Serves the version, the health checks, discovery and OpenAPI.
public final class DiscoveryRoutes {
    private static final String V2_PROTOBUF = "application/com.github.proto-openapi.spec.v2";
    private static final Set<String> AGGREGATED =
            Set.of("apidiscovery.k8s.io/v2/APIGroupDiscoveryList", "apidiscovery.k8s.io/v2beta1/APIGroupDiscoveryList");

    private record Schemas(List<Resource> resources, OpenApiDocuments documents) {}

    private final AdvertisedPort port;
    private final Member member;
    private final ObjectApis apis;
    private final List<ResourceHandler> handlers;
    private final List<Resource> unstored;
    private final ReadQueue queue;
    private volatile @Nullable Schemas schemas;

    /// @param unstored the kinds that handlers serve without storing them, and that OpenAPI should
    ///     describe too
    /// @param queue the queue on which the OpenAPI documents are built
    public DiscoveryRoutes(
            Member member,
            AdvertisedPort port,
            ObjectApis apis,
            List<ResourceHandler> handlers,
            List<Resource> unstored,
            ReadQueue queue) {
        this.port = port;
        this.member = member;
        this.apis = apis;
        this.handlers = handlers;
        this.unstored = unstored;
        this.queue = queue;
    }

    public List<KubernetesRoute> routes() {
        return List.of(
                new KubernetesRoute("GET", "/version/{*}", RouteAccess.PUBLIC, DiscoveryRoutes::version),
                new KubernetesRoute("GET", "/livez/{*}", RouteAccess.PUBLIC, call -> health(call, true)),
                new KubernetesRoute("GET", "/healthz/{*}", RouteAccess.PUBLIC, call -> health(call, isReady())),
                new KubernetesRoute("GET", "/readyz/{*}", RouteAccess.PUBLIC, this::readiness),
                new KubernetesRoute("GET", "/openapi/{*}", RouteAccess.USER, this::openApi));
    }

    private static void version(KubernetesCall call) {
        call.respond(
                200,
                ResponseFormat.PLAIN,
                ObjectJson.object()
                        .put("major", "1")
                        .put("minor", "34")
                        .put("gitVersion", "v1.34.0+althing")
                        .put("gitCommit", "")
                        .put("gitTreeState", "")
                        .put("buildDate", "1970-01-01T00:00:00Z")
                        .put("goVersion", "")
                        .put("compiler", "javac")
                        .put("platform", "java/" + Runtime.version().feature()));
    }

    private boolean isReady() {
        return member.isCaughtUp() && member.status().leaderId() != 0;
    }

    private void readiness(KubernetesCall call) {
        String whyAvoided = member.condition().warmth().whyAvoided();
        if (call.path().equals("/readyz/primary") && !member.isPrimary()) {
            whyAvoided = "this cluster is not the primary";
        }
        if (whyAvoided.isEmpty()) {
            health(call, isReady());
        } else {
            call.respond(503, "text/plain; charset=utf-8", whyAvoided.getBytes(UTF_8));
        }
    }

    private static void health(KubernetesCall call, boolean isWell) {
        call.respond(
                isWell ? 200 : 503,
                "text/plain; charset=utf-8",
                (isWell ? "ok" : "this member has no leader").getBytes(UTF_8));
    }

    /// Serves a path below `/api` or `/apis` that names no resource.
    public void discover(KubernetesCall call, ResourcePath path) {
        boolean isRoot = path.group().isEmpty() && path.version().isEmpty();
        boolean isCore = !call.path().startsWith("/apis");
        var format = ResponseFormat.choose(call.header("Accept"), isRoot ? AGGREGATED : Set.of());
        var documents = new DiscoveryDocuments(
                apis.forUser(call.user()).latestResources().join(), handlers);
        if (!format.as().isEmpty()) {
            String type = format.mediaType() + ";g=" + format.group() + ";v=" + format.version() + ";as=" + format.as();
            call.respondCacheable(type, ObjectJson.bytes(documents.aggregated(format.apiVersion(), isCore)));
        } else if (isRoot) {
            String address =
                    port.own(call.route()).map(ServerAddress::authority).orElse("");
            call.respond(200, format, isCore ? DiscoveryDocuments.coreVersions(address) : documents.groupList());
        } else {
            call.respond(
                    200,
                    format,
                    path.version().isEmpty()
                            ? documents.group(path.group())
                            : documents.resourceList(path.group(), path.version()));
        }
    }

    private void openApi(KubernetesCall call) {
        List<Resource> resources = apis.forUser(call.user()).latestResources().join();
        Schemas known = schemas;
        if (known == null || !known.resources().equals(resources)) {
            known = new Schemas(
                    resources,
                    new OpenApiDocuments(
                            Stream.concat(unstored.stream(), resources.stream()).toList()));
            schemas = known;
        }
        OpenApiDocuments documents = known.documents();
        String path = call.path().substring("/openapi".length());
        boolean isProtobuf = path.equals("/v2") && call.header("Accept").startsWith(V2_PROTOBUF);
        if (!isProtobuf) {
            ResponseFormat.choose(call.header("Accept"), Set.of());
        }
        byte[] document = queue.submit(call.user().caller(), 0, () -> switch (path) {
                    case "/v2" -> isProtobuf ? documents.v2Protobuf() : documents.v2();
                    case "/v3", "/v3/" -> documents.v3Index();
                    default -> documents.v3(path.replaceFirst("^/v3/", "")).orElseThrow(StatusResponses::unknownPath);
                })
                .join();
        call.respondCacheable(isProtobuf ? V2_PROTOBUF + ".v1.0+protobuf" : ResponseFormat.JSON, document);
    }
}
