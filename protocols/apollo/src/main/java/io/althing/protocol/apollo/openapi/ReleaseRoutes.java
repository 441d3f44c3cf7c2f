package io.althing.protocol.apollo.openapi;

import io.althing.feature.config.state.ConfigOperation;
import io.althing.feature.config.state.ConfigPermission;
import io.althing.feature.config.state.ConfigReader;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.feature.config.state.model.Release;
import io.althing.feature.config.state.model.ReleaseKind;
import io.althing.platform.error.ErrorKind;
import io.althing.protocol.apollo.http.ApolloRequest;
import io.althing.protocol.apollo.http.ApolloResponse;
import io.althing.protocol.apollo.http.ApolloRoute;
import io.althing.protocol.apollo.openapi.OpenApi.Call;
import io.althing.store.auth.Caller;
import io.althing.store.auth.Team;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/// The routes that release a namespace, return its latest release, and roll a release back.
record ReleaseRoutes(OpenApi api, DraftEditor drafts) {
    private static final int HISTORY_STEP = 20;

    List<ApolloRoute> all() {
        return List.of(
                api.ofNamespace("POST", "/releases", this::release),
                api.ofNamespace("GET", "/releases/latest", this::latest),
                api.route("PUT", "/envs/{}/releases/{}/rollback", this::rollBack));
    }

    private CompletableFuture<ApolloResponse> release(Call call) {
        if (BranchRoutes.isBranch(call.id().cluster())) {
            throw ApolloRequest.invalid("this cluster is a branch: release it with …/branches/NAME/releases");
        }
        return drafts.release(
                        call.caller(), call.id(), call.request().body().length(), ReleaseJson.reason(call.request()))
                .thenCompose(revision -> released(api, call, revision));
    }

    /// Responds with the release that this request has just created.
    static CompletableFuture<ApolloResponse> released(OpenApi api, Call call, long revision) {
        return api.access().query(call.caller(), ConfigPermission.RELEASES, call.id(), reader -> {
            var release = Objects.requireNonNull(reader.release(call.id(), revision), "the release was made");
            return ApolloResponse.json(ReleaseJson.of(release));
        });
    }

    /// Responds with the current release. If there is none, the response has no body, as in Apollo.
    private CompletableFuture<ApolloResponse> latest(Call call) {
        return api.access().query(call.caller(), ConfigPermission.RELEASES, call.id(), reader -> {
            long current = reader.current(call.id()).release();
            var release = current == 0 ? null : reader.release(call.id(), current);
            return release == null ? ApolloResponse.OK : ApolloResponse.json(ReleaseJson.of(release));
        });
    }

    /// Rolls back a release, whose id in the path is its revision. If several namespaces were
    /// released together, all of them are rolled back together.
    private CompletableFuture<ApolloResponse> rollBack(ApolloRequest request, Caller caller) {
        String environment = api.namespaces().environmentOf(request.part(0));
        long release = revision(request.part(1));
        String target = request.parameter("toReleaseId");
        long earlier = target.matches("|-1|0") ? 0 : revision(target);
        return api.access()
                .list(
                        caller,
                        reader -> released(reader, environment, release).stream()
                                .filter(id -> isVisible(caller, id))
                                .map(id -> new ConfigOperation.RollBack(
                                        id, earlier == 0 ? previous(reader, id, release) : earlier, release))
                                .toArray(ConfigOperation[]::new))
                .thenCompose(operations -> {
                    if (operations.length == 0) {
                        throw ErrorKind.NOT_FOUND.because("no namespace of the environment " + environment
                                + " has the current release " + release);
                    }
                    return api.access().write(caller, "", operations);
                })
                .thenApply(_ -> ApolloResponse.OK);
    }

    /// Returns whether a refusal may show a caller that a namespace has a release.
    private boolean isVisible(Caller caller, NamespaceId id) {
        return !(api.access().teamOf(caller) instanceof Team team)
                || (id.environment() + "-").startsWith(team.name() + "-")
                || api.access().mayRead(caller, ConfigPermission.RELEASES, id);
    }

    private static long revision(String id) {
        // The id 0 would select all namespaces that have no release.
        if (!id.matches("\\d{1,18}") || Long.parseLong(id) == 0) {
            throw ApolloRequest.invalid("the id of a release is a positive number, not \"" + id + "\"");
        }
        return Long.parseLong(id);
    }

    /// Returns the namespaces of the environment whose current release has this revision.
    private List<NamespaceId> released(ConfigReader reader, String environment, long release) {
        var all = reader.namespaces(List.of(api.namespaces().organisation()));
        return all.stream()
                .filter(id -> id.environment().equals(environment)
                        && reader.current(id).release() == release)
                .toList();
    }

    /// Returns the revision of the main release before the given one, or 0 if there is none. A
    /// rollback counts as the release that it restored, so that a second rollback goes further
    /// back.
    private static long previous(ConfigReader reader, NamespaceId id, long revision) {
        var release = reader.release(id, revision);
        while (release != null && release.kind() == ReleaseKind.ROLLBACK) {
            release = reader.release(id, release.source());
        }
        long before = release == null ? revision : release.revision();
        while (true) {
            var step = reader.history(id, before, HISTORY_STEP);
            for (Release each : step) {
                if (each.kind() != ReleaseKind.CANARY && each.kind() != ReleaseKind.REMOVAL) {
                    return each.revision();
                }
            }
            if (step.isEmpty()) {
                return 0;
            }
            before = step.getLast().revision();
        }
    }
}
