package io.althing.protocol.apollo.openapi;

import com.ctrip.framework.apollo.core.ConfigConsts;
import io.althing.feature.config.state.ConfigPermission;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.permission.RouteAccess;
import io.althing.protocol.apollo.client.AccessKeys;
import io.althing.protocol.apollo.http.ApolloRequest;
import io.althing.protocol.apollo.http.ApolloResponse;
import io.althing.protocol.apollo.http.ApolloRoute;
import io.althing.store.auth.Caller;
import io.althing.store.auth.User;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The routes for applications, their clusters and their access keys. An application or a cluster
/// exists as soon as it has a namespace. So creating one saves an empty draft of the namespace
/// `application`, which Apollo also creates.
record AppRoutes(OpenApi api, DraftEditor drafts) {
    private record App(@Nullable String appId, @Nullable String name) {}

    private record EnvironmentClusters(String env, SortedSet<String> clusters) {}

    private record Cluster(String appId, String name) {}

    /// An access key in a response.
    ///
    /// @param mode Apollo's mode of the key; 0 means that signatures are enforced
    private record AccessKey(long id, String appId, String secret, int mode, boolean enabled) {}

    /// The body of a request that creates a cluster.
    private record Body(@Nullable String name) {}

    /// The body of a request that creates an application.
    private record NewApp(@Nullable App app) {}

    List<ApolloRoute> all() {
        return List.of(
                api.route("GET", "/apps", this::apps),
                api.route("GET", "/apps/authorized", this::apps),
                api.route("POST", "/apps", this::createApp),
                api.route("GET", "/apps/{}/envclusters", this::clusters),
                api.route("GET", "/apps/{}/envs/{}/accesskeys", this::accessKeys),
                api.route("GET", "/envs/{}/apps/{}/clusters/{}", this::cluster),
                api.route("POST", "/envs/{}/apps/{}/clusters", this::createCluster));
    }

    private CompletableFuture<ApolloResponse> createApp(ApolloRequest request, Caller caller) {
        App app = request.body(NewApp.class).app();
        if (app == null || app.appId() == null) {
            throw ApolloRequest.invalid("the body needs the field app.appId");
        }
        return create(caller, request.environment(), app.appId(), NamespaceId.DEFAULT)
                .thenApply(_ -> ApolloResponse.OK);
    }

    private CompletableFuture<ApolloResponse> createCluster(ApolloRequest request, Caller caller) {
        String name = request.body(Body.class).name();
        if (name == null || BranchRoutes.isBranch(name)) {
            throw ApolloRequest.invalid("a cluster needs a name, which must not end in ~canary");
        }
        return create(caller, request.part(0), request.part(1), name).thenApply(AppRoutes::json);
    }

    /// Creates the namespace `application` in a cluster, unless it already exists.
    private CompletableFuture<NamespaceId> create(
            Caller caller, String environment, String application, String cluster) {
        var given = api.namespaces().id(environment, application, cluster, ConfigConsts.NAMESPACE_APPLICATION);
        return api.stored(caller, given)
                .thenCompose(id -> drafts.create(caller, id).thenApply(_ -> id));
    }

    private static ApolloResponse json(NamespaceId inCluster) {
        return ApolloResponse.json(new Cluster(inCluster.application(), inCluster.cluster()));
    }

    private CompletableFuture<ApolloResponse> cluster(ApolloRequest request, Caller caller) {
        String environment = api.namespaces().environmentOf(request.part(0));
        return namespaces(caller, request.part(1))
                .thenApply(all -> all.stream()
                        .filter(id -> id.environment().equals(environment)
                                && id.cluster().equalsIgnoreCase(request.part(2)))
                        .findFirst()
                        .map(AppRoutes::json)
                        .orElseThrow(() -> ErrorKind.NOT_FOUND.because(
                                "the application has no cluster " + request.part(2) + " in " + environment)));
    }

    /// Returns the namespaces that the caller may read, without those of branches.
    ///
    /// @param application the application to list, or null for all applications
    private CompletableFuture<List<NamespaceId>> namespaces(Caller caller, @Nullable String application) {
        String organisation = api.namespaces().organisation();
        return api.access().list(caller, reader -> {
            Stream<List<String>> paths = application == null
                    ? Stream.of(List.of(organisation))
                    : reader.spelling()
                            .allOfApplication(organisation, application)
                            .map(spelling -> List.of(organisation, spelling));
            return paths.flatMap(names -> reader.namespaces(names).stream())
                    .filter(id -> !BranchRoutes.isBranch(id.cluster())
                            && api.access().mayRead(caller, ConfigPermission.RELEASES, id))
                    .toList();
        });
    }

    private CompletableFuture<ApolloResponse> apps(ApolloRequest request, Caller caller) {
        String wanted = request.parameter("appIds");
        return namespaces(caller, null)
                .thenApply(all -> ApolloResponse.json(all.stream()
                        .map(NamespaceId::application)
                        .distinct()
                        .filter(id -> wanted.isEmpty()
                                || Stream.of(wanted.split(",", -1)).anyMatch(id::equalsIgnoreCase))
                        .map(id -> new App(id, id))
                        .toList()));
    }

    private CompletableFuture<ApolloResponse> clusters(ApolloRequest request, Caller caller) {
        return namespaces(caller, request.part(0)).thenApply(all -> {
            var clusters = new TreeMap<String, SortedSet<String>>();
            all.forEach(id -> clusters.computeIfAbsent(id.environment(), _ -> new TreeSet<>())
                    .add(id.cluster()));
            return ApolloResponse.json(clusters.entrySet().stream()
                    .map(each -> new EnvironmentClusters(each.getKey(), each.getValue()))
                    .toList());
        });
    }

    /// Lists the access keys of an application. Only the application's own user, the administrators
    /// of its team and root may see them. The list is empty while authentication is off.
    private CompletableFuture<ApolloResponse> accessKeys(ApolloRequest request, Caller caller) {
        String application = request.part(0);
        var auth = api.member().store().auth();
        var user = AccessKeys.user(auth, application);
        if (auth.isEnabled() && caller.isAnonymous()) {
            throw ErrorKind.UNAUTHENTICATED.because("access keys are shown only after a login");
        }
        // A caller with an earlier password must not get the key of the new one.
        RequestErrors.throwIfFailed(RouteAccess.USER.check(auth, caller));
        // The keys would outlast the token of the caller.
        if (user == null || !user.name().equals(caller.user()) || caller.token() != 0) {
            RequestErrors.throwIfFailed(
                    api.member().store().authorizer().checkMaySeeSecret(caller, user == null ? "" : user.name()));
        }
        return api.reads()
                .read(caller, () -> secrets(auth.isEnabled() ? user : null, request.part(1)))
                .thenApply(secrets -> ApolloResponse.json(IntStream.range(0, secrets.size())
                        .mapToObj(i -> new AccessKey(i + 1L, application, secrets.get(i), 0, true))
                        .toList()));
    }

    private List<String> secrets(@Nullable User user, String environment) {
        List<String> secrets = new ArrayList<>();
        if (user != null) {
            if (user.hasPassword()) {
                secrets.add(AccessKeys.of(user));
            }
            secrets.addAll(AccessKeys.stored(api.member(), api.namespaces().environmentOf(environment), user.name()));
        }
        return secrets;
    }
}
