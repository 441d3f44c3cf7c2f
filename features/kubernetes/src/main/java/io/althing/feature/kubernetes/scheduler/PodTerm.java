package io.althing.feature.kubernetes.scheduler;

import static io.althing.feature.kubernetes.object.ObjectJson.stream;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.feature.kubernetes.object.LabelSelector;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A parsed term of pod affinity, or a topology spread constraint. It selects a group of pods.
///
/// @param selector the label selector for pods; null selects no pod
/// @param namespaceSelector selects namespaces in addition to `namespaces`; null selects none
/// @param topologyKey the node label that defines the domains: nodes with the same value count as
///     one location
/// @param steps the maximum cost of matching one pod
record PodTerm(
        @Nullable LabelSelector selector,
        Set<String> namespaces,
        @Nullable LabelSelector namespaceSelector,
        String topologyKey,
        long weight,
        long steps) {
    static final String REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution";
    static final String PREFERRED = "preferredDuringSchedulingIgnoredDuringExecution";

    static List<PodTerm> required(JsonNode pod, JsonNode affinity) {
        return stream(affinity.path(REQUIRED)).map(each -> of(pod, each, 1)).toList();
    }

    static Stream<PodTerm> preferred(JsonNode pod, JsonNode affinity, int sign) {
        return stream(affinity.path(PREFERRED))
                .map(each -> of(
                        pod,
                        each.path("podAffinityTerm"),
                        sign * each.path("weight").asLong()));
    }

    static PodTerm of(JsonNode pod, JsonNode term, long weight) {
        LabelSelector selector = null;
        if (term.hasNonNull("labelSelector")) {
            List<LabelSelector.Requirement> all =
                    new ArrayList<>(LabelSelector.of(term.get("labelSelector")).requirements());
            addOwnLabels(all, pod, term.path("matchLabelKeys"), "In");
            addOwnLabels(all, pod, term.path("mismatchLabelKeys"), "NotIn");
            selector = new LabelSelector(all);
        }
        LabelSelector spaces =
                term.hasNonNull("namespaceSelector") ? LabelSelector.of(term.get("namespaceSelector")) : null;
        Set<String> named = new TreeSet<>(ObjectJson.texts(term.path("namespaces")));
        if (named.isEmpty() && spaces == null) {
            named.add(Metadata.namespace(pod));
        }
        return new PodTerm(
                selector, named, spaces, term.path("topologyKey").asText(), weight, steps(selector) + steps(spaces));
    }

    private static void addOwnLabels(
            List<LabelSelector.Requirement> all, JsonNode pod, JsonNode keys, String operator) {
        for (String key : ObjectJson.texts(keys)) {
            JsonNode value = pod.path("metadata").path("labels").path(key);
            if (value.isTextual()) {
                all.add(new LabelSelector.Requirement(key, operator, List.of(value.asText())));
            }
        }
    }

    static long steps(@Nullable LabelSelector selector) {
        return selector == null
                ? 1
                : 1
                        + selector.requirements().stream()
                                .mapToLong(each -> 1 + each.values().size())
                                .sum();
    }

    /// Returns whether this term selects a pod.
    ///
    /// @param namespaceByName returns the Namespace object, or a missing node for an unknown name
    boolean selects(JsonNode pod, Function<String, JsonNode> namespaceByName) {
        String namespace = Metadata.namespace(pod);
        return selector != null
                && (namespaces.contains(namespace)
                        || (namespaceSelector != null && namespaceSelector.selects(namespaceByName.apply(namespace))))
                && selector.selects(pod);
    }
}
