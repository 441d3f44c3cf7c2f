package io.althing.feature.redis.state.data;

import static io.althing.feature.redis.state.data.RedisTables.FIELD_EXPIRIES;
import static io.althing.feature.redis.state.data.RedisTables.KEYS;
import static io.althing.feature.redis.state.data.RedisTables.MESSAGES;
import static io.althing.feature.redis.state.data.RedisValue.Type.PAGED;
import static io.althing.feature.redis.state.data.RedisValue.Type.STRING;

import io.althing.platform.state.Refusal;
import io.althing.platform.state.Row;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The view of the Redis keys for one operation or one read. An operation removes each expired key
/// that it encounters, so once any client has seen that a key is gone, it is gone for all clients.
/// Not thread-safe.
public final class RedisDatabase {
    @Limit(of = "databases of Redis", per = Limit.Per.REQUEST)
    public static final int COUNT = 16;

    @Limit(of = "name of a Redis key or channel", per = Limit.Per.REQUEST, unit = Limit.Unit.BYTES)
    public static final int NAME_BYTES_MAX = 4 << 10;

    @Limit(of = "Redis string", per = Limit.Per.REQUEST, unit = Limit.Unit.BYTES)
    public static final int STRING_BYTES_MAX = 1 << 20;

    /// The maximum number of elements in one key. One operation must be able to delete them all.
    @Limit(of = "elements of a hash, list, set or sorted set", per = Limit.Per.OWNER)
    public static final int ELEMENTS_MAX = 50_000;

    /// Limits the work of deleting a key. The row of each element contains both its own name and
    /// the key's name, and a deletion copies both.
    @Limit(
            of = "elements of a Redis key, times the length of its name and that of a new field or member",
            per = Limit.Per.OWNER,
            unit = Limit.Unit.BYTES)
    private static final int ELEMENT_NAME_BYTES_MAX = 8 << 20;

    /// An upper bound for the difference between a follower's and the leader's cluster time. A read
    /// of a key that expires within this margin goes through the log.
    private static final long TIME_MARGIN_MILLIS = 1_000;

    @Limit(
            of = "size up to which the value of an expiring Redis key may grow at the quota",
            per = Limit.Per.REQUEST,
            unit = Limit.Unit.BYTES)
    private static final int LOCK_VALUE_BYTES_MAX = 128;

    @Limit(
            of = "markers of Redisson's unlocks up to which more are stored at the quota",
            per = Limit.Per.CLUSTER,
            shared = true)
    private static final int UNLOCK_MARKERS_MAX = 10_000;

    private static final int KEY_USE_BYTES = 320;

    /// Aborts a read that must go through the log, because it has to write or depends on the exact
    /// time.
    public static final class NeedsLog extends RuntimeException {
        private static final long serialVersionUID = 1L;

        NeedsLog() {
            super(null, null, false, false);
        }
    }

    private final KeyspaceView keys;
    private final @Nullable Workspace workspace;
    private final long nowMillis;
    private final LockReserve lockReserve = new LockReserve();
    private @Nullable Notifications notifications;

    /// The key that the current command has removed in order to overwrite it.
    private @Nullable RedisKey overwritten;

    private int index;
    private int messages;

    /// The keys that commands have used so far; null unless [#track] was called.
    private @Nullable Map<RedisKey, KeyUse> uses;

    private RedisDatabase(KeyspaceView keys, @Nullable Workspace workspace, long nowMillis, int index) {
        this.keys = keys;
        this.workspace = workspace;
        this.nowMillis = nowMillis;
        this.index = index;
    }

    public static RedisDatabase forOperation(Workspace keys, int index) {
        return new RedisDatabase(keys, keys, keys.timeMillis(), index);
    }

    /// Returns a read-only view, for reads that bypass the log.
    public static RedisDatabase forRead(KeyspaceView keys, int index) {
        return new RedisDatabase(keys, null, keys.time().millis() + TIME_MARGIN_MILLIS, index);
    }

    /// Starts to record which keys are read and changed.
    public void track() {
        uses = new TreeMap<>(Comparator.comparingInt(RedisKey::database).thenComparing(RedisKey::name));
    }

    public boolean isTracking() {
        return uses != null;
    }

    /// Returns what has been recorded since [#track].
    public List<KeyUse> uses() {
        return uses == null ? List.of() : List.copyOf(uses.values());
    }

    public void noteRead(RedisKey key) {
        RedisValue value = KeyUse.ifShortString(KEYS.get(keys, key));
        note(key, old -> new KeyUse(key, true, old.isChanged(), false, value));
    }

    private void noteChange(RedisKey key) {
        note(key, old -> new KeyUse(key, old.isRead(), true, old.isRead(), old.shortString()));
    }

    private void note(RedisKey key, UnaryOperator<KeyUse> update) {
        if (uses != null) {
            KeyUse old = uses.get(key);
            if (old == null) {
                // Each member keeps this record with the replies until it has applied the whole log entry.
                keys.budget().write(KEY_USE_BYTES + key.name().length());
            }
            uses.put(key, update.apply(old == null ? new KeyUse(key, false, false, false, null) : old));
        }
    }

    /// Returns the cluster's time for this operation or read.
    public long nowMillis() {
        return nowMillis;
    }

    public KeyspaceView keys() {
        return keys;
    }

    /// Returns the workspace for writing.
    ///
    /// @throws NeedsLog if this view is read-only
    public Workspace workspace() {
        if (workspace == null) {
            throw new NeedsLog();
        }
        return workspace;
    }

    public int index() {
        return index;
    }

    public void select(int next) {
        index = next;
    }

    public RedisKey key(Bytes name) {
        keys.budget().step(name.length() / 64);
        return RedisKey.of(index, name);
    }

    public @Nullable RedisValue find(RedisKey key) {
        RedisValue value = KEYS.get(keys, key);
        if (value != null && hasExpired(value.expiresAtMillis())) {
            expire(key, value);
            return null;
        }
        if (value != null && (hasExpired(value.firstFieldTtl()) || hasExpired(value.firstFieldDate()))) {
            FieldExpiries.removeExpired(workspace(), key, this::hasExpired);
            record(key, value, 'x', "hexpired");
            return KEYS.get(keys, key);
        }
        return value;
    }

    private boolean hasExpired(long expiry) {
        return expiry != 0 && nowMillis > Expiries.lastMillis(keys.time(), expiry);
    }

    /// Returns the stored value of a string, without the text if it is paged.
    ///
    /// @throws CommandException if the key has another type
    public @Nullable RedisValue findString(RedisKey key) {
        RedisValue value = find(key);
        if (value != null && !value.type().isString()) {
            throw CommandException.wrongType();
        }
        return value;
    }

    /// Returns the whole text of a string.
    public Bytes textOf(RedisKey key, RedisValue value) {
        return value.type() == PAGED ? new StringBytes(this, key, value).copy(0, value.stringLength()) : value.text();
    }

    /// Returns the value of a key, or null if it does not exist or has expired. A paged string
    /// comes with its whole text.
    ///
    /// @throws CommandException if the key has another type
    public @Nullable RedisValue find(RedisKey key, RedisValue.Type type) {
        RedisValue value = find(key);
        if (value != null && value.type() == PAGED && type == STRING) {
            return value.withText(textOf(key, value));
        }
        if (value != null && value.type() != type) {
            throw CommandException.wrongType();
        }
        return value;
    }

    public void put(RedisKey key, RedisValue given) {
        RedisValue value = given.type() == PAGED ? given.withText(Bytes.EMPTY) : given;
        requireAtMost(key.name().length(), NAME_BYTES_MAX, "bytes in the name of a key");
        requireAtMost(value.text().length(), STRING_BYTES_MAX, "bytes in a string");
        noteChange(key);
        notifyIfNew(key);
        if (workspace().isGrowthLimited()) {
            lockReserve.noteWrite(key);
        }
        if (workspace().isGrowthLimited() && isPartOfLock(key, value)) {
            workspace().runOutsideQuota(() -> KEYS.put(workspace(), key, value));
        } else {
            KEYS.put(workspace(), key, value);
        }
    }

    /// Returns whether a write may renew or release a lock, and so must succeed however full the
    /// feature is. The size of such keys is limited, and so is the number of new ones.
    private boolean isPartOfLock(RedisKey key, RedisValue value) {
        if (value.expiresAtMillis() == 0 || value.text().length() > LOCK_VALUE_BYTES_MAX) {
            return false;
        }
        RedisValue old = KEYS.get(keys, key);
        return old == null
                ? key.isUnlockMarker() && !RedisTables.UNLOCK_MARKERS.all().isFull(workspace(), UNLOCK_MARKERS_MAX)
                : old.expiresAtMillis() != 0
                        && old.text().length() <= value.text().length();
    }

    /// Records that a key or its elements have changed. Removes a key that has no elements left.
    ///
    /// @param events the keyspace events that describe the change
    public void changed(RedisKey key, RedisValue value, String... events) {
        record(key, value, value.type().eventClass(), events);
    }

    private void record(RedisKey key, RedisValue value, char eventClass, String... events) {
        boolean isEmpty = value.type() != STRING && isEmptyAfterLimits(key, value);
        if (isEmpty) {
            notifyIfNew(key);
            remove(key, value);
        } else {
            put(key, value.hasExpiringFields() ? FieldExpiries.withEarliest(keys, key, value) : value);
        }
        for (String event : events) {
            notify(eventClass, event, key);
        }
        if (isEmpty) {
            notify('g', "del", key);
        }
    }

    /// Checks the limits on the elements of a key, and returns whether it has none.
    private boolean isEmptyAfterLimits(RedisKey key, RedisValue value) {
        int size = RedisTables.elementsOf(key, value.type()).count(keys);
        requireAtMost(size, ELEMENTS_MAX, "elements in a key");
        requireNames(size, key.name().length());
        return size == 0;
    }

    /// Refuses the operation if the names of the key and of a new element are too long for the
    /// key's number of elements.
    public void requireSpaceFor(RedisTables.Part part, RedisValue.Type type) {
        long nameBytes = (long) part.key().name().length() + part.name().length();
        if (nameBytes * ELEMENTS_MAX > ELEMENT_NAME_BYTES_MAX) {
            requireNames(RedisTables.elementsOf(part.key(), type).count(keys), nameBytes);
        }
    }

    private static void requireNames(int elements, long nameBytes) {
        requireAtMost(elements * nameBytes, ELEMENT_NAME_BYTES_MAX, "bytes in the names of a key's elements");
    }

    /// Removes a key that the current command then stores again, so that it does not count as new.
    public void removeToOverwrite(RedisKey key, RedisValue value) {
        remove(key, value);
        overwritten = key;
    }

    /// Removes a key, and sends the event `del`.
    public void delete(RedisKey key, RedisValue value) {
        remove(key, value);
        notify('g', "del", key);
    }

    /// Removes a key, and sends the event `expired`.
    public void expire(RedisKey key, RedisValue value) {
        remove(key, value);
        notify('x', "expired", key);
    }

    /// Removes a key without an event.
    public void remove(RedisKey key, RedisValue value) {
        noteChange(key);
        if (value.hasExpiringFields()) {
            FIELD_EXPIRIES.where(key).delete(workspace(), Integer.MAX_VALUE);
        }
        if (value.type() != RedisValue.Type.STRING) {
            RedisTables.elementsOf(key, value.type()).delete(workspace(), Integer.MAX_VALUE);
        }
        if (key.isUnlockMarker()) {
            // A marker may be stored outside the quota, so its space must not pay for other data.
            workspace().runOutsideQuota(() -> KEYS.delete(workspace(), key));
        } else {
            KEYS.delete(workspace(), key);
        }
        // These rows are bounded in number.
        workspace().runOutsideQuota(() -> Removals.record(workspace(), key));
    }

    /// Returns the revision of the last change of a key. For a key that does not exist, the result
    /// can be later than its deletion, because deletions are recorded for groups of keys.
    ///
    /// @param isOfTeam whether the key's team had its own groups during the whole time of interest
    public long revisionOf(RedisKey key, boolean isOfTeam) {
        if (find(key) == null) {
            // After the deletion of a team, the deletions of its keys are in the shared groups again.
            boolean hasLostTeam =
                    workspace != null && Removals.teamOf(key.name(), workspace.auth(), keys.featureLevel()) == null;
            return Removals.revisionOf(keys, key, isOfTeam && !hasLostTeam);
        }
        Row<?, ?> row = KEYS.row(keys, key);
        return row == null ? 0 : row.modRevision();
    }

    public void publish(Bytes channel, Bytes payload) {
        requireAtMost(channel.length(), NAME_BYTES_MAX, "bytes in the name of a channel");
        requireAtMost(payload.length(), STRING_BYTES_MAX, "bytes in a message");
        notifications().flush();
        store(new RedisTables.Published(channel, payload));
    }

    public Notifications notifications() {
        if (notifications == null) {
            notifications = new Notifications(workspace(), this::store);
        }
        return notifications;
    }

    /// Sends a keyspace notification, if its class is turned on.
    ///
    /// @param eventClass the flag of `notify-keyspace-events` for this event
    public void notify(char eventClass, String event, RedisKey key) {
        notifications().add(eventClass, event, key);
    }

    private void notifyIfNew(RedisKey key) {
        if (notifications().isOn('n', key) && !key.equals(overwritten) && !KEYS.contains(keys, key)) {
            notify('n', "new", key);
        }
        overwritten = null;
    }

    /// Notes that a script has deleted a key, which may have released a lock.
    public void noteRelease() {
        if (keys.featureLevel() < FeatureLevel.THIRD) {
            workspace().useQuotaReserve();
        }
        lockReserve.noteRelease();
    }

    /// Ends an operation: stores its last notifications, and decides whether it may use the space
    /// that is kept for locks.
    ///
    /// @param takesSpace whether the quota applies to the operation
    public void finish(boolean takesSpace) {
        if (notifications != null) {
            notifications.flush();
        }
        if (takesSpace && workspace().isGrowthLimited() && keys.featureLevel() >= FeatureLevel.THIRD) {
            lockReserve.settle(workspace());
        }
    }

    private void store(RedisTables.Published message) {
        // Only the messages of the latest operation are stored, so they cannot pile up.
        workspace().runOutsideQuota(() -> {
            if (messages == 0 && MESSAGES.contains(keys, 1)) {
                MESSAGES.all().after(0).delete(workspace(), Integer.MAX_VALUE);
            }
            MESSAGES.put(workspace(), messages++, message);
        });
    }

    /// Refuses the whole operation if a limit is exceeded. This is for limits that Redis does not
    /// have: no script expects such an error, so no partial effect may remain.
    public static void requireAtMost(long actual, long max, String what) {
        if (actual > max) {
            throw Refusal.Kind.OUT_OF_RANGE.because("there can be at most " + max + " " + what
                    + ", so nothing has changed: send less data, or keep it in another system");
        }
    }
}
