package io.althing.feature.kubernetes.rbac;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.platform.scope.WorkScope;
import io.althing.store.data.Limit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Evaluates and builds the `rules` of RBAC roles.
final class PolicyRules {
    @Limit(
            of = "combinations of verbs, groups, resources and names in a role that is checked for escalation",
            per = Limit.Per.REQUEST)
    private static final int COMBINATIONS_MAX = 20_000;

    @Limit(of = "comparisons of a role's permissions with the rules of the user who writes it", per = Limit.Per.REQUEST)
    private static final int COMPARISONS_MAX = 2_000_000;

    private final List<JsonNode> rules;

    /// The lists of the rules as sets, so that many requests do not each search a long list.
    private final IdentityHashMap<JsonNode, Set<String>> sets = new IdentityHashMap<>();

    private long comparisons;

    /// Prepares rules for the checks of one request to the API. An instance is not thread-safe.
    PolicyRules(List<JsonNode> rules) {
        this.rules = rules;
    }

    boolean allows(AccessRequest request) {
        if (comparisons > COMPARISONS_MAX) {
            throw ApiStatusException.badRequest("checking the role against your own rules takes more than "
                    + COMPARISONS_MAX + " comparisons: split it into several roles");
        }
        return rules.stream().anyMatch(rule -> allows(rule, request));
    }

    private boolean allows(JsonNode rule, AccessRequest request) {
        int steps =
                1 + (request.path().isEmpty() ? 0 : rule.path("nonResourceURLs").size());
        comparisons += steps;
        WorkScope.steps(steps);
        if (!has(rule.path("verbs"), request.verb())) {
            return false;
        }
        if (!request.path().isEmpty()) {
            return setOf(rule.path("nonResourceURLs")).stream()
                    .anyMatch(url -> url.endsWith("*")
                            ? request.path().regionMatches(0, url, 0, url.length() - 1)
                            : url.equals(request.path()));
        }
        JsonNode resources = rule.path("resources");
        JsonNode names = rule.path("resourceNames");
        return has(rule.path("apiGroups"), request.group())
                && (has(resources, request.resource())
                        || !request.subresource().isEmpty() && has(resources, "*/" + request.subresource()))
                && (names.isEmpty() || setOf(names).contains(request.name()));
    }

    private boolean has(JsonNode values, String wanted) {
        Set<String> set = setOf(values);
        return set.contains("*") || set.contains(wanted);
    }

    private Set<String> setOf(JsonNode values) {
        return sets.computeIfAbsent(values, list -> new HashSet<>(ObjectJson.texts(list)));
    }

    /// Expands rules into the individual permissions that they grant.
    static List<AccessRequest> permissions(List<JsonNode> rules, String namespace) {
        List<AccessRequest> all = new ArrayList<>();
        for (JsonNode rule : rules) {
            List<String> names =
                    rule.path("resourceNames").isEmpty() ? List.of("") : ObjectJson.texts(rule.path("resourceNames"));
            double targets = (double) rule.path("apiGroups").size()
                            * rule.path("resources").size()
                            * names.size()
                    + rule.path("nonResourceURLs").size();
            if (all.size() + Math.max(1, targets) * rule.path("verbs").size() > COMBINATIONS_MAX) {
                throw ApiStatusException.badRequest("the role has more than " + COMBINATIONS_MAX
                        + " combinations of verbs, groups, resources and names: split it into several roles");
            }
            for (String verb : ObjectJson.texts(rule.path("verbs"))) {
                rule.path("nonResourceURLs").forEach(url -> all.add(AccessRequest.ofPath(verb, url.asText())));
                for (JsonNode resource :
                        rule.path("apiGroups").isEmpty() ? List.<JsonNode>of() : rule.path("resources")) {
                    String[] parts = resource.asText().split("/", 2);
                    for (JsonNode group : rule.path("apiGroups")) {
                        names.forEach(name -> all.add(new AccessRequest(
                                verb, group.asText(), parts[0], parts.length > 1 ? parts[1] : "", namespace, name)));
                    }
                }
            }
        }
        return all;
    }

    /// Builds a rule. `verbs` and `resources` are lists separated by spaces.
    static ObjectNode rule(String verbs, String group, String resources) {
        ObjectNode rule = ObjectJson.object();
        Stream.of(verbs.split(" ")).forEach(rule.putArray("verbs")::add);
        rule.putArray("apiGroups").add(group);
        Stream.of(resources.split(" ")).forEach(rule.putArray("resources")::add);
        return rule;
    }
}
