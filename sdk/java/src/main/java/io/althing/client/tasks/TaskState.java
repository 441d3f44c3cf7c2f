package io.althing.client.tasks;

import java.util.List;
import java.util.Map;

/// The replicated state of tasks and actors at one revision. Strings that have no value are empty.
///
/// @param actors the actors, including the most recently dead ones
/// @param groups the placement groups, including the most recently removed ones
public record TaskState(List<Node> nodes, List<Job> jobs, List<Actor> actors, List<Group> groups) {
    /// A machine that offers workers.
    public record Node(
            String id, String name, String address, Map<String, Double> resources, Map<String, String> labels) {}

    /// One run of a driver program. A job that has ended stays listed as long as it has actors.
    public record Job(int id, String namespace, List<String> codePath, boolean isEnded) {}

    /// An actor, which is a stateful object that runs on a worker.
    ///
    /// @param phase `PENDING`, `STARTING`, `ALIVE` or `DEAD`
    /// @param incarnation the fencing token of its latest placement on a node; 0 before the first
    /// @param node the id of its node while it is starting or alive
    /// @param reason why its last incarnation ended
    public record Actor(
            String id,
            int job,
            String namespace,
            String name,
            String className,
            boolean isDetached,
            Map<String, Double> resources,
            String phase,
            long incarnation,
            int restarts,
            String node,
            String reason) {}

    /// A placement group, which reserves bundles of resources on nodes.
    ///
    /// @param nodes the id of each bundle's node; empty while the group waits for placement, and
    ///     after its removal
    public record Group(
            String id, int job, String name, String strategy, int bundles, List<String> nodes, boolean isRemoved) {}

    /// Returns the name of a node; empty if it is not listed.
    public String nameOfNode(String id) {
        return nodes.stream()
                .filter(node -> node.id.equals(id))
                .map(Node::name)
                .findFirst()
                .orElse("");
    }
}
