package io.althing.feature.tasks.state;

import io.althing.feature.tasks.state.TaskTables.Actor;
import io.althing.feature.tasks.state.TaskTables.ActorSpec;
import io.althing.feature.tasks.state.TaskTables.Group;
import io.althing.feature.tasks.state.TaskTables.Node;
import io.althing.store.auth.Team;
import io.althing.store.auth.UserPermissions;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Converts between the ids that clients choose for nodes, actors and placement groups, and the
/// stored ids. From feature level 3 on, a stored id ends with its pool, unless that is the default
/// pool. So one pool can neither take nor confirm the ids of another. Older rows keep their ids.
public final class PoolIds {
    private static final String SEPARATOR = "\n";

    private PoolIds() {}

    /// Returns the id by which clients know a node, an actor or a placement group.
    public static String shown(String stored, String pool) {
        String suffix = SEPARATOR + pool;
        return !pool.isEmpty() && stored.endsWith(suffix)
                ? stored.substring(0, stored.length() - suffix.length())
                : stored;
    }

    public static String ofActor(KeyspaceView keys, String id, String pool) {
        return stored(
                keys,
                id,
                pool,
                plain -> TaskTables.ACTORS.get(keys, plain) instanceof Actor actor
                                && actor.spec().pool().equals(pool)
                        || hasEnded(keys, pool, false, plain));
    }

    private static String ofGroup(KeyspaceView keys, String id, String pool) {
        return stored(
                keys,
                id,
                pool,
                plain -> TaskTables.GROUPS.get(keys, plain) instanceof Group group
                                && group.spec().pool().equals(pool)
                        || hasEnded(keys, pool, true, plain));
    }

    private static String ofNode(KeyspaceView keys, String id, String pool) {
        return stored(
                keys,
                id,
                pool,
                plain -> TaskTables.NODES.get(keys, plain) instanceof Node node
                        && node.pool().equals(pool));
    }

    private static boolean hasEnded(KeyspaceView keys, String pool, boolean isGroup, String id) {
        return TaskTables.ENDED_IDS.table().contains(keys, new TaskRepetitions.EndedKey(pool, isGroup, id));
    }

    /// @param isOlder tests whether the pool has a row under the id without the pool
    private static String stored(KeyspaceView keys, String id, String pool, Predicate<String> isOlder) {
        return keys.featureLevel() < FeatureLevel.THIRD || pool.isEmpty() || id.isEmpty() || isOlder.test(id)
                ? id
                : id + SEPARATOR + pool;
    }

    /// Returns the actors that have an id. A team gets only those of the pools that it can use, so
    /// that it cannot confirm others.
    static Stream<Actor> visibleActors(Workspace keys, String id) {
        if (keys.featureLevel() < FeatureLevel.THIRD || !(keys.team() instanceof Team team)) {
            return actors(keys, id);
        }
        UserPermissions granted = keys.auth().teams().permissions(team);
        return actors(keys, id)
                .filter(actor ->
                        TaskModule.toRunIn(actor.spec().pool()).stream().allMatch(granted::includes));
    }

    private static Stream<Actor> actors(KeyspaceView keys, String id) {
        Stream<Actor> plain = Stream.ofNullable(TaskTables.ACTORS.get(keys, id));
        return keys.featureLevel() < FeatureLevel.THIRD
                ? plain
                : Stream.concat(
                        plain,
                        TaskTables.ACTORS
                                .all()
                                .from(id + SEPARATOR)
                                .before(id + SEPARATOR + "~")
                                .scan(keys)
                                .map(row -> row.value()));
    }

    /// Returns an operation with the stored ids.
    static TaskOperation stored(KeyspaceView keys, TaskOperation operation) {
        return switch (operation) {
            case TaskOperation.RegisterNode(long session, var id, var offer, var pool) ->
                new TaskOperation.RegisterNode(session, ofNode(keys, id, pool), offer, pool);
            case TaskOperation.CreateActor(var id, var spec, var creation) ->
                new TaskOperation.CreateActor(ofActor(keys, id, spec.pool()), stored(keys, spec), creation);
            case TaskOperation.StartActor(var id, long incarnation, var address, var pool) ->
                new TaskOperation.StartActor(ofActor(keys, id, pool), incarnation, address, pool);
            case TaskOperation.StopActor(var id, long incarnation, boolean restart, var reason, var pool) ->
                new TaskOperation.StopActor(ofActor(keys, id, pool), incarnation, restart, reason, pool);
            case TaskOperation.CreateGroup(var id, var spec) ->
                new TaskOperation.CreateGroup(ofGroup(keys, id, spec.pool()), spec);
            case TaskOperation.RemoveGroup(var id, var pool) ->
                new TaskOperation.RemoveGroup(ofGroup(keys, id, pool), pool);
            default -> operation;
        };
    }

    private static ActorSpec stored(KeyspaceView keys, ActorSpec spec) {
        return new ActorSpec(
                spec.job(),
                spec.namespace(),
                spec.name(),
                spec.className(),
                spec.isDetached(),
                spec.owner(),
                ofNode(keys, spec.preferredNode(), spec.pool()),
                spec.resources(),
                ofGroup(keys, spec.group(), spec.pool()),
                spec.bundle(),
                spec.maxRestarts(),
                spec.maxTaskRetries(),
                spec.maxPendingCalls(),
                spec.pool());
    }
}
