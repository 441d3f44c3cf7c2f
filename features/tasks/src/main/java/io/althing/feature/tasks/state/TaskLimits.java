package io.althing.feature.tasks.state;

import io.althing.platform.state.Refusal;
import io.althing.store.data.Limit;
import io.althing.store.module.Workspace;
import io.althing.store.share.FairShares;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// The limits of the control state of tasks and actors. They are low because every driver and node
/// receives the whole state after each change, and because each placement pass reads the whole
/// state.
public final class TaskLimits {
    @Limit(of = "nodes that offer workers", per = Limit.Per.CLUSTER, shared = true)
    static final int NODES_MAX = 200;

    @Limit(of = "jobs of tasks and actors", per = Limit.Per.CLUSTER, shared = true)
    static final int JOBS_MAX = 100;

    @Limit(of = "actors that are not dead", per = Limit.Per.CLUSTER, shared = true)
    static final int ACTORS_MAX = 2_000;

    @Limit(of = "placement groups", per = Limit.Per.CLUSTER, shared = true)
    static final int GROUPS_MAX = 100;

    @Limit(of = "bundles of a placement group", per = Limit.Per.REQUEST)
    static final int BUNDLES_MAX = 64;

    @Limit(of = "kinds of resources of a node, an actor or a bundle", per = Limit.Per.REQUEST)
    static final int RESOURCES_MAX = 8;

    @Limit(of = "labels of a node that offers workers", per = Limit.Per.REQUEST)
    static final int LABELS_MAX = 16;

    @Limit(of = "arguments of an actor's constructor", per = Limit.Per.REQUEST, unit = Limit.Unit.BYTES)
    static final int CREATION_BYTES_MAX = 64 << 10;

    @Limit(of = "code path and settings of a job", per = Limit.Per.REQUEST, unit = Limit.Unit.CHARACTERS)
    static final int JOB_CHARS_MAX = 64 << 10;

    @Limit(of = "entries in the code path and the settings of a job", per = Limit.Per.REQUEST)
    static final int JOB_ENTRIES_MAX = 1_000;

    @Limit(
            of = "all jobs, actors and placement groups, with the arguments of constructors",
            per = Limit.Per.CLUSTER,
            shared = true,
            unit = Limit.Unit.BYTES,
            beyond = "new ones are refused")
    static final int STORED_BYTES_MAX = 16 << 20;

    @Limit(
            of = "name of a node, an actor, a placement group or their namespace",
            per = Limit.Per.REQUEST,
            unit = Limit.Unit.CHARACTERS)
    static final int NAME_CHARS_MAX = 256;

    @Limit(
            of = "dead actors and removed placement groups that are listed",
            per = Limit.Per.CLUSTER,
            shared = true,
            beyond = "the oldest is forgotten",
            harmless = "a forgotten actor counts as dead, and its id is still recognised")
    static final int ENDED_MAX = 200;

    /// Amounts of resources are stored as integers in parts of a unit, as in Ray. For example, half
    /// a CPU is stored as 5,000.
    public static final int PARTS_PER_UNIT = 10_000;

    static final int ID_CHARS_MAX = 64;
    static final int REASON_CHARS_MAX = 1_000;
    static final long TTL_MILLIS_MAX = 3_600_000;
    private static final long PARTS_MAX = 1_000_000_000_000_000_000L;

    private TaskLimits() {}

    static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new IllegalArgumentException(otherwise);
        }
    }

    static void checkId(String id) {
        require(!id.isEmpty() && id.length() <= ID_CHARS_MAX, "an id needs 1 to " + ID_CHARS_MAX + " characters");
    }

    static void checkNames(String... names) {
        for (String name : names) {
            require(
                    name.length() <= NAME_CHARS_MAX,
                    "a name or an address has more than " + NAME_CHARS_MAX + " characters: shorten it");
        }
    }

    static void checkNamespace(String namespace) {
        require(!namespace.contains("\n"), "a namespace must not contain a line break");
    }

    static void checkResources(Map<String, Long> resources) {
        require(resources.size() <= RESOURCES_MAX, "name at most " + RESOURCES_MAX + " kinds of resources");
        resources.forEach((name, parts) -> {
            require(name.length() <= ID_CHARS_MAX, "a resource's name has at most " + ID_CHARS_MAX + " characters");
            require(parts >= 0 && parts <= PARTS_MAX, "the amount of " + name + " must be from 0 to 10^14");
        });
    }

    static void checkLabels(Map<String, String> labels) {
        require(labels.size() <= LABELS_MAX, "give a node at most " + LABELS_MAX + " labels");
        labels.forEach((name, value) -> require(
                name.length() <= ID_CHARS_MAX && value.length() <= ID_CHARS_MAX,
                "the name and the value of a label have at most " + ID_CHARS_MAX + " characters each"));
    }

    /// Rejects the request if the control state has reached its maximum size. The size is limited
    /// because placing actors reads much of it.
    static void requireSpace(Workspace keys, String pool) {
        long bytes = keys.liveBytes();
        long ownBytes = 0;
        if (keys.hasShares() && FairShares.isHalfReached(STORED_BYTES_MAX, bytes, bytes)) {
            // Sessions and recognised ids are left out, because a team could fill the limit with them.
            bytes = 0;
            for (var table : List.of(TaskTables.JOBS, TaskTables.ACTORS, TaskTables.CREATIONS, TaskTables.GROUPS)) {
                var use = keys.useOf(table.all().range(), ACTORS_MAX + ENDED_MAX);
                bytes += use.bytes();
                ownBytes += pool.isEmpty() ? 0 : use.ownBytes();
            }
        }
        if (FairShares.isHalfReached(STORED_BYTES_MAX, bytes, ownBytes)) {
            throw Refusal.Kind.RESOURCE_EXHAUSTED.because("the jobs and actors of the cluster take 16 MiB, which is"
                    + " their limit, or your team has reached its share: end some of them,"
                    + " and give constructors large arguments through Ray.put");
        }
    }

    /// Rejects the request if the cluster has reached a limit, or if a pool other than the default
    /// pool already has as much as is still free. The pools of a team count together.
    ///
    /// @param pools the pool of each thing that is counted; read only near the limit
    static void requireBelow(Workspace keys, int count, int max, String what, String pool, Stream<String> pools) {
        UnaryOperator<String> ownerOf = each -> keys.hasShares() ? TaskPools.ownerOf(keys.auth(), each) : each;
        if (!pool.isEmpty()
                && count < max
                && FairShares.isHalfReached(max, count, count)
                && FairShares.isHalfReached(
                        max,
                        count,
                        pools.map(ownerOf).filter(ownerOf.apply(pool)::equals).count())) {
            throw Refusal.Kind.RESOURCE_EXHAUSTED.because(
                    "the pool " + pool + " has reached its share of the cluster's " + max + " " + what
                            + ", which is half of what other teams and pools leave: end some of them");
        }
        if (count >= max) {
            throw Refusal.Kind.RESOURCE_EXHAUSTED.because(
                    "the cluster has " + max + " " + what + ", which is its limit: end some of them");
        }
    }
}
