package io.althing.protocol.kubernetes.objects;

import io.althing.feature.kubernetes.api.ListOptions;
import io.althing.feature.kubernetes.api.ListPart;
import io.althing.feature.kubernetes.api.ObjectApi;
import io.althing.feature.kubernetes.api.ObjectApis;
import io.althing.feature.kubernetes.api.ObjectWatch;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.UserInfo;
import io.althing.feature.kubernetes.rbac.AccessRequest;
import io.althing.feature.kubernetes.resource.ObjectWrite;
import io.althing.feature.kubernetes.resource.Resource;
import io.althing.node.Member;
import io.althing.platform.ProtocolContext;
import io.althing.platform.usage.WatchCounter;
import io.althing.protocol.kubernetes.http.BodyReader;
import io.althing.protocol.kubernetes.http.KubernetesCall;
import io.althing.protocol.kubernetes.http.ResourceHandler;
import io.althing.protocol.kubernetes.http.ResourcePath;
import io.althing.protocol.kubernetes.http.StatusResponses;
import io.althing.protocol.kubernetes.identity.RequestUsers;
import io.althing.store.cluster.RequestOrigin;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/// Authorizes a request for a resource, and dispatches it to the handler for its verb.
public final class ResourceRoutes {
    private static final Set<String> INTERACTIVE = Set.of("attach", "proxy");
    private static final Set<String> SESSIONS = Set.of("exec", "portforward");
    private static final Pattern ONE_NAME = Pattern.compile("(?:^|,)metadata\\.name==?([^,\\\\=/]+)(?:,|$)");

    private final ProtocolContext context;
    private final RequestUsers users;
    private final BodyReader bodies;
    private final CollectionReads reads;
    private final List<ResourceHandler> handlers;
    private final ObjectApis apis;

    public ResourceRoutes(
            ProtocolContext context,
            RequestUsers users,
            BodyReader bodies,
            CollectionReads reads,
            List<ResourceHandler> handlers) {
        this.context = context;
        this.users = users;
        this.bodies = bodies;
        this.reads = reads;
        this.handlers = handlers;
        this.apis = ObjectApis.of(context);
    }

    /// Returns the permission that a request needs. The history of an object needs the same as
    /// reading it, and a restore the same as an update.
    public static AccessRequest accessOf(KubernetesCall call, ResourcePath path) {
        String verb = verbOf(call, path);
        String name = path.name();
        String fields = call.parameter("fieldSelector");
        if (name.isEmpty() && (verb.equals("list") || verb.equals("watch")) && !fields.contains("\\")) {
            name = ONE_NAME.matcher(fields)
                    .results()
                    .findFirst()
                    .map(match -> match.group(1))
                    .orElse("");
        }
        String namespace = path.isOf(ApiResource.NAMESPACES) ? path.name() : path.namespace();
        boolean isRestore = path.subresource().equals("restore") && verb.equals("create");
        String subresource = isRestore || path.subresource().equals("history") ? "" : path.subresource();
        return new AccessRequest(
                isRestore ? "update" : verb, path.group(), path.plural(), subresource, namespace, name);
    }

    private static String verbOf(KubernetesCall call, ResourcePath path) {
        if (path.isOf(ApiResource.PODS) && SESSIONS.contains(path.subresource())) {
            // A WebSocket begins with GET, but a user who may only read must not run commands.
            return "create";
        }
        boolean isCollection = path.name().isEmpty();
        return switch (call.method()) {
            case "POST" -> "create";
            case "PUT" -> "update";
            case "PATCH" -> "patch";
            case "DELETE" -> isCollection ? "deletecollection" : "delete";
            default ->
                path.isWatch() || call.flag("watch") && path.subresource().isEmpty()
                        ? "watch"
                        : isCollection ? "list" : "get";
        };
    }

    public void serve(KubernetesCall call, ResourcePath path) {
        AccessRequest access = accessOf(call, path);
        ObjectActivity.report(call, path, access);
        users.require(call, access);
        if (path.subresource().equals("restore")) {
            // A restore also needs the permission to read, because its response contains an object that the client
            // did not send.
            users.require(
                    call,
                    new AccessRequest("get", access.group(), access.plural(), "", access.namespace(), access.name()));
        }
        String verb = verbOf(call, path);
        for (ResourceHandler each : handlers) {
            if (path.isOf(each.type()) && path.subresource().equals(each.subresource())) {
                check(path, each.type(), verb, each.verbs());
                each.handler().accept(call, path);
                return;
            }
        }
        if (INTERACTIVE.contains(path.subresource()) && path.group().isEmpty()) {
            throw StatusResponses.methodNotAllowed(
                    "Althing serves neither attach nor the proxy of a node: use `kubectl "
                            + "logs`, `kubectl exec` or `kubectl port-forward`");
        }
        ObjectApi api = apis.forUser(withOrigin(call));
        Resource resource =
                api.resolve(path.group(), path.version(), path.plural()).join();
        resource.deprecation().ifPresent(call::warn);
        check(path, resource.type(), verb, verbsOf(resource, path.subresource()));
        if (verb.equals("list") || verb.equals("watch")) {
            try (WatchCounter counter = context.userMeters().watchCounter()) {
                if (verb.equals("watch")) {
                    counter.add(call.user().caller());
                }
                reads.serve(call, path, new StoredObjects(resource, api, path.namespace()));
            }
            return;
        }
        call.hold(memoryOf(resource, path, verb));
        var view = new ObjectView(
                call,
                resource,
                Set.of("", "status").contains(path.subresource()),
                context.member().majorityClock());
        var writes = new ObjectWrites(call, path, resource, api, bodies, view);
        switch (verb) {
            case "create" -> writes.create();
            case "update" -> writes.update();
            case "patch" -> writes.patch();
            case "delete" -> writes.delete();
            case "deletecollection" -> writes.deleteCollection();
            default ->
                call.respond(
                        200,
                        view.format(),
                        view.one(api.get(resource.type(), path.namespace(), path.name(), path.subresource())
                                .join()));
        }
    }

    /// Estimates the memory for the parsed trees of the stored objects that a request reads.
    private long memoryOf(Resource resource, ResourcePath path, String verb) {
        if (verb.equals("deletecollection") || Set.of("history", "restore").contains(path.subresource())) {
            return ObjectWrites.UNKNOWN_OBJECTS_BYTES;
        }
        return path.name().isEmpty()
                ? 0
                : (verb.equals("get") ? 2 : BodyReader.COPIES)
                        * apis.memoryOf(resource.storedType(), path.namespace(), path.name());
    }

    /// Returns the user with the origin of the request attached. The audit log needs the origin for
    /// writes that change rules, such as writes of roles.
    private UserInfo withOrigin(KubernetesCall call) {
        UserInfo user = call.user();
        Member member = context.member();
        var origin = new RequestOrigin(
                member.majorityClock().millis(),
                member.status().memberId(),
                call.client().address());
        return new UserInfo(user.caller().withOrigin(origin), user.name(), user.groups());
    }

    private static List<String> verbsOf(Resource resource, String subresource) {
        boolean isNamespace = resource.type().equals(ApiResource.NAMESPACES);
        return switch (subresource) {
            case "" ->
                List.of(
                        "create",
                        "delete",
                        isNamespace ? "delete" : "deletecollection",
                        "get",
                        "list",
                        "patch",
                        "update",
                        "watch");
            case "status" -> resource.hasStatus() ? List.of("get", "patch", "update") : List.of();
            case "scale" -> resource.scale().isPresent() ? List.of("get", "patch", "update") : List.of();
            case "approval" ->
                resource.type().equals(ApiResource.SIGNING_REQUESTS) ? List.of("get", "patch", "update") : List.of();
            case ObjectWrite.EPHEMERAL_CONTAINERS ->
                resource.type().equals(ApiResource.PODS) ? List.of("get", "patch", "update") : List.of();
            case "finalize" -> isNamespace ? List.of("update") : List.of();
            case "binding", "eviction" -> resource.type().equals(ApiResource.PODS) ? List.of("create") : List.of();
            case "history" -> List.of("get");
            case "restore" -> List.of("create");
            default -> List.of();
        };
    }

    /// Checks that the path and the verb fit the resource. In particular, a cluster-scoped kind
    /// must not be reached through a namespace, because the bindings of that namespace would then
    /// apply.
    private static void check(ResourcePath path, ApiResource type, String verb, List<String> verbs) {
        boolean hasNamespace = !path.namespace().isEmpty();
        if (verbs.isEmpty()
                || (type.isNamespaced() ? !hasNamespace && !path.name().isEmpty() : hasNamespace)) {
            throw StatusResponses.unknownPath();
        }
        boolean fitsPath = switch (verb) {
            case "create" ->
                path.name().isEmpty() == path.subresource().isEmpty() && hasNamespace == type.isNamespaced();
            case "update", "patch" -> !path.name().isEmpty();
            case "deletecollection" -> hasNamespace == type.isNamespaced();
            default -> true;
        };
        if (!fitsPath || !verbs.contains(verb)) {
            throw StatusResponses.methodNotAllowed("the server does not allow this method on the requested resource");
        }
    }

    private record StoredObjects(Resource resource, ObjectApi api, String namespace) implements ObjectSource {
        @Override
        public CompletableFuture<ListPart> list(ListOptions options) {
            return api.list(resource.type(), namespace, options);
        }

        @Override
        public CompletableFuture<ObjectWatch> watch(ListOptions options) {
            return api.watch(resource.type(), namespace, options);
        }
    }
}
