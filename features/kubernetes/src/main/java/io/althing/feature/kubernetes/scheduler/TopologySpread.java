package io.althing.feature.kubernetes.scheduler;

import static io.althing.feature.kubernetes.object.ObjectJson.stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.althing.feature.kubernetes.controller.Owners;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.platform.program.Steps;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Filters and scores nodes for one pod by its topology spread constraints. If the pod has no
/// constraints, the pods of one controller prefer different nodes and zones.
final class TopologySpread {
    private static final String REFUSAL = "node(s) didn't match pod topology spread constraints";
    private static final List<String> SPREAD_OWNERS = List.of("ReplicaSet", "StatefulSet", "ReplicationController");

    private final Steps steps;
    private final List<Spread> hard = new ArrayList<>();
    private final List<Spread> soft = new ArrayList<>();

    /// The current distribution of pods for one constraint.
    ///
    /// @param domainOf returns the topology domain of a node, or null if the node lacks the label
    /// @param counts the number of matching pods in each eligible domain
    /// @param countMax the largest count at which a domain may still take the pod
    private record Spread(Function<NodeLoad, @Nullable String> domainOf, Map<String, Long> counts, long countMax) {}

    TopologySpread(PodDemand pod, List<NodeLoad> nodes, NodeFit fit, Steps steps) {
        this.steps = steps;
        JsonNode constraints = pod.spec().path("topologySpreadConstraints");
        List<String> hardKeys = stream(constraints)
                .filter(TopologySpread::isHard)
                .map(each -> each.path("topologyKey").asText())
                .toList();
        for (JsonNode constraint : constraints) {
            steps.charge((long) nodes.size() * constraints.size());
            List<NodeLoad> eligible = nodes.stream()
                    .filter(load -> !isHard(constraint) || hardKeys.stream().allMatch(key -> load.label(key) != null))
                    .filter(load ->
                            constraint.path("nodeAffinityPolicy").asText().equals("Ignore") || fit.isSelected(load))
                    .filter(load ->
                            !constraint.path("nodeTaintsPolicy").asText().equals("Honor")
                                    || fit.repellingTaint(load).isEmpty())
                    .toList();
            (isHard(constraint) ? hard : soft).add(spread(pod, constraint, eligible));
        }
        JsonNode owner = Owners.controllerOf(pod.pod());
        if (constraints.isEmpty() && SPREAD_OWNERS.contains(owner.path("kind").asText())) {
            Map<String, Long> byNode = new TreeMap<>();
            nodes.forEach(load -> byNode.put(
                    load.name, (long) load.podCountOf(owner.path("uid").asText())));
            Function<NodeLoad, @Nullable String> zoneOf =
                    load -> Objects.requireNonNullElse(load.label("topology.kubernetes.io/zone"), "");
            Map<String, Long> byZone = new TreeMap<>();
            nodes.forEach(load -> byZone.merge(zoneOf.apply(load), byNode.getOrDefault(load.name, 0L), Long::sum));
            soft.add(new Spread(load -> load.name, byNode, 0));
            soft.add(new Spread(zoneOf, byZone, 0));
        }
    }

    private static boolean isHard(JsonNode constraint) {
        return constraint.path("whenUnsatisfiable").asText().equals("DoNotSchedule");
    }

    private Spread spread(PodDemand pod, JsonNode constraint, List<NodeLoad> eligible) {
        PodTerm term = PodTerm.of(pod.pod(), constraint, 1);
        Predicate<JsonNode> isInGroup = other -> term.selects(other, _ -> MissingNode.getInstance());
        Function<NodeLoad, @Nullable String> domainOf = load -> load.label(term.topologyKey());
        Map<String, Long> counts = count(eligible, domainOf, isInGroup, term);
        long least = counts.size() < Math.max(1, constraint.path("minDomains").asLong())
                ? 0
                : Collections.min(counts.values());
        return new Spread(
                domainOf, counts, least + constraint.path("maxSkew").asLong() - (isInGroup.test(pod.pod()) ? 1 : 0));
    }

    private Map<String, Long> count(
            List<NodeLoad> nodes,
            Function<NodeLoad, @Nullable String> domainOf,
            Predicate<JsonNode> isInGroup,
            PodTerm term) {
        Map<String, Long> counts = new TreeMap<>();
        for (NodeLoad load : nodes) {
            String domain = domainOf.apply(load);
            if (domain != null) {
                long count = load.pods(term.namespaces()::contains, steps)
                        .filter(each -> {
                            steps.charge(term.steps());
                            return isInGroup.test(each) && !Metadata.isDeleting(each);
                        })
                        .count();
                counts.merge(domain, count, Long::sum);
            }
        }
        return counts;
    }

    List<String> refusals(NodeLoad load) {
        for (Spread spread : hard) {
            String domain = spread.domainOf.apply(load);
            if (domain == null) {
                return List.of(REFUSAL + " (missing required label)");
            } else if (spread.counts.getOrDefault(domain, 0L) > spread.countMax) {
                return List.of(REFUSAL);
            }
        }
        return List.of();
    }

    /// Returns the number of matching pods in the node's domains, summed over the soft constraints.
    /// A node that lacks the label ranks worse than the fullest domain.
    long crowding(NodeLoad load) {
        long sum = 0;
        for (Spread spread : soft) {
            String domain = spread.domainOf.apply(load);
            steps.charge(domain == null ? spread.counts.size() : 1);
            sum += domain == null
                    ? 1 + spread.counts.values().stream().reduce(0L, Math::max)
                    : spread.counts.getOrDefault(domain, 0L);
        }
        return sum;
    }
}
