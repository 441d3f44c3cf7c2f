package io.althing.feature.kubernetes.rbac;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.LocalObjects;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.LabelSelector;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.UserInfo;
import io.althing.feature.kubernetes.resource.Resource;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.Caller;
import io.althing.store.auth.DeletedNames;
import io.althing.store.auth.Team;
import io.althing.store.auth.TeamRules;
import io.althing.store.auth.User;
import io.althing.store.auth.UserRole;
import io.althing.store.command.Authorizer;
import io.althing.store.data.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides what users may do. A request is allowed if one of these holds:
///
/// - Authentication is off.
/// - The user is in the group `system:masters`.
/// - A role of the cluster grants access to the key of the object (see [KeyPermissions]).
/// - A RoleBinding or ClusterRoleBinding grants the request.
/// - The user is the agent of a node, and the request concerns that node ([NodePermissions]).
///
/// Only the name and the groups of a [UserInfo] grant anything. Its caller does not, because that
/// can be the user who issued a token, or who impersonates another user.
///
/// Decisions use this member's local state and never wait for other members. Thread-safe.
public final class Authorization {
    public static final String GROUP = "rbac.authorization.k8s.io";
    public static final ApiResource ROLES = new ApiResource(GROUP, "v1", "roles", "Role", true);
    public static final ApiResource CLUSTER_ROLES = new ApiResource(GROUP, "v1", "clusterroles", "ClusterRole", false);
    public static final ApiResource BINDINGS = new ApiResource(GROUP, "v1", "rolebindings", "RoleBinding", true);
    public static final ApiResource CLUSTER_BINDINGS =
            new ApiResource(GROUP, "v1", "clusterrolebindings", "ClusterRoleBinding", false);

    public static final String MASTERS = "system:masters";
    public static final String AUTHENTICATED = "system:authenticated";
    public static final String SERVICE_ACCOUNT_PREFIX = "system:serviceaccount:";
    private static final String SERVICE_ACCOUNTS = "system:serviceaccounts";
    private static final String UNAUTHENTICATED = "system:unauthenticated";

    /// The prefix of the group for a role of the cluster. For example, users with the role `ops`
    /// are in the group `althing:ops`.
    private static final String ROLE_PREFIX = "althing:";

    private final Supplier<AuthState> auth;
    private final LocalObjects objects;
    private final NodePermissions nodes;

    public Authorization(Supplier<AuthState> auth, LocalObjects objects) {
        this.auth = auth;
        this.objects = objects;
        this.nodes = new NodePermissions(objects);
    }

    /// Returns the Kubernetes identity of a user of the cluster.
    public UserInfo userOf(Caller caller) {
        String name = caller.user();
        return name == null ? new UserInfo(caller, "system:anonymous", List.of(UNAUTHENTICATED)) : named(caller, name);
    }

    /// Returns the identity, with its groups, of the named cluster user or service account.
    ///
    /// @param caller the user whose limits apply
    public UserInfo named(Caller caller, String name) {
        List<String> groups = new ArrayList<>();
        String[] account = name.split(":", -1);
        if (name.startsWith(SERVICE_ACCOUNT_PREFIX) && account.length == 4) {
            groups.addAll(List.of(SERVICE_ACCOUNTS, SERVICE_ACCOUNTS + ":" + account[2]));
        } else if (auth.get().user(name) instanceof User user) {
            user.roles().forEach(role -> groups.add(role.equals(UserRole.ROOT) ? MASTERS : ROLE_PREFIX + role));
        }
        groups.add(
                name.startsWith(User.ANONYMOUS_PREFIX) || name.equals("system:anonymous")
                        ? UNAUTHENTICATED
                        : AUTHENTICATED);
        return new UserInfo(caller, name, List.copyOf(groups));
    }

    /// Returns whether a user needs no permission checks. While authentication is off, an
    /// impersonated or reviewed user, or a service account with its token, still has only its own
    /// roles, so that tests of an operator's roles can fail.
    public boolean allowsEverything(UserInfo user) {
        return user.groups().contains(MASTERS)
                || (!auth.get().isEnabled()
                        && user.name().equals(userOf(user.caller()).name()));
    }

    public boolean allows(UserInfo user, AccessRequest request) {
        return allowsByRoles(user, request) || (nodeOf(user) instanceof String node && nodes.allows(node, request));
    }

    /// Answers a review of a user's access. For a caller in a team, the cluster's roles of users
    /// outside its teams do not count, and neither do the bindings outside its namespaces that name
    /// such a user. The answer would confirm the name.
    public boolean allowsInReview(UserInfo user, AccessRequest request) {
        Caller caller = user.caller();
        TeamRules teams = auth.get().teams();
        boolean isHidden = teams.ofCaller(caller) != null
                && Collections.disjoint(teams.ofUser(user.name()), teams.ofUser(Objects.requireNonNull(caller.user())));
        if (!isHidden) {
            return allows(user, request);
        }
        List<Team> own = teams.ofUser(Objects.requireNonNull(caller.user()));
        UserInfo known = knownPart(user, name -> own.contains(teams.ofId(name)));
        String namespace = request.namespace();
        return allowsEverything(user)
                || new PolicyRules(boundRules(known, own.contains(teams.ofName(namespace)) ? user : known, namespace))
                        .allows(request);
    }

    /// Returns a user without the name and the groups that a team must not confirm. The service
    /// accounts and roles of the team remain, and so do the groups that every cluster has.
    ///
    /// @param isOwn tests whether a namespace or a role belongs to the team
    private static UserInfo knownPart(UserInfo user, Predicate<String> isOwn) {
        Predicate<String> isKnown = name -> Stream.of(SERVICE_ACCOUNT_PREFIX, SERVICE_ACCOUNTS + ":", ROLE_PREFIX)
                        .anyMatch(prefix -> name.startsWith(prefix) && isOwn.test(name.substring(prefix.length())))
                || List.of(AUTHENTICATED, UNAUTHENTICATED, SERVICE_ACCOUNTS).contains(name);
        return new UserInfo(
                user.caller(),
                isKnown.test(user.name()) ? user.name() : "",
                user.groups().stream().filter(isKnown).toList());
    }

    /// Returns the node whose agent a user is, or null if the user is no agent.
    private @Nullable String nodeOf(UserInfo user) {
        String node = user.name().startsWith(NodePermissions.USER_PREFIX)
                ? user.name().substring(NodePermissions.USER_PREFIX.length())
                : "";
        return !node.isEmpty()
                        && allowsByRoles(user, AccessRequest.of(NodePermissions.VERB, ApiResource.NODES, "", node))
                ? node
                : null;
    }

    /// Checks that a node requests a token only for one of its pods, so that the token ends with
    /// that pod. Users whose roles allow the request may bind the token to anything.
    ///
    /// @param bound the service account, followed by the object to which the token is bound, if any
    /// @throws ApiStatusException 403 if the token is not allowed
    public void requireForToken(UserInfo user, List<ObjectNode> bound) {
        String account = Metadata.name(bound.getFirst());
        JsonNode pod = bound.getLast();
        var request = new AccessRequest(
                "create", "", "serviceaccounts", "token", Metadata.namespace(bound.getFirst()), account);
        if (!allowsByRoles(user, request)
                && !(nodeOf(user) instanceof String node
                        && NodePermissions.isOn(node, pod)
                        && pod.at("/spec/serviceAccountName").asText().equals(account))) {
            throw ApiStatusException.forbidden(
                    ApiResource.SERVICE_ACCOUNTS, account, "a node gets only tokens that are bound to one of its pods");
        }
    }

    private boolean allowsByRoles(UserInfo user, AccessRequest request) {
        return allowsEverything(user)
                || allowsByKey(user, request)
                || new PolicyRules(boundRules(user, request.namespace())).allows(request);
    }

    /// Checks that a user may perform an action.
    ///
    /// @throws ApiStatusException 403 if the request is not allowed
    public void require(UserInfo user, AccessRequest request) {
        if (!allows(user, request)) {
            throw request.refusal(user.name());
        }
    }

    /// Returns up to ten of the wanted permissions that the user does not have.
    List<AccessRequest> missing(UserInfo user, String namespace, List<AccessRequest> wanted) {
        var rules = new PolicyRules(boundRules(user, namespace));
        return wanted.stream()
                .filter(each -> !rules.allows(each) && !allowsByKey(user, each))
                .limit(10)
                .toList();
    }

    private boolean allowsByKey(UserInfo user, AccessRequest request) {
        AuthState state = auth.get();
        if (state.user(user.name()) == null) {
            return false;
        }
        boolean hasNoNamespaces = objects.resources().stream()
                .map(Resource::type)
                .anyMatch(type -> !type.isNamespaced()
                        && type.plural().equals(request.plural())
                        && type.group().equals(request.group()));
        AuthState enforced = state.isEnabled() ? state : state.enabled(Bytes.EMPTY);
        return KeyPermissions.allows(Authorizer.forReads(enforced), user.name(), request, hasNoNamespaces);
    }

    /// Returns all that a user may do in a namespace, as the rules of a role.
    public List<JsonNode> rules(UserInfo user, String namespace) {
        if (allowsEverything(user) || allowsByKey(user, new AccessRequest("*", "*", "*", "", "", ""))) {
            return DefaultRoles.everything();
        }
        List<JsonNode> rules = boundRules(user, namespace);
        for (ApiResource type : objects.resources().stream().map(Resource::type).toList()) {
            String scope = type.isNamespaced() ? namespace : "";
            if (allowsByKey(user, AccessRequest.of("list", type, scope, ""))) {
                boolean mayWrite = allowsByKey(user, AccessRequest.of("create", type, scope, ""));
                rules.add(PolicyRules.rule(
                        mayWrite ? DefaultRoles.READ + " " + DefaultRoles.WRITE : DefaultRoles.READ,
                        type.group(),
                        type.plural()));
            }
        }
        return rules;
    }

    private List<JsonNode> boundRules(UserInfo user, String namespace) {
        return boundRules(user, user, namespace);
    }

    /// @param inCluster the user to look for in ClusterRoleBindings
    /// @param inNamespace the user to look for in the RoleBindings of the namespace
    private List<JsonNode> boundRules(UserInfo inCluster, UserInfo inNamespace, String namespace) {
        List<JsonNode> rules = new ArrayList<>();
        rules.add(
                PolicyRules.rule("create", "authorization.k8s.io", "selfsubjectaccessreviews selfsubjectrulesreviews"));
        rules.add(PolicyRules.rule("create", "authentication.k8s.io", "selfsubjectreviews"));
        rules.add(DefaultRoles.paths(
                "get", "/api /api/* /apis /apis/* /openapi /openapi/* /version /version/ /healthz /livez /readyz"));
        List<ObjectNode> ofNamespace = namespace.isEmpty() ? List.of() : objects.list(BINDINGS, namespace);
        Stream.concat(
                        objects.list(CLUSTER_BINDINGS, "").stream().filter(binding -> appliesTo(binding, inCluster)),
                        ofNamespace.stream().filter(binding -> appliesTo(binding, inNamespace)))
                .map(binding -> List.of(
                        binding.path("roleRef"), binding.path("metadata").path("namespace")))
                .distinct()
                .forEach(role ->
                        rulesOf(role.getFirst(), role.getLast().asText("")).ifPresent(rules::addAll));
        return rules;
    }

    private boolean appliesTo(ObjectNode binding, UserInfo user) {
        DeletedNames deleted = auth.get().deletedNames();
        // Few names have had an earlier user, so the stamps are rarely read.
        boolean isOutdated = deleted.isOutdated(user.name(), 0)
                && deleted.isOutdated(user.name(), SubjectStamps.of(binding).getOrDefault(user.name(), 0L));
        return ObjectJson.stream(binding.path("subjects"))
                .filter(subject -> !isOutdated || !subject.path("kind").asText().equals("User"))
                .anyMatch(subject -> isUser(subject, Metadata.namespace(binding), user));
    }

    private static boolean isUser(JsonNode subject, String bindingNamespace, UserInfo user) {
        String name = subject.path("name").asText();
        String namespace = subject.path("namespace").asText("");
        return switch (subject.path("kind").asText()) {
            case "User" -> name.equals(user.name());
            case "Group" -> user.groups().contains(name);
            case "ServiceAccount" ->
                user.name()
                        .equals(SERVICE_ACCOUNT_PREFIX + (namespace.isEmpty() ? bindingNamespace : namespace) + ":"
                                + name);
            default -> false;
        };
    }

    /// Returns the rules of the role that a binding refers to; empty if that role does not exist.
    Optional<List<JsonNode>> rulesOf(JsonNode roleRef, String namespace) {
        String name = roleRef.path("name").asText();
        Optional<ObjectNode> role = roleRef.path("kind").asText().equals(ROLES.kind())
                ? objects.find(ROLES, namespace, name)
                : objects.find(CLUSTER_ROLES, "", name);
        return role.map(this::aggregatedRules);
    }

    /// Returns the rules of a role, including those of all roles that its `aggregationRule`
    /// selects. Unlike in Kubernetes, no controller copies these rules into the role.
    private List<JsonNode> aggregatedRules(ObjectNode role) {
        List<JsonNode> rules = new ArrayList<>();
        Set<String> seen = new TreeSet<>(Set.of(Metadata.name(role)));
        var open = new ArrayDeque<>(List.of(role));
        while (!open.isEmpty()) {
            ObjectNode next = open.remove();
            next.path("rules").forEach(rules::add);
            for (JsonNode each : next.path("aggregationRule").path("clusterRoleSelectors")) {
                LabelSelector selector = LabelSelector.of(each);
                objects.list(CLUSTER_ROLES, "").stream()
                        .filter(other -> selector.selects(other) && seen.add(Metadata.name(other)))
                        .forEach(open::add);
            }
        }
        return rules;
    }
}
