package io.althing.feature.kubernetes.scheduler;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.platform.program.Steps;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/// Filters and scores nodes for one pod by pod affinity and anti-affinity. It applies the terms of
/// this pod, and the terms of the pods that are already placed.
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

    PodAffinities(PodDemand pod, NodeLoads loads, Function<String, JsonNode> namespaces, Steps steps) {
        this.pod = pod;
        this.steps = steps;
        this.namespaces = namespaces;
        loads.forEachWithTerms((load, other) -> {
            if (!other.concerns(Metadata.namespace(pod.pod()))) {
                return;
            }
            add(claimed, other.antiAffinity(), pod, load);
            add(weights, other.affinity(), pod, load);
            add(weights, other.preferred(), pod, load);
        });
        if (pod.affinity().isEmpty()
                && pod.antiAffinity().isEmpty()
                && pod.preferred().isEmpty()) {
            return;
        }
        for (NodeLoad load : loads.nodes()) {
            for (PodDemand other : load.pods.values()) {
                if (meetsAllTerms(other)) {
                    pod.affinity().forEach(each -> near.add(each, load));
                }
                add(apart, pod.antiAffinity(), other, load);
                add(weights, pod.preferred(), other, load);
            }
        }
    }

    List<String> refusals(NodeLoad load) {
        // A pod whose affinity selects its own group may start anywhere if it is the first pod of that group.
        boolean isFirst = near.byKey.isEmpty() && meetsAllTerms(pod);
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

    private void add(Places places, List<PodTerm> terms, PodDemand selected, NodeLoad load) {
        for (PodTerm term : terms) {
            if (selects(term, selected)) {
                places.add(term, load);
            }
        }
    }

    private boolean meetsAllTerms(PodDemand other) {
        return pod.affinity().stream().allMatch(each -> selects(each, other));
    }

    private boolean selects(PodTerm term, PodDemand other) {
        steps.charge(term.steps());
        return term.selects(other.pod(), namespaces);
    }
}
