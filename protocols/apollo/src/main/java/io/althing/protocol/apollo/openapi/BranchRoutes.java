package io.althing.protocol.apollo.openapi;

import io.althing.feature.config.state.ConfigOperation;
import io.althing.feature.config.state.ConfigPermission;
import io.althing.feature.config.state.ConfigReader;
import io.althing.feature.config.state.model.Canary;
import io.althing.feature.config.state.model.CanaryRule;
import io.althing.feature.config.state.model.NamespaceCopy;
import io.althing.feature.config.state.model.NamespaceFile;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.feature.config.state.model.NamespaceSettings;
import io.althing.platform.error.ErrorKind;
import io.althing.protocol.apollo.http.ApolloRequest;
import io.althing.protocol.apollo.http.ApolloResponse;
import io.althing.protocol.apollo.http.ApolloRoute;
import io.althing.protocol.apollo.http.Namespaces;
import io.althing.protocol.apollo.openapi.DraftEditor.Edited;
import io.althing.protocol.apollo.openapi.OpenApi.Call;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The routes for Apollo's gray releases, which release a namespace to some clients first. Apollo
/// calls the changed version a branch. A released branch is stored as a canary.
///
/// Scripts edit the items of a branch in a draft, which is stored in a separate cluster named
/// `CLUSTER~canary`. The draft's labels hold the rule that selects the clients.
record BranchRoutes(OpenApi api) {
    private static final String CANARY = "canary";

    /// The suffix of the cluster that holds a branch. Apollo allows no `~` in cluster names, so a
    /// branch cannot collide with a real cluster.
    private static final String SUFFIX = NamespaceCopy.BRANCH_SUFFIX;

    /// The wildcard that selects all clients, in a list of IP addresses or of labels.
    private static final String ALL = "*";

    private static final String IPS = "apollo-ips";
    private static final String LABELS = "apollo-labels";

    /// A rule that selects the clients which receive the branch.
    private record RuleItem(
            @Nullable String clientAppId,
            @Nullable Set<String> clientIpList,
            @Nullable Set<String> clientLabelList) {}

    private record Rules(
            String appId,
            String clusterName,
            String namespaceName,
            String branchName,
            @Nullable List<RuleItem> ruleItems) {}

    /// The body of a request that releases a branch without certain keys.
    private record Deletion(@Nullable Set<String> grayDelKeys) {}

    /// The current state of a namespace and its branch.
    ///
    /// @param release the revision of the main release, or 0 if there is none
    /// @param released the file of the main release
    /// @param branch the items of the branch
    /// @param canary the running canary, or null if the branch is not released
    /// @param canaryFile the file that the canary's clients receive, or null if the branch is not
    ///     released
    /// @param isPublic whether other applications inherit the namespace
    private record State(
            long release,
            NamespaceFile released,
            Edited branch,
            @Nullable Canary canary,
            @Nullable NamespaceFile canaryFile,
            boolean isPublic) {
        static State of(ConfigReader reader, NamespaceId id) {
            var current = reader.current(id);
            var canary = current.canary(CANARY);
            var ofCanary = canary == null ? null : reader.release(id, canary.release());
            return new State(
                    current.release(),
                    Edited.released(reader, id),
                    Edited.of(reader, BranchRoutes.branch(id)),
                    canary,
                    ofCanary == null ? null : ofCanary.file(),
                    reader.settings(id).isPublic());
        }

        boolean isReleased() {
            return canary != null;
        }

        /// Returns the rule that selects the branch's clients. The rule of a running canary takes
        /// precedence over the draft's, so a canary started by `ctl` shows its rule too.
        CanaryRule rule() {
            return canary != null
                    ? canary.rule()
                    : new CanaryRule(label(IPS), label(LABELS), Collections.emptySortedSet(), 0);
        }

        /// Returns the main release with the branch's items added, and with the given keys removed.
        NamespaceFile merged(Set<String> withoutKeys) {
            var items = new TreeMap<>(Namespaces.items(released));
            items.putAll(Namespaces.items(branch.file()));
            items.keySet().removeAll(withoutKeys);
            return Namespaces.withItems(released, items);
        }

        private SortedSet<String> label(String name) {
            String values = branch.file().labels().getOrDefault(name, "");
            return values.isEmpty() ? Collections.emptySortedSet() : new TreeSet<>(List.of(values.split(",", -1)));
        }
    }

    static boolean isBranch(String cluster) {
        return cluster.endsWith(SUFFIX);
    }

    private static NamespaceId branch(NamespaceId id) {
        var branch = id.inCluster(id.cluster() + SUFFIX);
        branch.validate();
        return branch;
    }

    List<ApolloRoute> all() {
        return List.of(
                api.ofNamespace("GET", "/branches", this::find),
                api.ofNamespace("POST", "/branches", this::create),
                ofBranch("DELETE", "", this::delete),
                ofBranch("GET", "/rules", (call, state) -> CompletableFuture.completedFuture(rules(call, state))),
                ofBranch("PUT", "/rules", this::putRules),
                ofBranch("POST", "/releases", (call, state) -> release(call, state, Set.of())),
                ofBranch("POST", "/gray-del-releases", (call, state) -> {
                    var keys = call.request().body(Deletion.class).grayDelKeys();
                    return release(call, state, keys == null ? Set.of() : keys);
                }),
                ofBranch("POST", "/merge", this::merge));
    }

    private ApolloRoute ofBranch(
            String method, String path, BiFunction<Call, State, CompletableFuture<ApolloResponse>> then) {
        return api.ofNamespace(
                method,
                "/branches/{}" + path,
                call -> read(call).thenCompose(state -> {
                    if (!call.part(0).equalsIgnoreCase(branch(call.id()).cluster())
                            || !state.branch().exists() && !state.isReleased()) {
                        throw ErrorKind.NOT_FOUND.because("the namespace has no branch " + call.part(0));
                    }
                    return then.apply(call, state);
                }));
    }

    private CompletableFuture<State> read(Call call) {
        return api.access()
                .query(call.caller(), ConfigPermission.DRAFT, call.id(), reader -> State.of(reader, call.id()));
    }

    /// Responds with the namespace's branch. If there is none, the response has no body, as in
    /// Apollo.
    private CompletableFuture<ApolloResponse> find(Call call) {
        return read(call)
                .thenApply(state -> state.branch().exists() || state.isReleased()
                        ? json(call, state.branch().file())
                        : ApolloResponse.OK);
    }

    private static ApolloResponse json(Call call, NamespaceFile file) {
        return ApolloResponse.json(NamespaceJson.of(branch(call.id()), file, NamespaceSettings.DEFAULT));
    }

    private CompletableFuture<ApolloResponse> create(Call call) {
        var file = new NamespaceFile(Namespaces.format(call.id().name()), "");
        return write(call, "", new ConfigOperation.SaveDraft(branch(call.id()), file, 0, 0))
                .thenApply(_ -> json(call, file));
    }

    private CompletableFuture<Long> write(Call call, String reason, ConfigOperation... operations) {
        return api.access().write(call.caller(), reason, operations);
    }

    private CompletableFuture<ApolloResponse> delete(Call call, State state) {
        var operations = new ArrayList<ConfigOperation>();
        if (state.isReleased()) {
            operations.add(new ConfigOperation.EndCanary(call.id(), CANARY, false));
        }
        if (state.branch().exists()) {
            operations.add(deleteDraft(call, state));
        }
        return write(call, "", operations.toArray(ConfigOperation[]::new)).thenApply(_ -> ApolloResponse.OK);
    }

    private static ConfigOperation deleteDraft(Call call, State state) {
        return new ConfigOperation.DeleteDraft(branch(call.id()), state.branch().draft());
    }

    private static ApolloResponse rules(Call call, State state) {
        var id = call.id();
        var rule = state.rule();
        return ApolloResponse.json(new Rules(
                id.application(),
                id.cluster(),
                id.name(),
                call.part(0),
                List.of(new RuleItem(state.isPublic() ? null : id.application(), rule.ips(), rule.labels()))));
    }

    private CompletableFuture<ApolloResponse> putRules(Call call, State state) {
        var items = call.request().body(Rules.class).ruleItems();
        var ips = new TreeSet<String>();
        var labels = new TreeSet<String>();
        for (RuleItem item : items == null ? List.<RuleItem>of() : items) {
            String application = item.clientAppId();
            if (application != null
                    && (state.isPublic()
                            || !application.equalsIgnoreCase(call.id().application()))) {
                throw ApolloRequest.invalid("a rule applies to all applications that read the namespace, and cannot be"
                        + " limited to " + application + ": leave out clientAppId, and name addresses or labels");
            }
            ips.addAll(item.clientIpList() == null ? Set.of() : item.clientIpList());
            labels.addAll(item.clientLabelList() == null ? Set.of() : item.clientLabelList());
        }
        if (Stream.concat(ips.stream(), labels.stream()).anyMatch(each -> each.contains(","))) {
            throw ApolloRequest.invalid("an IP address or a label must not contain a comma: list each one separately");
        }
        if (labels.contains(ALL)) {
            ips.add(ALL);
        }
        var branch = state.branch();
        var all = new TreeMap<>(branch.file().labels());
        all.put(IPS, String.join(",", ips));
        all.put(LABELS, String.join(",", labels));
        var file = new NamespaceFile(branch.file().format(), branch.file().text(), all);
        var operations = new ArrayList<ConfigOperation>();
        operations.add(new ConfigOperation.SaveDraft(branch(call.id()), file, branch.release(), branch.draft()));
        if (state.isReleased()) {
            var rule = new CanaryRule(ips, labels, Collections.emptySortedSet(), 0);
            operations.add(new ConfigOperation.ChangeCanaryRule(call.id(), CANARY, rule));
        }
        return write(call, "", operations.toArray(ConfigOperation[]::new)).thenApply(_ -> ApolloResponse.OK);
    }

    private CompletableFuture<ApolloResponse> release(Call call, State state, Set<String> withoutKeys) {
        var start = ConfigOperation.StartCanary.manual(call.id(), CANARY, state.merged(withoutKeys), state.rule());
        return write(call, ReleaseJson.reason(call.request()), start)
                .thenCompose(revision -> ReleaseRoutes.released(api, call, revision));
    }

    /// Releases the items of the branch to all clients. As in Apollo, this includes items that were
    /// never part of a gray release.
    private CompletableFuture<ApolloResponse> merge(Call call, State state) {
        var operations = new ArrayList<ConfigOperation>();
        var merged = state.merged(Set.of());
        // If the content equals the running canary, promote the canary, which needs no further approval.
        boolean isPromoted = !state.branch().exists() || merged.equals(state.canaryFile());
        if (state.isReleased()) {
            operations.add(new ConfigOperation.EndCanary(call.id(), CANARY, isPromoted));
        }
        if (!isPromoted) {
            operations.add(new ConfigOperation.Publish(call.id(), merged, state.release(), 0));
        }
        if (state.branch().exists() && !call.request().parameter("deleteBranch").equalsIgnoreCase("false")) {
            operations.add(deleteDraft(call, state));
        }
        return write(call, ReleaseJson.reason(call.request()), operations.toArray(ConfigOperation[]::new))
                .thenCompose(revision -> ReleaseRoutes.released(api, call, revision));
    }
}
