package io.althing.feature.consul.state;

import static io.althing.feature.consul.state.ConsulTables.DELETIONS;
import static io.althing.feature.consul.state.ConsulTables.ENTRIES;
import static io.althing.feature.consul.state.ConsulTables.LAST_CHANGES;
import static io.althing.feature.consul.state.ConsulTables.LOCK_DELAYS;

import io.althing.feature.consul.state.ConsulResponse.Reason;
import io.althing.feature.consul.state.ConsulTables.Change;
import io.althing.feature.consul.state.ConsulTables.Content;
import io.althing.platform.state.Empty;
import io.althing.store.module.Workspace;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Writes keys and their locks. Its methods return the written entry without its value.
record KvWriter(Workspace keys) {
    /// The maximum number of folders whose latest deletion is recorded. Deletions are recorded by
    /// folder so that they do not raise the index of blocking queries on other folders. At the
    /// limit, one row for all folders replaces the recorded rows.
    static final int DELETION_FOLDERS_MAX = 1_000;

    private static final long DAY_MILLIS = 86_400_000;

    /// Writes the key regardless of its lock, because locks are advisory. A locked key stays locked
    /// by the same session.
    KvEntry set(KvOperation operation, @Nullable KvEntry before) {
        UUID holder = before == null ? null : before.session();
        return put(operation, 0, holder, ConsulModule.leaseOf(holder, keys), before);
    }

    KvEntry lock(KvOperation operation, @Nullable KvEntry before) {
        String key = operation.key();
        UUID session = operation.session();
        if (session == null) {
            throw Reason.NO_SUCH_SESSION.because("missing session");
        }
        long lease = ConsulModule.usableLeaseOf(session, keys);
        if (LOCK_DELAYS.contains(keys, key)) {
            throw Reason.LOCK_DELAY.because("failed to lock key \"" + key + "\" due to lock delay");
        }
        UUID holder = before == null ? null : before.session();
        if (holder != null && !holder.equals(session)) {
            throw Reason.LOCK_HELD.because("failed to lock key \"" + key + "\", lock is already held");
        }
        long lockIndex = before == null ? 0 : before.lockIndex();
        return put(operation, holder == null ? lockIndex + 1 : lockIndex, session, lease, before);
    }

    KvEntry unlock(KvOperation operation, KvEntry before) {
        ConsulModule.usableLeaseOf(operation.session(), keys);
        if (operation.value().length() > before.value().length()) {
            // A release is applied while the feature is full, so its value would otherwise escape the quota.
            keys.useQuotaReserve();
        }
        return put(operation, before.lockIndex(), null, 0, before);
    }

    /// Writes the value and the flags of an operation. If the entry would stay the same, nothing is
    /// written, so no new revision is created.
    private KvEntry put(
            KvOperation operation, long lockIndex, @Nullable UUID session, long lease, @Nullable KvEntry before) {
        String key = operation.key();
        var content = new Content(operation.value(), operation.flags(), lockIndex, session);
        long created = before == null ? keys.nextRevision() : before.createRevision();
        if (before != null && before.equals(KvEntry.of(key, content, created, before.changeRevision()))) {
            return before.withoutValue();
        }
        ENTRIES.put(keys, key, content, lease);
        return KvEntry.of(key, content, created, keys.nextRevision()).withoutValue();
    }

    void delete(String key) {
        if (!ENTRIES.contains(keys, key)) {
            return;
        }
        ENTRIES.delete(keys, key);
        String folder = ConsulTables.folderOf(key);
        var known = DELETIONS.where(folder).first(keys);
        if (known == null && mustEmptyDeletions()) {
            DELETIONS.all().delete(keys, Integer.MAX_VALUE);
            LAST_CHANGES.add(keys, Change.OTHER_DELETIONS);
        } else if (known == null || known.modRevision() != keys.nextRevision()) {
            DELETIONS.add(keys, folder);
        }
    }

    /// Returns whether the table of deletions is full, or was started on an earlier day. If the
    /// table is empty, records that it starts now.
    private boolean mustEmptyDeletions() {
        int folders = DELETIONS.all().count(keys);
        if (folders == 0) {
            keys.runOnAccount(0, () -> ConsulTables.DELETIONS_START.put(keys, 0, keys.calendarMillis()));
            return false;
        }
        return folders >= DELETION_FOLDERS_MAX
                || ConsulTables.DELETIONS_START.get(keys, 0) instanceof Long startMillis
                        && keys.dateMillis() / DAY_MILLIS > startMillis / DAY_MILLIS;
    }

    /// Releases or deletes the keys that a session has locked, and starts their lock delay. Must be
    /// called before the session's lease ends.
    void sessionEnds(ConsulSession session) {
        long delay = 0;
        for (String key : ENTRIES.attachedTo(keys, session.lease())) {
            if (session.deletesKeys()) {
                delete(key);
            } else {
                ENTRIES.put(
                        keys,
                        key,
                        Objects.requireNonNull(ENTRIES.get(keys, key)).released());
            }
            if (!session.lockDelay().isZero()) {
                delay = delay == 0 ? keys.grantLease(session.lockDelay()) : delay;
                LOCK_DELAYS.put(keys, key, Empty.VALUE, delay);
            }
        }
    }
}
