package io.althing.feature.consul.state;

import io.althing.feature.consul.state.ConsulResponse.Reason;
import io.althing.feature.consul.state.KvTransaction.RefusedException;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.module.Workspace;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Writes keys and their locks. A locked key is attached to the lease of its session.
final class KvWriter {
    /// Deletions are stored by folder, so that blocking queries on other folders do not end. When
    /// there are too many folders, one record replaces them.
    static final int DELETION_FOLDERS_MAX = 1_000;

    private final Workspace keys;

    KvWriter(Workspace keys) {
        this.keys = keys;
    }

    Runnable savepoint() {
        return keys.savepoint();
    }

    /// Executes an operation that writes. Returns the written entry without its value.
    List<KvEntry> write(KvOperation operation) throws RefusedException {
        String key = operation.key();
        var before = operation.verb() == KvOperation.Verb.DELETE_TREE ? null : keys.get(ConsulKeys.entry(key));
        return switch (operation.verb()) {
            case SET -> List.of(set(operation, before));
            case CAS -> {
                KvTransaction.require(changeRevision(before) == operation.index(), Reason.CHANGED);
                yield List.of(set(operation, before));
            }
            case LOCK -> List.of(lock(operation, before));
            case UNLOCK -> List.of(unlock(operation, before));
            case DELETE -> {
                delete(key);
                yield List.of();
            }
            case DELETE_CAS -> {
                KvTransaction.require(before == null || before.modRevision() == operation.index(), Reason.CHANGED);
                delete(key);
                yield List.of();
            }
            case DELETE_TREE -> {
                keys.rangeWithoutValues(ConsulKeys.entries(key), Integer.MAX_VALUE)
                        .forEach(pair -> delete(ConsulKeys.text(pair.key())));
                yield List.of();
            }
            case GET, GET_OR_EMPTY, GET_TREE, CHECK_INDEX, CHECK_SESSION, CHECK_NOT_EXISTS ->
                throw new IllegalArgumentException(operation.verb() + " only reads");
        };
    }

    private static long changeRevision(@Nullable KeyValue pair) {
        return pair == null ? 0 : pair.modRevision();
    }

    /// Locks are advisory: the entry stays locked by its session.
    private KvEntry set(KvOperation operation, @Nullable KeyValue before) {
        var session = before == null ? null : RecordCodec.entry(before).session();
        return put(operation, 0, session, before == null ? 0 : before.lease(), before);
    }

    private KvEntry lock(KvOperation operation, @Nullable KeyValue before) throws RefusedException {
        String key = operation.key();
        var id = operation.session();
        var session = id == null ? null : keys.get(ConsulKeys.session(id));
        if (session == null) {
            throw new RefusedException(Reason.NO_SUCH_SESSION);
        }
        KvTransaction.require(keys.count(KeyRange.single(ConsulKeys.lockDelay(key))) == 0, Reason.LOCK_DELAY);
        var entry = before == null ? KvEntry.missing(key) : RecordCodec.entry(before);
        var holder = entry.session();
        KvTransaction.require(holder == null || holder.equals(id), Reason.LOCK_HELD);
        long lockIndex = holder == null ? entry.lockIndex() + 1 : entry.lockIndex();
        return put(operation, lockIndex, id, session.lease(), before);
    }

    private KvEntry unlock(KvOperation operation, @Nullable KeyValue before) throws RefusedException {
        var entry = before == null ? null : RecordCodec.entry(before);
        var session = operation.session();
        if (entry == null || session == null || !session.equals(entry.session())) {
            throw new RefusedException(Reason.LOCK_NOT_HELD);
        }
        return put(operation, entry.lockIndex(), null, 0, before);
    }

    /// Writes the value and flags of an operation. What changes nothing makes no new revision.
    private KvEntry put(
            KvOperation operation, long lockIndex, @Nullable UUID session, long lease, @Nullable KeyValue before) {
        long create = before == null ? keys.nextRevision() : before.createRevision();
        var entry = new KvEntry(
                operation.key(), operation.value(), operation.flags(), lockIndex, session, create, keys.nextRevision());
        var value = RecordCodec.encode(entry);
        if (before != null && before.value().equals(value)) {
            return RecordCodec.entry(before).withoutValue();
        }
        keys.put(ConsulKeys.entry(operation.key()), value, lease);
        return entry.withoutValue();
    }

    private void delete(String key) {
        var entryKey = ConsulKeys.entry(key);
        if (keys.count(KeyRange.single(entryKey)) > 0) {
            keys.delete(entryKey);
            noteDeletion(key);
        }
    }

    private void noteDeletion(String key) {
        var deletion = ConsulKeys.deletion(ConsulKeys.folder(key));
        var known = keys.rangeWithoutValues(KeyRange.single(deletion), 1);
        if (!known.isEmpty() && known.getFirst().modRevision() == keys.nextRevision()) {
            return;
        }
        var all = KeyRange.prefix(ConsulKeys.DELETIONS);
        if (known.isEmpty() && keys.count(all) >= DELETION_FOLDERS_MAX) {
            keys.rangeWithoutValues(all, Integer.MAX_VALUE).forEach(pair -> keys.delete(pair.key()));
            keys.put(ConsulKeys.OTHER_DELETIONS, Bytes.EMPTY);
        } else {
            keys.put(deletion, Bytes.EMPTY);
        }
    }

    /// Releases or deletes the keys that a session has locked, before its lease ends.
    void sessionEnds(ConsulSession session) {
        long delay = 0;
        for (Bytes key : keys.leaseKeys(session.lease())) {
            var pair = ConsulKeys.isEntry(key) ? keys.get(key) : null;
            if (pair == null) {
                continue;
            }
            var entry = RecordCodec.entry(pair);
            if (session.deletesKeys()) {
                delete(entry.key());
            } else {
                keys.put(key, RecordCodec.encode(entry.released()));
            }
            if (!session.lockDelay().isZero()) {
                delay = delay == 0 ? keys.grantLease(session.lockDelay()) : delay;
                keys.put(ConsulKeys.lockDelay(entry.key()), Bytes.EMPTY, delay);
            }
        }
    }
}
