package io.althing.feature.tasks.state;

import static io.althing.feature.tasks.state.TaskLimits.require;

import io.althing.platform.encoding.Validated;
import io.althing.platform.state.Empty;
import io.althing.platform.state.Receipts;
import io.althing.platform.state.Retention;
import io.althing.platform.state.Table;
import io.althing.platform.state.Timer;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Bytes;
import java.util.List;
import java.util.SortedMap;

/// The tables of [TaskModule]. `tasks.proto` documents their fields. Amounts of resources are
/// counted in parts, [TaskLimits#PARTS_PER_UNIT] to a unit. A text that is not set is empty.
public final class TaskTables {
    /// The id of the most recently started job of any pool.
    ///
    /// @param secret empty, because each [Pool] has its own. A stored field cannot be removed
    public record Common(String secret, int lastJob) {}

    /// A pool that has open sessions, with their number and their common secret; see [TaskPools].
    public record Pool(String secret, int sessions) {}

    /// The session of a node or a driver.
    ///
    /// @param job the id of the job that the session has started; 0 if it has started none
    public record Session(long ttlMillis, String node, int job, String pool) {}

    public record Offer(
            String name,
            String address,
            String directory,
            SortedMap<String, Long> resources,
            SortedMap<String, String> labels)
            implements Validated {
        @Override
        public void validate() {
            TaskLimits.checkNames(name, address, directory);
            TaskLimits.checkLabels(labels);
            TaskLimits.checkResources(resources);
        }
    }

    /// A node that offers resources to workers.
    ///
    /// @param isLost whether the node's session has ended
    /// @param silentFromMillis for a lost node, the time from which its workers certainly
    ///     acknowledge no more calls
    public record Node(Offer offer, boolean isLost, long silentFromMillis, String pool) {}

    public record Program(String namespace, List<String> codePath, SortedMap<String, String> settings)
            implements Validated {
        @Override
        public void validate() {
            TaskLimits.checkNames(namespace);
            require(
                    codePath.size() + settings.size() <= TaskLimits.JOB_ENTRIES_MAX,
                    "the code path and the settings have more than " + TaskLimits.JOB_ENTRIES_MAX
                            + " entries: set ray.job.code-search-path to a folder with the jars");
            require(
                    codePath.toString().length() + settings.toString().length() <= TaskLimits.JOB_CHARS_MAX,
                    "the code path and the settings have more than " + TaskLimits.JOB_CHARS_MAX
                            + " characters: set ray.job.code-search-path to a folder with the jars");
        }
    }

    /// A job, which is one run of a program.
    ///
    /// @param endedRevision the revision at which the job ended; 0 while it is running
    public record Job(Program program, long endedRevision, String pool) {}

    public record ActorSpec(
            int job,
            String namespace,
            String name,
            String className,
            boolean isDetached,
            String owner,
            String preferredNode,
            SortedMap<String, Long> resources,
            String group,
            int bundle,
            int maxRestarts,
            int maxTaskRetries,
            int maxPendingCalls,
            String pool)
            implements Validated {
        @Override
        public void validate() {
            TaskLimits.checkNames(namespace, name, className, owner, preferredNode, group, pool);
            TaskLimits.checkNamespace(namespace);
            TaskLimits.checkResources(resources);
        }
    }

    public enum Phase {
        PENDING,
        STARTING,
        ALIVE,
        DEAD
    }

    /// The current state of an actor.
    ///
    /// @param endedRevision the revision at which the actor died; 0 if it is not dead
    public record Actor(
            ActorSpec spec,
            Phase phase,
            long incarnation,
            int restarts,
            String node,
            int bundle,
            String address,
            String reason,
            long endedRevision) {
        public boolean isPlaced() {
            return phase == Phase.STARTING || phase == Phase.ALIVE;
        }

        Actor placed(long revision, String onNode, int inBundle) {
            return new Actor(spec, Phase.STARTING, revision, restarts, onNode, inBundle, "", reason, 0);
        }

        Actor started(String atAddress) {
            return new Actor(spec, Phase.ALIVE, incarnation, restarts, node, bundle, atAddress, reason, 0);
        }

        Actor pending(int restartsSoFar, String why) {
            return new Actor(spec, Phase.PENDING, incarnation, restartsSoFar, "", -1, "", why, 0);
        }

        Actor dead(long revision, String why) {
            return new Actor(spec, Phase.DEAD, incarnation, restarts, "", -1, "", why, revision);
        }

        Actor restartedOrDead(long revision, String why) {
            return spec.maxRestarts < 0 || restarts < spec.maxRestarts
                    ? pending(restarts + 1, why)
                    : dead(revision, why);
        }
    }

    public record Creation(Bytes creation) {}

    public enum Strategy {
        PACK,
        SPREAD,
        STRICT_PACK,
        STRICT_SPREAD
    }

    public record Bundle(SortedMap<String, Long> resources) {}

    public record GroupSpec(
            int job, String namespace, String name, Strategy strategy, List<Bundle> bundles, String pool)
            implements Validated {
        @Override
        public void validate() {
            TaskLimits.checkNames(namespace, name, pool);
            TaskLimits.checkNamespace(namespace);
            require(
                    !bundles.isEmpty() && bundles.size() <= TaskLimits.BUNDLES_MAX,
                    "a placement group needs 1 to " + TaskLimits.BUNDLES_MAX + " bundles");
            bundles.forEach(bundle -> TaskLimits.checkResources(bundle.resources));
        }
    }

    /// The current state of a placement group.
    ///
    /// @param nodes the node of each bundle; an empty string for a bundle that is not placed. If a
    ///     node is lost, the bundles on other nodes stay where they are
    /// @param endedRevision the revision at which the group was removed; 0 if it is not removed
    public record Group(GroupSpec spec, List<String> nodes, long endedRevision) {
        public boolean isPlaced() {
            return endedRevision == 0 && !nodes.contains("");
        }
    }

    record Name(boolean isGroup, String namespace, String name) {
        /// A namespace has no line break, so the names of different pools are never equal.
        static Name of(boolean isGroup, String pool, String namespace, String name) {
            return new Name(isGroup, pool.isEmpty() ? namespace : pool + "\n" + namespace, name);
        }
    }

    record Ended(long revision, boolean isGroup, String id) {}

    /// A time at which a [PlacementPass] must run.
    public record Due(long dueMillis) implements Timer {}

    /// The key of the single row in [#COMMON], and of the row of all pools in [#CHANGED].
    public static final long ONLY = 0;

    public static final Table<Long, Common> COMMON =
            table(1, "common", Long.class, Common.class).retention(Retention.fixedRows(1));

    /// Has rows that are written with every change that clients can see: see [PoolChanges].
    public static final Table<Long, Empty> CHANGED = table(2, "changed", Long.class, Empty.class)
            .retention(Retention.automatic("The last session of the pool ends. One row always stays."));

    /// The sessions, keyed by the id of their lease. Each row is attached to that lease.
    public static final Table<Long, Session> SESSIONS =
            table(3, "sessions", Long.class, Session.class).retention(Retention.automatic("The session ends."));

    public static final Table<String, Node> NODES =
            table(4, "nodes", String.class, Node.class).retention(Retention.automatic("The session ends."));
    public static final Table<Long, Job> JOBS = table(5, "jobs", Long.class, Job.class)
            .retention(Retention.automatic("The job's driver and all its actors have ended."));
    static final Table<Name, Empty> NAMES = table(6, "names", Name.class, Empty.class);
    static final Table<Ended, Empty> ENDED = table(7, "ended", Ended.class, Empty.class);
    public static final Table<String, Actor> ACTORS = table(8, "actors", String.class, Actor.class)
            .indexedBy(
                    NAMES,
                    (_, actor) -> names(
                            Name.of(false, actor.spec.pool, actor.spec.namespace, actor.spec.name),
                            actor.endedRevision))
            .indexedBy(ENDED, (id, actor) -> ended(false, id, actor.endedRevision))
            .retention(
                    Retention.automatic("The actor or placement group has ended, and 200 others have ended after it.")
                            .harmlessBecause("The rows are only listed. The id stays in the table `ended ids`."));
    public static final Table<String, Creation> CREATIONS =
            table(9, "creations", String.class, Creation.class).retention(Retention.automatic("The actor dies."));
    public static final Table<String, Group> GROUPS = table(10, "groups", String.class, Group.class)
            .indexedBy(
                    NAMES,
                    (_, group) -> names(
                            Name.of(true, group.spec.pool, group.spec.namespace, group.spec.name), group.endedRevision))
            .indexedBy(ENDED, (id, group) -> ended(true, id, group.endedRevision))
            .retention(
                    Retention.automatic("The actor or placement group has ended, and 200 others have ended after it.")
                            .harmlessBecause("The rows are only listed. The id stays in the table `ended ids`."));
    public static final Table<Due, Empty> DUE =
            table(11, "due", Due.class, Empty.class).retention(Retention.automatic("The timer fires."));
    static final Table<String, Pool> POOLS = table(12, "pools", String.class, Pool.class)
            .retention(Retention.automatic("The last session of the pool ends."));

    static final Receipts<TaskRepetitions.EndedKey, TaskRepetitions.Unlisted> ENDED_IDS = new Receipts<>(
            table(13, "ended ids", TaskRepetitions.EndedKey.class, TaskRepetitions.Unlisted.class)
                    .retention(Retention.automatic("The actor or placement group has not been listed for 5 minutes.")),
            14,
            FeatureLevel.SECOND,
            TaskRepetitions.Unlisted::sinceMillis);

    static final List<Table<?, ?>> ALL =
            List.of(COMMON, CHANGED, SESSIONS, NODES, JOBS, ACTORS, CREATIONS, GROUPS, DUE, POOLS, ENDED_IDS.table());

    private TaskTables() {}

    private static <K, V> Table<K, V> table(int number, String name, Class<K> key, Class<V> value) {
        return Table.of(number, name, key, value);
    }

    private static List<Name> names(Name name, long endedRevision) {
        return name.name.isEmpty() || endedRevision != 0 ? List.of() : List.of(name);
    }

    private static List<Ended> ended(boolean isGroup, String id, long revision) {
        return revision == 0 ? List.of() : List.of(new Ended(revision, isGroup, id));
    }
}
