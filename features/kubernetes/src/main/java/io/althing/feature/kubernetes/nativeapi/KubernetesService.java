package io.althing.feature.kubernetes.nativeapi;

import static io.althing.platform.authentication.AuthenticationInterceptor.currentCaller;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.api.mapping.StageFailures;
import io.althing.api.v1.KubernetesGrpc;
import io.althing.api.v1.ListKindsRequest;
import io.althing.api.v1.ListKindsResponse;
import io.althing.api.v1.ListObjectsRequest;
import io.althing.api.v1.ListObjectsResponse;
import io.althing.api.v1.ObjectHistoryRequest;
import io.althing.api.v1.ObjectHistoryResponse;
import io.althing.api.v1.RestoreObjectRequest;
import io.althing.api.v1.RestoreObjectResponse;
import io.althing.api.v1.RolloutRequest;
import io.althing.api.v1.RolloutResponse;
import io.althing.feature.kubernetes.api.ListOptions;
import io.althing.feature.kubernetes.api.ListPart;
import io.althing.feature.kubernetes.api.ObjectApi;
import io.althing.feature.kubernetes.api.ObjectApis;
import io.althing.feature.kubernetes.api.WriteOptions;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.LabelSelector;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.UserInfo;
import io.althing.feature.kubernetes.rbac.AccessRequest;
import io.althing.feature.kubernetes.rbac.Authorization;
import io.althing.feature.kubernetes.resource.Resource;
import io.althing.feature.kubernetes.state.ObjectState;
import io.althing.feature.kubernetes.state.ObjectTables;
import io.althing.platform.ProtocolContext;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestException;
import io.althing.platform.grpc.PageLimit;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.platform.read.ReadPermission;
import io.althing.store.auth.Caller;
import io.althing.store.module.KeyspaceView;
import io.grpc.stub.StreamObserver;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/// Implements the gRPC service `althing.v1.Kubernetes`. It applies the same permissions as the
/// Kubernetes API.
public final class KubernetesService extends KubernetesGrpc.KubernetesImplBase {
    private final ProtocolContext context;

    public KubernetesService(ProtocolContext context) {
        this.context = context;
    }

    /// The context of one call: the user, and the API and the served resources for that user.
    private record Session(UserInfo user, ObjectApi api, Authorization authorization, List<Resource> served) {
        Resource resource(String name) {
            String wanted = name.toLowerCase(Locale.ROOT);
            return served.stream()
                    .filter(each -> Stream.concat(
                                    Stream.of(each.type().plural(), each.singular()), each.shortNames().stream())
                            .anyMatch(own -> wanted.equals(own)
                                    || wanted.equals(own + "." + each.type().group())))
                    .min(Comparator.comparing(each -> !each.type().equals(each.storedType())))
                    .orElseThrow(() -> new ApiStatusException(
                            404, "NotFound", "the server doesn't have a resource type \"" + name + "\""));
        }

        /// Throws unless the user may use the verb. Returns the namespace to use, which is empty
        /// for a cluster-scoped kind.
        String require(String verb, ApiResource type, String namespace, String name) {
            String own = type.isNamespaced() ? namespace : "";
            authorization.require(
                    user, AccessRequest.of(verb, type, type.equals(ApiResource.NAMESPACES) ? name : own, name));
            return own;
        }

        boolean mayList(ApiResource type, String namespace) {
            return authorization.allows(user, AccessRequest.of("list", type, namespace, ""));
        }
    }

    /// Creates a namespace as a caller who has all permissions, unless the namespace exists.
    public CompletableFuture<?> createNamespace(Caller caller, String name) {
        ObjectApis apis = ObjectApis.of(context);
        UserInfo user = new Authorization(context.member().store()::auth, apis.local()).userOf(caller);
        var namespace = ObjectJson.object().put("apiVersion", "v1").put("kind", "Namespace");
        namespace.putObject("metadata").put("name", name);
        return apis.forUser(user)
                .create(ApiResource.NAMESPACES, namespace, WriteOptions.by("althing"))
                .thenApply(_ -> true)
                .exceptionallyCompose(failure ->
                        StageFailures.cause(failure) instanceof ApiStatusException refusal && refusal.code() == 409
                                ? CompletableFuture.completedFuture(true)
                                : CompletableFuture.failedFuture(failure));
    }

    private <T> void serve(StreamObserver<T> call, Function<Session, CompletableFuture<T>> request) {
        UnaryResponses.respond(call, () -> {
            ObjectApis apis = ObjectApis.of(context);
            var authorization = new Authorization(context.member().store()::auth, apis.local());
            UserInfo user = authorization.userOf(currentCaller());
            ObjectApi api = apis.forUser(user);
            return api.latestResources()
                    .thenCompose(served -> request.apply(new Session(user, api, authorization, served)))
                    .exceptionallyCompose(KubernetesService::asNativeError);
        });
    }

    /// Translates a status of the Kubernetes API into an error of the native API.
    static <T> CompletableFuture<T> asNativeError(Throwable failure) {
        return CompletableFuture.failedFuture(
                StageFailures.cause(failure) instanceof ApiStatusException refusal
                        ? new RequestException(kindOf(refusal), "althing: " + refusal.getMessage())
                        : failure);
    }

    private static ErrorKind kindOf(ApiStatusException refusal) {
        return switch (refusal.code()) {
            case 400 -> ErrorKind.INVALID_ARGUMENT;
            case 401, 403 -> ErrorKind.PERMISSION_DENIED;
            case 404 -> ErrorKind.NOT_FOUND;
            case 410 -> ErrorKind.OUT_OF_RANGE;
            case 429 -> ErrorKind.RESOURCE_EXHAUSTED;
            case 503, 504 -> ErrorKind.UNAVAILABLE;
            default -> ErrorKind.FAILED_PRECONDITION;
        };
    }

    @Override
    public void kinds(ListKindsRequest request, StreamObserver<ListKindsResponse> call) {
        serve(
                call,
                session -> context.access(ObjectState.MACHINE)
                        .read(
                                session.user().caller(),
                                ReadPermission.ANY_USER,
                                keys -> kinds(session, request.getNamespace(), keys)));
    }

    private static ListKindsResponse kinds(Session session, String namespace, KeyspaceView keys) {
        var response = ListKindsResponse.newBuilder();
        for (ApiResource type :
                session.served().stream().map(Resource::storedType).distinct().toList()) {
            int count = (namespace.isEmpty()
                            ? ObjectTables.OBJECTS.where(type.group(), type.plural())
                            : ObjectTables.OBJECTS.where(type.group(), type.plural(), namespace))
                    .count(keys);
            if (count > 0 && session.mayList(type, namespace)) {
                response.addKindsBuilder()
                        .setResource(type.qualifiedPlural())
                        .setKind(type.kind())
                        .setCount(count);
            }
        }
        if (session.mayList(ApiResource.NAMESPACES, "")) {
            ObjectTables.OBJECTS
                    .where("", "namespaces")
                    .keys(keys, PageLimit.MAX)
                    .forEach(each -> response.addNamespaces(each.name()));
        }
        return response.build();
    }

    @Override
    public void list(ListObjectsRequest request, StreamObserver<ListObjectsResponse> call) {
        serve(call, session -> {
            Resource resource = session.resource(request.getResource());
            String namespace = session.require("list", resource.type(), request.getNamespace(), "");
            var options = ListOptions.selecting("", request.getFieldSelector())
                    .page(PageLimit.of(request.getLimit()), request.getPage());
            var response = ListObjectsResponse.newBuilder();
            resource.columns().forEach(each -> response.addColumns(each.name()));
            return each(
                            session.api().list(resource.type(), namespace, options),
                            object ->
                                    response.addObjects(ObjectViews.row(resource, object, System.currentTimeMillis())))
                    .thenApply(
                            last -> response.setNextPage(last.continueToken()).build());
        });
    }

    /// Passes each object of a list to an action, without collecting the objects. Returns the last
    /// chunk of the list.
    private static CompletableFuture<ListPart> each(CompletableFuture<ListPart> first, Consumer<ObjectNode> action) {
        return first.thenCompose(part -> {
            part.items().forEach(item -> action.accept(item.tree()));
            return part.next() == null
                    ? completedFuture(part)
                    : each(part.next().get(), action);
        });
    }

    @Override
    public void history(ObjectHistoryRequest request, StreamObserver<ObjectHistoryResponse> call) {
        serve(call, session -> {
            ApiResource type = session.resource(request.getResource()).type();
            String namespace = session.require("get", type, request.getNamespace(), request.getName());
            return session.api()
                    .history(type, namespace, request.getName(), request.getBefore(), PageLimit.of(request.getLimit()))
                    .thenApply(changes -> ObjectHistoryResponse.newBuilder()
                            .addAllChanges(changes.stream()
                                    .map(each -> ObjectViews.revision(type, each))
                                    .toList())
                            .build());
        });
    }

    @Override
    public void restore(RestoreObjectRequest request, StreamObserver<RestoreObjectResponse> call) {
        serve(call, session -> {
            ApiResource type = session.resource(request.getResource()).type();
            session.require("update", type, request.getNamespace(), request.getName());
            String namespace = session.require("get", type, request.getNamespace(), request.getName());
            return session.api()
                    .restore(
                            type,
                            namespace,
                            request.getName(),
                            request.getRevision(),
                            WriteOptions.by("althing-restore"))
                    .thenApply(written -> RestoreObjectResponse.newBuilder()
                            .setRevision(Metadata.revision(written.object()))
                            .setCreated(written.isCreated())
                            .build());
        });
    }

    @Override
    public void rollout(RolloutRequest request, StreamObserver<RolloutResponse> call) {
        serve(call, session -> {
            String namespace =
                    session.require("get", ApiResource.DEPLOYMENTS, request.getNamespace(), request.getName());
            session.require("list", ApiResource.REPLICA_SETS, namespace, "");
            session.require("list", ApiResource.PODS, namespace, "");
            return session.api()
                    .get(ApiResource.DEPLOYMENTS, namespace, request.getName(), "")
                    .thenCompose(deployment -> {
                        var view = new RolloutView(deployment, session.resource("pods"));
                        var selected = ListOptions.selecting(
                                        LabelSelector.of(deployment.at("/spec/selector"))
                                                .toString(),
                                        "")
                                .page(PageLimit.MAX, "");
                        return each(
                                        session.api().list(ApiResource.REPLICA_SETS, namespace, selected),
                                        view::addReplicaSet)
                                .thenCompose(sets -> each(
                                        session.api()
                                                .list(
                                                        ApiResource.PODS,
                                                        namespace,
                                                        selected.at(sets.revision(), "Exact")),
                                        view::addPod))
                                .thenApply(_ -> view.response());
                    });
        });
    }
}
