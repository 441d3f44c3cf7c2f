package io.althing.feature.kubernetes.scheduler;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.feature.kubernetes.controller.ObjectLookup;
import io.althing.platform.program.Steps;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/// The scheduler's decision for a pod: a node, or the reason why none fits.
///
/// @param node the name of the chosen node; empty if no node fits
/// @param reason a message such as `0/3 nodes are available: 3 Insufficient cpu.`; empty if a node
///     fits
record Placement(String node, String reason) {
    private static final int REASON_LENGTH_MAX = 1000;

    /// Chooses a node: filters the nodes, and scores the remaining ones with the weights of
    /// Kubernetes' default profile. Ties go to the node with the fewest pods, and then to the first
    /// by name.
    ///
    /// @param hasSameOwner tests whether a namespace has the same owner as that of the pod
    static Placement choose(
            PodDemand pod,
            NodeLoads loads,
            ObjectLookup objects,
            Function<String, JsonNode> namespaces,
            Predicate<String> hasSameOwner,
            Steps steps) {
        List<NodeLoad> nodes = loads.nodes();
        if (nodes.isEmpty()) {
            return new Placement(
                    "", "no nodes available to schedule pods: start one with `althing up --node` or `agent --node`");
        }
        var fit = new NodeFit(pod, steps);
        var claims = new PodClaims(pod.pod(), objects, fit, steps);
        if (!claims.obstacle().isEmpty()) {
            return new Placement("", "0/" + nodes.size() + " nodes are available: " + claims.obstacle() + ".");
        }
        var spread = new TopologySpread(pod, nodes, fit, steps);
        var affinities = new PodAffinities(pod, loads, namespaces, hasSameOwner, steps);
        List<Function<NodeLoad, List<String>>> filters =
                List.of(fit::refusals, claims::refusals, spread::refusals, affinities::refusals);
        Map<String, Integer> refused = new TreeMap<>();
        List<NodeLoad> feasible = new ArrayList<>();
        for (NodeLoad load : nodes) {
            List<String> reasons = filters.stream()
                    .map(each -> each.apply(load))
                    .filter(each -> !each.isEmpty())
                    .findFirst()
                    .orElse(List.of());
            reasons.forEach(each -> refused.merge(each, 1, Integer::sum));
            if (reasons.isEmpty()) {
                feasible.add(load);
            }
        }
        if (feasible.isEmpty()) {
            String all = refused.entrySet().stream()
                    .map(each -> each.getValue() + " " + each.getKey())
                    .sorted()
                    .collect(Collectors.joining(", "));
            return new Placement(
                    "",
                    "0/" + nodes.size() + " nodes are available: "
                            + (all.length() > REASON_LENGTH_MAX
                                    ? all.substring(0, REASON_LENGTH_MAX) + "..."
                                    : all + "."));
        }
        return new Placement(best(feasible, fit, spread, affinities), "");
    }

    private static String best(List<NodeLoad> feasible, NodeFit fit, TopologySpread spread, PodAffinities affinities) {
        double[] scores = feasible.stream().mapToDouble(fit::resourceScore).toArray();
        addScores(scores, feasible, 3, load -> -fit.softTaints(load));
        addScores(scores, feasible, 2, fit::preferredWeight);
        addScores(scores, feasible, 2, load -> -spread.crowding(load));
        addScores(scores, feasible, 2, affinities::weight);
        int best = 0;
        for (int i = 1; i < scores.length; i++) {
            if (scores[i] > scores[best]
                    || (scores[i] == scores[best]
                            && feasible.get(i).podCount() < feasible.get(best).podCount())) {
                best = i;
            }
        }
        return feasible.get(best).name;
    }

    /// Adds a normalized measure to the scores: the worst node gets 0 points, and the best node
    /// gets 100 times the weight.
    private static void addScores(double[] scores, List<NodeLoad> nodes, int weight, ToLongFunction<NodeLoad> measure) {
        long[] values = nodes.stream().mapToLong(measure).toArray();
        long min = Arrays.stream(values).min().orElseThrow();
        long range = Math.max(1, Arrays.stream(values).max().orElseThrow() - min);
        for (int i = 0; i < values.length; i++) {
            scores[i] += 100.0 * weight * (values[i] - min) / range;
        }
    }
}
