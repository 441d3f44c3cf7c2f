package io.althing.feature.tasks.state;

import static io.althing.feature.tasks.state.TaskTables.ACTORS;
import static io.althing.feature.tasks.state.TaskTables.DUE;
import static io.althing.feature.tasks.state.TaskTables.ENDED;
import static io.althing.feature.tasks.state.TaskTables.GROUPS;
import static io.althing.feature.tasks.state.TaskTables.JOBS;
import static io.althing.feature.tasks.state.TaskTables.NODES;

import io.althing.feature.tasks.state.TaskTables.Actor;
import io.althing.feature.tasks.state.TaskTables.Due;
import io.althing.feature.tasks.state.TaskTables.Group;
import io.althing.feature.tasks.state.TaskTables.Job;
import io.althing.feature.tasks.state.TaskTables.Node;
import io.althing.feature.tasks.state.TaskTables.Phase;
import io.althing.platform.state.Row;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.module.Workspace;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// One pass that brings actors and placement groups in line with the current nodes and jobs. It
/// first ends or unassigns those that have lost their node, job or group. It then places the
/// pending ones, the oldest first.
final class PlacementPass {
    /// The maximum number of changes in one pass. The next pass makes the remaining changes.
    private static final int CHANGES_MAX = 200;

    /// The steps for which one pass searches nodes for the groups of one team. Its further groups are
    /// tried once in each period, so that groups which fit nowhere do not slow down every pass.
    private static final long TEAM_STEPS_MAX = 30_000;

    private static final long PERIOD_MILLIS = 2_000;

    private final Workspace keys;
    private final SortedMap<String, Node> nodes;
    private final SortedMap<Long, Job> jobs;
    private final List<Row<String, Group>> groupRows;
    private final List<Row<String, Actor>> actorRows;
    private final SortedMap<String, Group> groups = new TreeMap<>();
    private final SortedMap<String, Actor> actors = new TreeMap<>();
    private final SortedMap<String, Long> stepsByTeam = new TreeMap<>();
    private final List<String> deferredGroups = new ArrayList<>();
    private final SortedSet<String> changedPools = new TreeSet<>();
    private int changes;

    PlacementPass(Workspace keys) {
        this.keys = keys;
        this.nodes = FreeResources.all(NODES, keys);
        this.jobs = FreeResources.all(JOBS, keys);
        this.groupRows = oldestFirst(GROUPS.all().rows(keys, Integer.MAX_VALUE));
        this.actorRows = oldestFirst(ACTORS.all().rows(keys, Integer.MAX_VALUE));
        groupRows.forEach(row -> groups.put(row.key(), row.value()));
        actorRows.forEach(row -> actors.put(row.key(), row.value()));
    }

    private static <V> List<Row<String, V>> oldestFirst(List<Row<String, V>> rows) {
        return rows.stream()
                .sorted(Comparator.comparingLong(Row::createRevision))
                .toList();
    }

    /// Returns the steps by which the next pass must be delayed.
    long run() {
        long periodicSteps = 0;
        each(groupRows, this::review);
        each(actorRows, this::reviewActor);
        if (!isSpent()) {
            removeUnused();
            var free = new FreeResources(keys, nodes, groups, actors);
            each(groupRows, row -> placeOrDefer(row, free));
            each(actorRows, row -> placeActor(row.key(), free));
            if (!isSpent()) {
                periodicSteps = finish(free);
            }
        }
        // Before level 3, one row stands for all pools, and a pass writes it once.
        changedPools.stream()
                .limit(keys.featureLevel() < FeatureLevel.THIRD ? 1 : Long.MAX_VALUE)
                .forEach(pool -> PoolChanges.record(keys, pool));
        return keys.budget().usedSteps() - periodicSteps;
    }

    private void placeOrDefer(Row<String, Group> row, FreeResources free) {
        String team =
                keys.hasShares() ? keys.auth().ownerOfName(row.value().spec().pool()) : "";
        long before = keys.budget().usedSteps();
        if (team.isEmpty() || stepsByTeam.getOrDefault(team, 0L) < TEAM_STEPS_MAX) {
            placeGroup(row.key(), free);
            stepsByTeam.merge(team, keys.budget().usedSteps() - before, Long::sum);
        } else {
            deferredGroups.add(row.key());
        }
    }

    /// Removes the due timers, and tries the deferred groups if a period has ended. Returns the
    /// steps for these groups, which the period already limits.
    private long finish(FreeResources free) {
        var due = DUE.all().through(keys.timeMillis());
        boolean isTheirTurn = !deferredGroups.isEmpty()
                && due.scan(keys)
                        .anyMatch(row -> row.key().dueMillis() > 0 && row.key().dueMillis() % PERIOD_MILLIS == 0);
        due.delete(keys, Integer.MAX_VALUE);
        long before = keys.budget().usedSteps();
        each(isTheirTurn ? deferredGroups : List.of(), id -> placeGroup(id, free));
        if (!deferredGroups.isEmpty() && (!isTheirTurn || changes > 0)) {
            DUE.add(keys, new Due((keys.timeMillis() / PERIOD_MILLIS + 1) * PERIOD_MILLIS));
        }
        return keys.budget().usedSteps() - before;
    }

    /// Returns whether this pass must stop. It never stops before its first change, so every pass
    /// makes progress.
    private boolean isSpent() {
        return changes >= CHANGES_MAX || (changes > 0 && keys.budget().isSpent());
    }

    private <T> void each(List<T> all, Consumer<T> work) {
        for (int i = 0; i < all.size() && !isSpent(); i++) {
            work.accept(all.get(i));
        }
    }

    private boolean isGone(String id) {
        return nodes.get(id) instanceof Node node && node.isLost() && node.silentFromMillis() <= keys.timeMillis();
    }

    /// Returns whether an actor or group must end because its job has ended. A detached actor
    /// outlives its job, and can create further actors and groups. These do not end as long as the
    /// ended job is still stored.
    private boolean endsWithJob(int id, Row<?, ?> row) {
        return !(jobs.get((long) id) instanceof Job job) || job.endedRevision() > row.createRevision();
    }

    private void review(Row<String, Group> row) {
        Group group = row.value();
        if (group.endedRevision() == 0 && endsWithJob(group.spec().job(), row)) {
            put(row.key(), new Group(group.spec(), List.of(), keys.nextRevision()));
        } else if (group.nodes().stream().anyMatch(this::isGone)) {
            var left =
                    group.nodes().stream().map(node -> isGone(node) ? "" : node).toList();
            put(row.key(), new Group(group.spec(), left, 0));
        }
    }

    private void reviewActor(Row<String, Actor> row) {
        Actor actor = row.value();
        var spec = actor.spec();
        long revision = keys.nextRevision();
        if (actor.phase() == Phase.DEAD) {
            return;
        }
        if (!spec.isDetached() && endsWithJob(spec.job(), row)) {
            put(row.key(), actor.dead(revision, "its job has ended"));
        } else if (!spec.group().isEmpty()
                && !(groups.get(spec.group()) instanceof Group group
                        && group.endedRevision() == 0
                        && group.spec().pool().equals(spec.pool()))) {
            put(row.key(), actor.dead(revision, "its placement group was removed"));
        } else if (isGone(actor.node()) && nodes.get(actor.node()) instanceof Node node) {
            String why = "its node " + node.offer().name() + " has stopped or lost its session";
            // Moving an actor that had not finished starting does not count as a restart.
            boolean hasServed = actor.phase() == Phase.ALIVE;
            put(row.key(), hasServed ? actor.restartedOrDead(revision, why) : actor.pending(actor.restarts(), why));
        }
    }

    private void removeUnused() {
        nodes.keySet().stream().filter(this::isGone).forEach(id -> NODES.delete(keys, id));
        var used = actors.values().stream()
                .filter(actor -> actor.phase() != Phase.DEAD)
                .map(actor -> (long) actor.spec().job())
                .collect(Collectors.toCollection(TreeSet::new));
        jobs.forEach((id, job) -> {
            if (job.endedRevision() != 0 && !used.contains(id)) {
                JOBS.delete(keys, id);
                // Schedule another pass to remove the groups that the job's detached actors have created.
                DUE.add(keys, new Due(keys.timeAfter(1)));
                changed(job.pool());
            }
        });
        int excess = ENDED.all().count(keys) - TaskLimits.ENDED_MAX;
        each(excess > 0 ? ENDED.all().surplus(keys, excess, this::ownerOf) : List.of(), ended -> {
            TaskRepetitions.add(keys, ended);
            (ended.isGroup() ? GROUPS : ACTORS).delete(keys, ended.id());
            changed(
                    ended.isGroup()
                            ? Objects.requireNonNull(groups.get(ended.id()))
                                    .spec()
                                    .pool()
                            : Objects.requireNonNull(actors.get(ended.id()))
                                    .spec()
                                    .pool());
        });
        TaskRepetitions.deleteExpired(keys);
    }

    private String ownerOf(TaskTables.Ended ended) {
        String pool = ended.isGroup()
                ? Objects.requireNonNull(GROUPS.get(keys, ended.id())).spec().pool()
                : Objects.requireNonNull(ACTORS.get(keys, ended.id())).spec().pool();
        return TaskPools.ownerOf(keys.auth(), pool);
    }

    private void placeGroup(String id, FreeResources free) {
        if (groups.get(id) instanceof Group group
                && group.nodes().contains("")
                && free.take(id, group) instanceof List<String> chosen) {
            put(id, new Group(group.spec(), chosen, 0));
        }
    }

    private void placeActor(String id, FreeResources free) {
        if (actors.get(id) instanceof Actor actor
                && actor.phase() == Phase.PENDING
                && free.take(actor.spec()) instanceof FreeResources.Spot spot) {
            put(id, actor.placed(keys.nextRevision(), spot.node(), spot.bundle()));
        }
    }

    private void put(String id, Actor actor) {
        actors.put(id, actor);
        TaskModule.put(keys, id, actor);
        changed(actor.spec().pool());
    }

    private void put(String id, Group group) {
        groups.put(id, group);
        GROUPS.put(keys, id, group);
        changed(group.spec().pool());
    }

    private void changed(String pool) {
        changedPools.add(pool);
        changes++;
    }
}
