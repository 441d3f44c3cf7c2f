package io.althing.feature.consul.state;

import io.althing.feature.consul.state.ConsulTables.Content;
import io.althing.platform.state.Row;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// A Consul key with its value and the state of its lock.
///
/// @param flags an unsigned number that clients store with the value
/// @param lockIndex how many times the lock was acquired; a plain write of the key resets it to 0
/// @param session the session that holds the lock; null if the key is not locked
/// @param createRevision the revision at which the key was created; 0 if the key does not exist
public record KvEntry(
        String key,
        Bytes value,
        long flags,
        long lockIndex,
        @Nullable UUID session,
        long createRevision,
        long changeRevision) {
    static KvEntry of(Row<String, Content> row) {
        return of(row.key(), row.value(), row.createRevision(), row.modRevision());
    }

    static KvEntry of(String key, Content content, long createRevision, long changeRevision) {
        return new KvEntry(
                key,
                content.value(),
                content.flags(),
                content.lockIndex(),
                content.session(),
                createRevision,
                changeRevision);
    }

    /// Decodes a stored version of an entry.
    public static KvEntry ofStored(KeyValue row) {
        return of(ConsulTables.ENTRIES.rowOf(row));
    }

    public static Bytes storedKey(String key) {
        return ConsulTables.ENTRIES.bytesOf(key);
    }

    public static String keyOf(Bytes storedKey) {
        return ConsulTables.ENTRIES.keyOf(storedKey);
    }

    KvEntry withoutValue() {
        return new KvEntry(key, Bytes.EMPTY, flags, lockIndex, session, createRevision, changeRevision);
    }
}
