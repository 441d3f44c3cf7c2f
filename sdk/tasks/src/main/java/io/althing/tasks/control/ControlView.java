package io.althing.tasks.control;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The control state at one revision. Absent texts are empty, and identifiers are hexadecimal.
///
/// @param nodes the live nodes
/// @param jobs the running jobs, and ended ones that still have actors
/// @param actors the actors that are not dead, and the most recent dead ones
/// @param groups the placement groups, with the most recent removed ones
public record ControlView(long revision, List<Node> nodes, List<Job> jobs, List<Actor> actors, List<Group> groups) {
    /// A process that starts workers.
    ///
    /// @param id 28 bytes, new at each start
    /// @param address where it listens, as `HOST:PORT/INSTANCE`
    /// @param directory where it keeps objects in shared memory
    public record Node(String id, String name, String address, String directory, Map<String, Double> resources) {}

    /// One run of a driver. Its `id` is positive.
    public record Job(int id, String namespace, List<String> codePath, Map<String, String> settings, boolean ended) {}

    /// What a task or an actor needs.
    ///
    /// @param group the placement group whose resources it uses, or empty for a node's
    /// @param bundle the index of the bundle, or -1 for any
    public record Demand(Map<String, Double> resources, String group, int bundle) {}

    /// What the creator of an actor asked for.
    ///
    /// @param id 16 bytes
    /// @param owner the address of the creating process; the actor's node watches it
    /// @param preferredNode the creator's node, which wins among equally loaded ones
    /// @param maxRestarts -1 for no limit
    public record ActorSpec(
            String id,
            int job,
            String namespace,
            String name,
            String className,
            boolean detached,
            String owner,
            String preferredNode,
            Demand demand,
            int maxRestarts,
            int maxTaskRetries,
            int maxPendingCalls) {}

    /// The life of an actor: it waits for a node, its node starts it, it serves calls, it has ended.
    public enum Phase {
        PENDING,
        STARTING,
        ALIVE,
        DEAD
    }

    /// An actor.
    ///
    /// @param incarnation the fencing token: positive once placed, and greater at each placement
    /// @param node the id of its node while it is starting or alive
    /// @param bundle the bundle that it was placed in, or -1
    /// @param address its worker while it is alive
    /// @param reason why the last incarnation ended
    public record Actor(
            ActorSpec spec,
            Phase phase,
            long incarnation,
            int restarts,
            String node,
            int bundle,
            String address,
            String reason) {}

    /// What the creator of a placement group asked for.
    ///
    /// @param id 18 bytes
    /// @param strategy `PACK`, `SPREAD`, `STRICT_PACK` or `STRICT_SPREAD`
    public record GroupSpec(
            String id, int job, String namespace, String name, String strategy, List<Map<String, Double>> bundles) {}

    /// A placement group.
    ///
    /// @param nodes the node of each bundle, or no elements while the group waits or after its removal
    public record Group(GroupSpec spec, List<String> nodes, boolean removed) {}

    /// The actor with this id.
    public Optional<Actor> actor(String id) {
        return actors.stream().filter(actor -> actor.spec().id().equals(id)).findFirst();
    }

    /// The placement group with this id.
    public Optional<Group> group(String id) {
        return groups.stream().filter(group -> group.spec().id().equals(id)).findFirst();
    }

    /// The job with this id.
    public Optional<Job> job(int id) {
        return jobs.stream().filter(job -> job.id() == id).findFirst();
    }
}
