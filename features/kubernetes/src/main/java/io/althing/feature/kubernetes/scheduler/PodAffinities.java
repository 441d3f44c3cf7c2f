package io.althing.feature.kubernetes.scheduler;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.platform.program.Steps;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Filters and scores nodes for one pod by pod affinity and anti-affinity. It applies the terms of
/// this pod, and the terms of the pods that are already placed.
///
/// Terms apply only between pods whose namespaces have the same owner. Otherwise a team could probe
/// for the labels of another team's pods, or keep those pods off all nodes.
final class PodAffinities {
    private final PodDemand pod;
    private final Steps steps;
    private final Function<String, JsonNode> namespaces;
    private final Places near = new Places();
    private final Places apart = new Places();
    private final Places claimed = new Places();
    private final Places weights = new Places();

    /// Sums the weights of terms for each topology domain, which is one value of one topology key.
    private final class Places {
        private final Map<String, Map<String, Long>> byKey = new TreeMap<>();

        void add(PodTerm term, NodeLoad load) {
            String value = load.label(term.topologyKey());
            if (value != null) {
                byKey.computeIfAbsent(term.topologyKey(), _ -> new TreeMap<>()).merge(value, term.weight(), Long::sum);
            }
        }

        long at(String key, NodeLoad load) {
            steps.charge(1);
            String value = load.label(key);
            return value == null ? 0 : byKey.getOrDefault(key, Map.of()).getOrDefault(value, 0L);
        }

        long at(NodeLoad load) {
            return byKey.keySet().stream().mapToLong(key -> at(key, load)).sum();
        }
    }

    /// @param hasSameOwner tests whether a namespace has the same owner as that of the pod
    PodAffinities(
            PodDemand pod,
            NodeLoads loads,
            Function<String, JsonNode> namespaces,
            Predicate<String> hasSameOwner,
            Steps steps) {
        this.pod = pod;
        this.steps = steps;
        this.namespaces = namespaces;
        loads.forEachWithTerms(Metadata.namespace(pod.pod()), (load, other) -> {
            if (!other.concerns(Metadata.namespace(pod.pod())) || !hasSameOwner.test(Metadata.namespace(other.pod()))) {
                return;
            }
            add(claimed, other.antiAffinity(), pod.pod(), load);
            add(weights, other.affinity(), pod.pod(), load);
            add(weights, other.preferred(), pod.pod(), load);
        });
        if (!pod.hasTerms()) {
            return;
        }
        List<PodTerm> terms = Stream.of(pod.affinity(), pod.antiAffinity(), pod.preferred())
                .flatMap(List::stream)
                .toList();
        boolean isOpen = terms.stream().anyMatch(term -> term.namespaceSelector() != null);
        Set<String> named = new HashSet<>();
        terms.forEach(term -> named.addAll(term.namespaces()));
        Predicate<String> isSelectable = hasSameOwner.and(namespace -> isOpen || named.contains(namespace));
        for (NodeLoad load : loads.nodes()) {
            load.pods(isSelectable, steps).forEach(other -> {
                if (meetsAllTerms(other)) {
                    pod.affinity().forEach(each -> near.add(each, load));
                }
                add(apart, pod.antiAffinity(), other, load);
                add(weights, pod.preferred(), other, load);
            });
        }
    }

    List<String> refusals(NodeLoad load) {
        // A pod whose affinity selects its own group may start anywhere if it is the first pod of that group.
        boolean isFirst = near.byKey.isEmpty() && meetsAllTerms(pod.pod());
        if (!pod.affinity().stream()
                .allMatch(each ->
                        near.at(each.topologyKey(), load) > 0 || (isFirst && load.label(each.topologyKey()) != null))) {
            return List.of("node(s) didn't match pod affinity rules");
        } else if (apart.at(load) > 0) {
            return List.of("node(s) didn't match pod anti-affinity rules");
        }
        return claimed.at(load) > 0 ? List.of("node(s) didn't satisfy existing pods anti-affinity rules") : List.of();
    }

    long weight(NodeLoad load) {
        return weights.at(load);
    }

    private void add(Places places, List<PodTerm> terms, JsonNode selected, NodeLoad load) {
        for (PodTerm term : terms) {
            if (selects(term, selected)) {
                places.add(term, load);
            }
        }
    }

    private boolean meetsAllTerms(JsonNode other) {
        return pod.affinity().stream().allMatch(each -> selects(each, other));
    }

    private boolean selects(PodTerm term, JsonNode other) {
        steps.charge(term.steps());
        return term.selects(other, namespaces);
    }
}
