package io.althing.feature.tasks.state;

import static io.althing.feature.tasks.state.TaskRepetitions.requireSameContent;
import static io.althing.feature.tasks.state.TaskTables.ACTORS;
import static io.althing.feature.tasks.state.TaskTables.COMMON;
import static io.althing.feature.tasks.state.TaskTables.CREATIONS;
import static io.althing.feature.tasks.state.TaskTables.DUE;
import static io.althing.feature.tasks.state.TaskTables.GROUPS;
import static io.althing.feature.tasks.state.TaskTables.JOBS;
import static io.althing.feature.tasks.state.TaskTables.NAMES;
import static io.althing.feature.tasks.state.TaskTables.NODES;
import static io.althing.feature.tasks.state.TaskTables.ONLY;
import static io.althing.feature.tasks.state.TaskTables.POOLS;
import static io.althing.feature.tasks.state.TaskTables.SESSIONS;

import io.althing.feature.tasks.state.TaskTables.Actor;
import io.althing.feature.tasks.state.TaskTables.Common;
import io.althing.feature.tasks.state.TaskTables.Due;
import io.althing.feature.tasks.state.TaskTables.Group;
import io.althing.feature.tasks.state.TaskTables.Job;
import io.althing.feature.tasks.state.TaskTables.Name;
import io.althing.feature.tasks.state.TaskTables.Node;
import io.althing.feature.tasks.state.TaskTables.Phase;
import io.althing.feature.tasks.state.TaskTables.Pool;
import io.althing.feature.tasks.state.TaskTables.Session;
import io.althing.platform.state.Refusal;
import io.althing.platform.state.TypedStateMachine;
import io.althing.store.auth.RangePermission;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.util.Collections;
import java.util.List;

/// The state machine of nodes, jobs, actors and placement groups. Most operations only record a
/// fact, such as a new actor or a lost node. A [PlacementPass] then places or ends the affected
/// actors and groups.
public final class TaskModule extends TypedStateMachine<TaskOperation> {
    public static final int NUMBER = 12;
    public static final TaskModule MACHINE = new TaskModule();

    /// A safety margin for deadlines. The cluster may correct its time by less than this amount
    /// without adjusting deadlines.
    private static final long CLOCK_STEP_MILLIS = 1_000;

    /// The response to most operations.
    public record Accepted() implements ModuleResponse {}

    /// The response to a [PlacementPass], with the steps that it has taken.
    public record Placed(long steps) implements ModuleResponse {}

    public record Opened(String secret) implements ModuleResponse {
        @Override
        public String toString() {
            return "Opened[]";
        }
    }

    public record JobStarted(int id, Job job) implements ModuleResponse {}

    /// The reason why a fenced write is rejected: it comes from an incarnation of an actor that has
    /// ended.
    public enum Fencing implements Refusal.Reason {
        STALE_INCARNATION;

        @Override
        public Refusal.Kind kind() {
            return Refusal.Kind.FAILED_PRECONDITION;
        }
    }

    private TaskModule() {
        super(NUMBER, "tasks", TaskOperation.class, TaskTables.ALL);
    }

    @Override
    protected ModuleResponse execute(TaskOperation operation, Workspace keys) {
        switch (PoolIds.stored(keys, operation)) {
            case TaskOperation.Open open -> {
                return open(open, keys);
            }
            case TaskOperation.StartJob start -> {
                return startJob(start, keys);
            }
            case TaskOperation.Close close -> close(close, keys);
            case TaskOperation.RegisterNode register -> registerNode(register, keys);
            case TaskOperation.CreateActor create -> createActor(create, keys);
            case TaskOperation.StartActor start -> startActor(start, keys);
            case TaskOperation.StopActor stop -> stopActor(stop, keys);
            case TaskOperation.CreateGroup create -> createGroup(create, keys);
            case TaskOperation.RemoveGroup(var id, var pool) -> removeGroup(id, pool, keys);
            case TaskOperation.CheckIncarnation check -> checkIncarnation(check, keys);
            case TaskOperation.Place _ -> {
                return new Placed(new PlacementPass(keys).run());
            }
        }
        return new Accepted();
    }

    private static void changed(Workspace keys, String pool) {
        PoolChanges.record(keys, pool);
        DUE.add(keys, new Due(0));
    }

    private static Opened open(TaskOperation.Open open, Workspace keys) {
        if (!keys.hasClientLease(open.session())) {
            throw sessionEnded();
        }
        Pool pool = POOLS.get(keys, open.pool()) instanceof Pool found ? found : new Pool(open.secret(), 0);
        Session session = SESSIONS.get(keys, open.session());
        if (session == null) {
            SESSIONS.put(keys, open.session(), new Session(open.ttlMillis(), "", 0, open.pool()), open.session());
            POOLS.put(keys, open.pool(), new Pool(pool.secret(), pool.sessions() + 1));
            if (pool.sessions() == 0 && keys.featureLevel() >= FeatureLevel.THIRD) {
                PoolChanges.record(keys, open.pool());
            }
        } else if (!session.pool().equals(open.pool())) {
            throw Refusal.Kind.ALREADY_EXISTS.because("the lease has a session in another pool: use a new lease");
        }
        return new Opened(pool.secret());
    }

    private static void close(TaskOperation.Close close, Workspace keys) {
        if (SESSIONS.get(keys, close.session()) instanceof Session session
                && session.pool().equals(close.pool())) {
            end(close.session(), false, keys);
        }
    }

    private static RuntimeException sessionEnded() {
        return Refusal.Kind.NOT_FOUND.because("the session has ended or belongs to another user: open a new one");
    }

    private static Session session(long id, String pool, Workspace keys) {
        if (keys.hasClientLease(id)
                && SESSIONS.get(keys, id) instanceof Session session
                && session.pool().equals(pool)) {
            return session;
        }
        throw sessionEnded();
    }

    @Override
    public void leaseEnded(long lease, boolean isExpiry, Workspace keys) {
        // A node is not notified when its lease is revoked. So, unlike after an expiry, it may keep serving until
        // the TTL has passed since its last renewal.
        end(lease, !isExpiry, keys);
    }

    private static void end(long id, boolean mayStillServe, Workspace keys) {
        Session session = SESSIONS.get(keys, id);
        if (session == null) {
            return;
        }
        SESSIONS.delete(keys, id);
        if (POOLS.get(keys, session.pool()) instanceof Pool pool && pool.sessions() > 1) {
            POOLS.put(keys, session.pool(), new Pool(pool.secret(), pool.sessions() - 1));
        } else {
            POOLS.delete(keys, session.pool());
        }
        if (NODES.get(keys, session.node()) instanceof Node node) {
            long silentFromMillis = mayStillServe ? keys.timeAfter(session.ttlMillis() + CLOCK_STEP_MILLIS) : 0;
            NODES.put(keys, session.node(), new Node(node.offer(), true, silentFromMillis, node.pool()));
            DUE.add(keys, new Due(silentFromMillis));
        }
        if (JOBS.get(keys, (long) session.job()) instanceof Job job) {
            JOBS.put(keys, (long) session.job(), new Job(job.program(), keys.nextRevision(), job.pool()));
        }
        changed(keys, session.pool());
    }

    @Override
    public List<Bytes> namesOf(long lease, KeyspaceView keys) {
        return SESSIONS.get(keys, lease) instanceof Session session
                ? List.of(TaskPools.permissionKey(session.pool()))
                : List.of();
    }

    private static void registerNode(TaskOperation.RegisterNode register, Workspace keys) {
        Session session = session(register.session(), register.pool(), keys);
        if (session.node().equals(register.id())) {
            requireSameContent(
                    keys,
                    () -> NODES.get(keys, register.id()) instanceof Node node
                            && node.offer().equals(register.offer()));
            return;
        }
        if (!session.node().isEmpty() || NODES.contains(keys, register.id())) {
            throw Refusal.Kind.ALREADY_EXISTS.because("each node needs a new id and a session of its own");
        }
        TaskLimits.requireBelow(
                keys,
                NODES.all().count(keys),
                TaskLimits.NODES_MAX,
                "nodes",
                session.pool(),
                NODES.all().scan(keys).map(row -> row.value().pool()));
        NODES.put(keys, register.id(), new Node(register.offer(), false, 0, session.pool()));
        var withNode = new Session(session.ttlMillis(), register.id(), session.job(), session.pool());
        SESSIONS.put(keys, register.session(), withNode, register.session());
        changed(keys, session.pool());
    }

    /// Returns the greatest id of a job that this cluster, or a primary before it, may have issued.
    private static int lastJob(Workspace keys) {
        var row = COMMON.row(keys, ONLY);
        return row == null
                ? keys.lostWrites().skipSmall(0, 0)
                : keys.lostWrites().skipSmall(row.value().lastJob(), row.modRevision());
    }

    private static JobStarted startJob(TaskOperation.StartJob start, Workspace keys) {
        Session session = session(start.session(), start.pool(), keys);
        if (JOBS.get(keys, (long) session.job()) instanceof Job job) {
            requireSameContent(keys, () -> job.program().equals(start.program()));
            return new JobStarted(session.job(), job);
        }
        TaskLimits.requireBelow(
                keys,
                JOBS.all().count(keys),
                TaskLimits.JOBS_MAX,
                "jobs that run or have actors",
                session.pool(),
                JOBS.all().scan(keys).map(row -> row.value().pool()));
        TaskLimits.requireSpace(keys, session.pool());
        int id = Math.incrementExact(lastJob(keys));
        var job = new Job(start.program(), 0, session.pool());
        COMMON.put(keys, ONLY, new Common("", id));
        JOBS.put(keys, (long) id, job);
        SESSIONS.put(
                keys,
                start.session(),
                new Session(session.ttlMillis(), session.node(), id, session.pool()),
                start.session());
        PoolChanges.record(keys, session.pool());
        return new JobStarted(id, job);
    }

    private static void requireJobAndFreeName(int job, String pool, Name inPool, Workspace keys) {
        Name name = Name.of(inPool.isGroup(), pool, inPool.namespace(), inPool.name());
        if (!(JOBS.get(keys, (long) job) instanceof Job found && found.pool().equals(pool))) {
            throw Refusal.Kind.NOT_FOUND.because("job " + job + " has ended: start the program again");
        }
        if (NAMES.contains(keys, name)) {
            throw Refusal.Kind.ALREADY_EXISTS.because((name.isGroup() ? "a placement group" : "an actor") + " named '"
                    + name.name() + "' exists in the namespace '" + inPool.namespace() + "': use it, or another name");
        }
    }

    private static void createActor(TaskOperation.CreateActor create, Workspace keys) {
        if (!TaskRepetitions.admitsNew(keys, create)) {
            return;
        }
        var spec = create.spec();
        requireJobAndFreeName(spec.job(), spec.pool(), new Name(false, spec.namespace(), spec.name()), keys);
        TaskLimits.requireBelow(
                keys,
                CREATIONS.all().count(keys),
                TaskLimits.ACTORS_MAX,
                "actors",
                spec.pool(),
                ACTORS.all()
                        .scan(keys)
                        .filter(row -> row.value().phase() != Phase.DEAD)
                        .map(row -> row.value().spec().pool()));
        TaskLimits.requireSpace(keys, spec.pool());
        ACTORS.put(keys, create.id(), new Actor(spec, Phase.PENDING, 0, 0, "", -1, "", "", 0));
        CREATIONS.put(keys, create.id(), new TaskTables.Creation(create.creation()));
        changed(keys, spec.pool());
    }

    private static void startActor(TaskOperation.StartActor start, Workspace keys) {
        if (ACTORS.get(keys, start.actor()) instanceof Actor actor
                && actor.spec().pool().equals(start.pool())
                && actor.phase() == Phase.STARTING
                && actor.incarnation() == start.incarnation()) {
            ACTORS.put(keys, start.actor(), actor.started(start.address()));
            PoolChanges.record(keys, start.pool());
        }
    }

    private static void stopActor(TaskOperation.StopActor stop, Workspace keys) {
        Actor actor = ACTORS.get(keys, stop.actor());
        if (actor == null || actor.phase() == Phase.DEAD || !actor.spec().pool().equals(stop.pool())) {
            return;
        }
        if (stop.incarnation() == 0 || isCurrent(actor, stop.incarnation())) {
            long revision = keys.nextRevision();
            Actor next = stop.restart()
                    ? actor.restartedOrDead(revision, stop.reason())
                    : actor.dead(revision, stop.reason());
            put(keys, stop.actor(), next);
            changed(keys, stop.pool());
        }
    }

    private static boolean isCurrent(Actor actor, long incarnation) {
        return actor.isPlaced() && actor.incarnation() == incarnation;
    }

    static void put(Workspace keys, String id, Actor actor) {
        ACTORS.put(keys, id, actor);
        if (actor.phase() == Phase.DEAD) {
            CREATIONS.delete(keys, id);
        }
    }

    private static void createGroup(TaskOperation.CreateGroup create, Workspace keys) {
        if (!TaskRepetitions.admitsNew(keys, create)) {
            return;
        }
        var spec = create.spec();
        requireJobAndFreeName(spec.job(), spec.pool(), new Name(true, spec.namespace(), spec.name()), keys);
        long removed = TaskTables.ENDED
                .all()
                .scan(keys)
                .filter(row -> row.key().isGroup())
                .count();
        TaskLimits.requireBelow(
                keys,
                GROUPS.all().count(keys) - (int) removed,
                TaskLimits.GROUPS_MAX,
                "placement groups",
                spec.pool(),
                GROUPS.all()
                        .scan(keys)
                        .filter(row -> row.value().endedRevision() == 0)
                        .map(row -> row.value().spec().pool()));
        TaskLimits.requireSpace(keys, spec.pool());
        GROUPS.put(
                keys,
                create.id(),
                new Group(spec, Collections.nCopies(spec.bundles().size(), ""), 0));
        changed(keys, spec.pool());
    }

    private static void removeGroup(String id, String pool, Workspace keys) {
        if (GROUPS.get(keys, id) instanceof Group group
                && group.endedRevision() == 0
                && group.spec().pool().equals(pool)) {
            GROUPS.put(keys, id, new Group(group.spec(), List.of(), keys.nextRevision()));
            changed(keys, pool);
        }
    }

    private static void checkIncarnation(TaskOperation.CheckIncarnation check, Workspace keys) {
        if (PoolIds.visibleActors(keys, check.actor()).noneMatch(actor -> isCurrent(actor, check.incarnation()))) {
            throw Fencing.STALE_INCARNATION.because("incarnation " + check.incarnation()
                    + " of the actor has ended, so nothing is written: the actor is dead or runs elsewhere");
        }
    }

    @Override
    protected List<RangePermission> permissionsOf(TaskOperation operation, KeyspaceView keys) {
        return switch (operation) {
            case TaskOperation.Place _ -> ONLY_CONTROLLERS;
            // An actor writes as its own user, which needs permissions only for the data that it writes.
            case TaskOperation.CheckIncarnation _ -> List.of();
            case TaskOperation.Open open -> toRunIn(open.pool());
            case TaskOperation.Close close -> toRunIn(close.pool());
            case TaskOperation.RegisterNode register -> toRunIn(register.pool());
            case TaskOperation.StartJob start -> toRunIn(start.pool());
            case TaskOperation.CreateActor create -> toRunIn(create.spec().pool());
            case TaskOperation.StartActor start -> toRunIn(start.pool());
            case TaskOperation.StopActor stop -> toRunIn(stop.pool());
            case TaskOperation.CreateGroup create -> toRunIn(create.spec().pool());
            case TaskOperation.RemoveGroup remove -> toRunIn(remove.pool());
        };
    }

    static List<RangePermission> toRunIn(String pool) {
        return RangePermission.writing(List.of(TaskPools.permissionKey(pool)));
    }

    @Override
    protected boolean takesSpace(TaskOperation operation) {
        return operation instanceof TaskOperation.CreateActor
                || operation instanceof TaskOperation.CreateGroup
                || operation instanceof TaskOperation.StartJob;
    }

    @Override
    protected void check(KeyspaceView keys) {
        int living = 0;
        for (var row : ACTORS.all().rows(keys, Integer.MAX_VALUE)) {
            Actor actor = row.value();
            boolean isLiving = actor.phase() != Phase.DEAD;
            living += isLiving ? 1 : 0;
            if (actor.isPlaced() != NODES.contains(keys, actor.node())
                    || (isLiving && !JOBS.contains(keys, (long) actor.spec().job()))) {
                throw new IllegalStateException("the node or the job of " + actor + " is missing");
            }
            if (NODES.get(keys, actor.node()) instanceof Node node
                    && !node.pool().equals(actor.spec().pool())) {
                throw new IllegalStateException(actor + " is on a node of another pool");
            }
        }
        if (living != CREATIONS.all().count(keys)) {
            throw new IllegalStateException("the creations are not those of the actors that are not dead");
        }
        FreeResources.of(keys).checkNotOverbooked();
    }
}
