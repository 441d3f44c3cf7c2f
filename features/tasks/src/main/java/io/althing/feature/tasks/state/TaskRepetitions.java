package io.althing.feature.tasks.state;

import static io.althing.feature.tasks.state.TaskTables.ACTORS;
import static io.althing.feature.tasks.state.TaskTables.CREATIONS;
import static io.althing.feature.tasks.state.TaskTables.ENDED_IDS;
import static io.althing.feature.tasks.state.TaskTables.GROUPS;

import io.althing.feature.tasks.state.TaskTables.Actor;
import io.althing.feature.tasks.state.TaskTables.ActorSpec;
import io.althing.feature.tasks.state.TaskTables.Group;
import io.althing.feature.tasks.state.TaskTables.GroupSpec;
import io.althing.feature.tasks.state.TaskTables.Phase;
import io.althing.platform.encoding.Fingerprints;
import io.althing.platform.encoding.ValueCodec;
import io.althing.platform.state.Refusal;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;
import io.althing.store.module.Workspace;
import io.althing.store.share.FairShares;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/// Recognises repeated requests. From feature level 2 on, it compares their content, and remembers
/// the ids of dead actors and removed placement groups that are no longer listed, so that a repeated
/// request does not create them again.
final class TaskRepetitions {
    @Limit(
            of = "time for which the id of a dead actor or a removed placement group is recognised",
            per = Limit.Per.OWNER,
            unit = Limit.Unit.MILLISECONDS,
            beyond = "a repeated request can create it again")
    private static final long KEPT_MILLIS = 300_000;

    @Limit(
            of = "recognised ids of dead actors and removed placement groups",
            per = Limit.Per.CLUSTER,
            shared = true,
            beyond = "try later; a team or pool may have half of what the others leave")
    private static final int IDS_MAX = 40_000;

    private static final int DELETIONS_MAX = 5_000;

    /// Expired rows wait this long, so that one pass deletes many of them.
    private static final long DELAY_MILLIS = 10_000;

    private static final ValueCodec<ActorSpec> ACTOR = new ValueCodec<>(ActorSpec.class);
    private static final ValueCodec<GroupSpec> GROUP = new ValueCodec<>(GroupSpec.class);

    record EndedKey(String pool, boolean isGroup, String id) {}

    record Unlisted(long sinceMillis, long fingerprint) {}

    private TaskRepetitions() {}

    /// Records an actor or a group. Call this before its row is deleted.
    static void add(Workspace keys, TaskTables.Ended ended) {
        if (keys.featureLevel() < FeatureLevel.SECOND) {
            return;
        }
        String id = ended.id();
        if (ended.isGroup()) {
            GroupSpec spec = Objects.requireNonNull(GROUPS.get(keys, id)).spec();
            add(keys, new EndedKey(spec.pool(), true, id), GROUP.encode(spec).bytes());
        } else {
            ActorSpec spec = Objects.requireNonNull(ACTORS.get(keys, id)).spec();
            add(keys, new EndedKey(spec.pool(), false, id), ACTOR.encode(spec).bytes());
        }
    }

    private static void add(Workspace keys, EndedKey key, Bytes spec) {
        ENDED_IDS.table().put(keys, key, new Unlisted(keys.calendarMillis(), Fingerprints.of(spec)));
    }

    /// Deletes expired rows, and schedules a pass for the next deletion.
    static void deleteExpired(Workspace keys) {
        if (keys.featureLevel() >= FeatureLevel.SECOND) {
            ENDED_IDS.deleteExpired(keys, KEPT_MILLIS, DELETIONS_MAX);
            long dueMillis = Math.max(keys.timeMillis(), ENDED_IDS.expiryMillis(keys, KEPT_MILLIS));
            if (dueMillis != Long.MAX_VALUE) {
                TaskTables.DUE.add(keys, new TaskTables.Due((dueMillis / DELAY_MILLIS + 1) * DELAY_MILLIS));
            }
        }
    }

    static boolean admitsNew(Workspace keys, TaskOperation.CreateActor create) {
        if (ACTORS.get(keys, create.id()) instanceof Actor actor) {
            requireSamePool(actor.spec().pool(), create.spec().pool());
            requireSameContent(
                    keys,
                    () -> actor.spec().equals(create.spec())
                            && (actor.phase() == Phase.DEAD
                                    || new TaskTables.Creation(create.creation())
                                            .equals(CREATIONS.get(keys, create.id()))));
            return false;
        }

        return admitsNew(
                keys,
                new EndedKey(create.spec().pool(), false, create.id()),
                ACTOR.encode(create.spec()).bytes());
    }

    static boolean admitsNew(Workspace keys, TaskOperation.CreateGroup create) {
        if (GROUPS.get(keys, create.id()) instanceof Group group) {
            requireSamePool(group.spec().pool(), create.spec().pool());
            requireSameContent(keys, () -> group.spec().equals(create.spec()));
            return false;
        }

        return admitsNew(
                keys,
                new EndedKey(create.spec().pool(), true, create.id()),
                GROUP.encode(create.spec()).bytes());
    }

    /// Returns true for a new id, and false for a repeated request. Refuses a request that reuses
    /// an id with other content, or whose pool has filled its share of the table.
    private static boolean admitsNew(Workspace keys, EndedKey key, Bytes spec) {
        if (keys.featureLevel() < FeatureLevel.SECOND) {
            return true;
        }
        var ids = ENDED_IDS.table();
        if (ids.get(keys, key) instanceof Unlisted first) {
            requireSameContent(keys, () -> first.fingerprint() == Fingerprints.of(spec));
            return false;
        }
        String team = keys.auth().ownerOfName(key.pool());
        // The pools of a team are its name, and its name with a hyphen, which sorts just before the dot.
        var own = team.isEmpty() ? ids.where(key.pool()) : ids.all().from(team).before(team + ".");
        if (FairShares.isHalfReached(IDS_MAX, ids.all().count(keys), own.count(keys))) {
            throw Refusal.Kind.RESOURCE_EXHAUSTED.because("too many actors and placement groups of this pool have"
                    + " ended in the last 5 minutes: try again later, and reuse actors");
        }
        return true;
    }

    /// Checks that a request whose id exists is a retry, and does not collide with another pool.
    private static void requireSamePool(String stored, String requested) {
        if (!stored.equals(requested)) {
            throw Refusal.Kind.ALREADY_EXISTS.because("the id is taken: choose a random id");
        }
    }

    /// Refuses a request that has the id or the session of an earlier request, but other content.
    static void requireSameContent(Workspace keys, BooleanSupplier isSame) {
        if (keys.featureLevel() >= FeatureLevel.SECOND && !isSame.getAsBoolean()) {
            throw Refusal.Kind.ALREADY_EXISTS.because(
                    "an earlier request with this id or session had other content: use a new one");
        }
    }
}
