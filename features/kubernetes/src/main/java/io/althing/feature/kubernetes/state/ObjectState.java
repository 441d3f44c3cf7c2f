package io.althing.feature.kubernetes.state;

import static io.althing.feature.kubernetes.state.ObjectTables.CLAIMS;
import static io.althing.feature.kubernetes.state.ObjectTables.DELETIONS;
import static io.althing.feature.kubernetes.state.ObjectTables.DELETION_ORDER;
import static io.althing.feature.kubernetes.state.ObjectTables.EXPIRIES;
import static io.althing.feature.kubernetes.state.ObjectTables.MARKS;
import static io.althing.feature.kubernetes.state.ObjectTables.OBJECTS;

import io.althing.feature.kubernetes.state.ObjectOperation.Condition;
import io.althing.feature.kubernetes.state.ObjectOperation.Expire;
import io.althing.feature.kubernetes.state.ObjectOperation.Put;
import io.althing.feature.kubernetes.state.ObjectOperation.Remove;
import io.althing.feature.kubernetes.state.ObjectOutcome.Refused;
import io.althing.platform.state.Row;
import io.althing.platform.state.TeamRestore;
import io.althing.platform.state.Timer;
import io.althing.platform.state.TypedStateMachine;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.Team;
import io.althing.store.auth.User;
import io.althing.store.cluster.AuditAction;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.data.Limit;
import io.althing.store.module.HistoryPolicy;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.WorkClass;
import io.althing.store.module.Workspace;
import io.althing.store.share.FairShares;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The state machine that stores the objects of the Kubernetes API. It applies a write only if the
/// state from which the write was computed is still current.
public final class ObjectState extends TypedStateMachine<ObjectOperation> {
    public static final int NUMBER = 9;

    /// Watches need only minutes of history. People who ask what has changed need more.
    @Limit(of = "age of old versions of objects", per = Limit.Per.OWNER, beyond = "they are compacted")
    private static final Duration HISTORY_RETENTION = Duration.ofDays(7);

    @Limit(
            of = "size of old versions of objects",
            per = Limit.Per.CLUSTER,
            unit = Limit.Unit.BYTES,
            beyond = "the oldest are compacted",
            harmless = "a reader of a compacted version gets status 410",
            unshared = "it spares the versions within `--team-history`")
    private static final long HISTORY_BYTES_MAX = 1 << 30;

    public static final ObjectState MACHINE = new ObjectState();

    @Limit(
            of = "deleted Kubernetes objects whose history is kept",
            per = Limit.Per.CLUSTER,
            beyond = "an old one is forgotten, and lists that began before its deletion expire",
            harmless = "their clients list again",
            shared = true)
    static final int DELETIONS_MAX = 20_000;

    private static final int EXPIRIES_PER_OPERATION = 200;

    private static final String NODE_TAG = "node/";
    private static final String LEASE_GROUP = "coordination.k8s.io";

    /// An existing Lease may grow to this size while the feature is full.
    private static final int SMALL_LEASE_BYTES_MAX = 4 << 10;

    private ObjectState() {
        super(
                NUMBER,
                "kubernetes",
                ObjectOperation.class,
                List.of(OBJECTS, DELETIONS, MARKS, ObjectTables.LOST_OWNERS));
    }

    @Override
    protected ObjectOutcome execute(ObjectOperation operation, Workspace keys) {
        return switch (operation) {
            case Put put -> put(put, keys);
            case Remove(var key, var condition, var user) -> {
                var old = OBJECTS.row(keys, key);
                Refused refused = checkCondition(condition, old, keys);
                if (refused != null || old == null) {
                    yield Objects.requireNonNullElse(refused, Refused.OUTDATED);
                }
                remove(old, user, keys);
                yield new ObjectOutcome.Applied(keys.nextRevision());
            }
            case Expire _ -> {
                Timer.runDue(
                        EXPIRIES,
                        keys,
                        EXPIRIES_PER_OPERATION,
                        due -> remove(Objects.requireNonNull(OBJECTS.row(keys, due.key())), "", keys));
                yield new ObjectOutcome.Applied(keys.revision());
            }
        };
    }

    private static @Nullable Refused checkCondition(
            Condition condition, @Nullable Row<StoredKey, StoredObject> old, Workspace keys) {
        if (condition.term() != 0 && condition.term() != keys.term()) {
            return Refused.FENCED;
        }
        boolean isUnchanged = condition.revision() == (old == null ? 0 : old.modRevision());
        return isUnchanged && condition.rulesRevision() == ObjectMark.RULES.revision(keys) ? null : Refused.OUTDATED;
    }

    private static ObjectOutcome put(Put put, Workspace keys) {
        StoredKey key = put.key();
        var old = OBJECTS.row(keys, key);
        if (checkCondition(put.condition(), old, keys) instanceof Refused refused) {
            return refused;
        }
        List<String> held = old == null ? List.of() : old.value().content().claims();
        List<String> claims = put.content().claims();
        keys.budget().step((long) held.size() * claims.size());
        if (claims.stream().anyMatch(each -> !held.contains(each) && CLAIMS.contains(keys, each))) {
            return Refused.OUTDATED;
        }
        if (old == null && !mayCreate(key, keys)) {
            return Refused.OUTDATED;
        }
        // Without this, one ReplicaSet could fill the store with pods.
        if (old == null && put.owner() != null && keys.isAccountFull(keys.accountOf(OBJECTS.bytesOf(put.owner())))) {
            return Refused.OWNER_AT_LIMIT;
        }
        // Events have no owner. They are refused later, because they explain the refusal above.
        long team = put.condition().term() == 0 ? 0 : keys.teamAccountOf(key.namespace());
        if (old == null && keys.isAccountOverdrawn(team)) {
            return Refused.OWNER_AT_LIMIT;
        }
        ObjectDeletion deletion = old == null ? DELETIONS.get(keys, key) : null;
        if (deletion != null) {
            DELETIONS.delete(keys, key);
        }
        long previous = old != null ? old.modRevision() : deletion != null ? deletion.lastRevision() : 0;
        long expiryMillis = put.lifeMillis() == 0 ? 0 : keys.timeAfter(put.lifeMillis());
        var object =
                new StoredObject(put.content(), put.user(), keys.calendarMillis(), previous, deletion, expiryMillis);
        if (put.condition().term() == 0 && old != null && isSmallLease(put)) {
            // A new holder adds its managed fields. It must be able to take over while the feature is full.
            keys.runOutsideQuota(() -> OBJECTS.put(keys, key, object));
        } else if (put.condition().term() == 0 && !(keys.hasShares() && isPodStatus(put) && keys.team() == null)) {
            OBJECTS.put(keys, key, object);
        } else {
            StoredKey payer = old == null && put.owner() != null ? put.owner() : key;
            long account = keys.accountOf(OBJECTS.bytesOf(payer));
            keys.runOnAccount(account == 0 ? team : account, () -> OBJECTS.put(keys, key, object));
        }
        LostOwners.update(
                keys,
                key.namespace(),
                old == null ? null : old.value().content().links(),
                put.content().links());
        mark(key, !held.equals(claims), keys);
        return new ObjectOutcome.Applied(keys.nextRevision());
    }

    /// Returns how a team's objects are restored. Each gets a new `resourceVersion`.
    public static TeamRestore teamRestore() {
        return TeamRestore.of()
                .derived(DELETIONS)
                .live(OBJECTS, (_, row) -> row.key().group().equals(LEASE_GROUP))
                .rewritten(OBJECTS, ObjectState::restore)
                .exportedAs(
                        OBJECTS,
                        (keys, row) -> row.value()
                                .withExpiry(keys.time().dateOf(row.value().expiryMillis())));
    }

    private static void restore(Workspace keys, StoredKey key, @Nullable StoredObject wanted) {
        var old = OBJECTS.row(keys, key);
        if (wanted == null) {
            if (key.namespace().isEmpty()) {
                TeamRestore.require(key.name().contains("-"), "the team's own namespace stays");
            }
            remove(Objects.requireNonNull(old), User.ROOT, keys);
        } else if (old == null || !old.value().content().equals(wanted.content())) {
            var condition = new Condition(old == null ? 0 : old.modRevision(), ObjectMark.RULES.revision(keys), 0);
            long lifeMillis = wanted.expiryMillis() == 0
                    ? 0
                    : Math.max(
                            1, keys.time().deadlineOf(wanted.expiryMillis(), wanted.timeMillis()) - keys.timeMillis());
            var put = new Put(key, condition, wanted.user(), wanted.content(), lifeMillis, null);
            TeamRestore.require(
                    put(put, keys) instanceof ObjectOutcome.Applied,
                    "the namespace is missing, or another object has the same address or port");
        }
    }

    /// Returns whether the agent of a node updates a pod. With teams, the pod keeps its account.
    private static boolean isPodStatus(Put put) {
        boolean isPod = put.key().group().isEmpty() && put.key().plural().equals("pods");
        return isPod && put.condition().revision() != 0 && put.user().startsWith("node-");
    }

    private static boolean isSmallLease(Put put) {
        return put.key().group().equals(LEASE_GROUP) && put.content().json().length() <= SMALL_LEASE_BYTES_MAX;
    }

    private static boolean mayCreate(StoredKey key, KeyspaceView keys) {
        return key.namespace().isEmpty()
                || OBJECTS.get(keys, key.ofNamespace()) instanceof StoredObject namespace
                        && !namespace.content().isDeleting();
    }

    private static void remove(Row<StoredKey, StoredObject> old, String user, Workspace keys) {
        OBJECTS.delete(keys, old.key());
        LostOwners.update(keys, old.key().namespace(), old.value().content().links(), null);
        mark(old.key(), !old.value().content().claims().isEmpty(), keys);
        // Charge these rows to no user, so that a deletion frees all of the quota that the object used.
        keys.runOnAccount(0, () -> {
            DELETIONS.put(
                    keys,
                    old.key(),
                    new ObjectDeletion(keys.nextRevision(), old.modRevision(), user, keys.calendarMillis()));
            forgetOldDeletions(keys);
        });
    }

    /// Removes the oldest records of deletions if there are too many, or if they are older than the
    /// history. It removes up to two for each new record, so that the table shrinks after a peak.
    private static void forgetOldDeletions(Workspace keys) {
        if (keys.hasShares() && DELETIONS.all().count(keys) > DELETIONS_MAX) {
            // Spare the newest, because all lists from before a forgotten deletion expire.
            var candidates = DELETION_ORDER.all().keys(keys, DELETIONS_MAX / 4 * 3);
            FairShares.surplus(
                            candidates,
                            DELETIONS_MAX / 100,
                            each -> keys.auth().ownerOfName(each.key().namespace()))
                    .forEach(each -> forget(each.key(), each.revision(), keys));
        }
        long oldMillis = keys.time().timestampAgo(HISTORY_RETENTION.toMillis());
        for (var oldest : DELETION_ORDER.all().keys(keys, 2)) {
            if (DELETIONS.all().count(keys) <= DELETIONS_MAX
                    && Objects.requireNonNull(DELETIONS.get(keys, oldest.key())).timeMillis() >= oldMillis) {
                return;
            }
            forget(oldest.key(), oldest.revision(), keys);
        }
    }

    private static void forget(StoredKey key, long revision, Workspace keys) {
        DELETIONS.delete(keys, key);
        if (keys.featureLevel() < FeatureLevel.SECOND || revision >= ObjectMark.FORGOTTEN.revision(keys)) {
            MARKS.put(keys, ObjectMark.FORGOTTEN, revision);
        }
    }

    private static void mark(StoredKey key, boolean hasOtherClaims, Workspace keys) {
        ObjectMark mark = hasOtherClaims ? ObjectMark.CLAIMS : ObjectMark.ofGroup(key.group());
        if (mark != null) {
            keys.runOnAccount(0, () -> MARKS.put(keys, mark, keys.nextRevision()));
        }
    }

    /// Requires no permissions for the writes of clients. They are authorized with RBAC before
    /// their operation is computed.
    @Override
    protected List<RangePermission> permissionsOf(ObjectOperation operation, KeyspaceView keys) {
        return operation instanceof Expire ? ONLY_CONTROLLERS : List.of();
    }

    @Override
    public HistoryPolicy history() {
        return new HistoryPolicy(HISTORY_RETENTION, HISTORY_BYTES_MAX);
    }

    /// Deletions always pass. So do the few updates of controllers to a pod on a node, because one
    /// pass marks the pods of all teams on a failed node. Only adoptions can repeat without end.
    @Override
    public long historyAccount(Command.ModuleRequest request, long caller, KeyspaceView keys) {
        if (!(operationOf(request) instanceof Put put)) {
            return 0;
        }
        ObjectLinks links = put.content().links();
        boolean isController = put.condition().term() != 0;
        boolean isOnNode = isController && links.tags().stream().anyMatch(tag -> tag.startsWith(NODE_TAG));
        if ((links.isDeleting() || isOnNode) && OBJECTS.get(keys, put.key()) instanceof StoredObject stored) {
            ObjectLinks old = stored.content().links();
            if (links.isDeleting() != old.isDeleting()
                    || isOnNode && links.owners().equals(old.owners())) {
                return 0;
            }
        }
        if (!isController && (links.isDeleting() || !isPodStatus(put))) {
            return caller;
        }
        long account = keys.accountOf(OBJECTS.bytesOf(Objects.requireNonNullElse(put.owner(), put.key())));
        return account == 0 ? Team.accountOfName(put.key().namespace()) : account;
    }

    @Override
    public boolean isUpkeep(Command.ModuleRequest request) {
        return super.isUpkeep(request)
                || operationOf(request) instanceof Put put
                        && (isPodStatus(put) || put.condition().term() != 0 && put.owner() == null);
    }

    @Override
    protected boolean takesSpace(ObjectOperation operation) {
        return operation instanceof Put put && !put.content().isDeleting();
    }

    /// Returns the priority of an operation. Writes of Lease objects get the highest priority,
    /// because Leases carry the heartbeats of nodes and the leader elections of Kubernetes
    /// operators.
    @Override
    protected WorkClass workClassOf(ObjectOperation operation) {
        return operation instanceof Put put && put.key().group().equals(LEASE_GROUP)
                ? WorkClass.LIVENESS
                : WorkClass.ORDINARY;
    }

    @Override
    protected @Nullable AuditAction auditOf(ObjectOperation operation) {
        return switch (operation) {
            case Put put -> audit("kubernetes.put", put.key(), put.user());
            case Remove remove -> audit("kubernetes.delete", remove.key(), remove.user());
            case Expire _ -> null;
        };
    }

    @Override
    public @Nullable String auditedName(Command.ModuleRequest request) {
        return switch (operationOf(request)) {
            case Put put -> put.key().namespace();
            case Remove remove -> remove.key().namespace();
            case Expire _ -> null;
        };
    }

    private static @Nullable AuditAction audit(String type, StoredKey key, String user) {
        return ObjectMark.ofGroup(key.group()) == null ? null : new AuditAction(type, key.path(), "as " + user);
    }

    @Override
    protected void check(KeyspaceView keys) {
        LostOwners.check(keys);
        for (StoredKey key : DELETIONS.all().keys(keys, Integer.MAX_VALUE)) {
            if (OBJECTS.contains(keys, key)) {
                throw new IllegalStateException(key.path() + " both exists and is deleted");
            }
        }
    }
}
