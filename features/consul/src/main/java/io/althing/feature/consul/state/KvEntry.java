package io.althing.feature.consul.state;

import io.althing.feature.consul.state.ConsulTables.Content;
import io.althing.platform.state.Row;
import io.althing.store.data.Bytes;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// A key with its value and its lock.
///
/// @param flags a number that clients choose; unsigned
/// @param lockIndex how often the lock was acquired; 0 after a write without the lock
/// @param session the holder of the lock; null if it is free
/// @param createRevision 0 if the key does not exist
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

    KvEntry withoutValue() {
        return new KvEntry(key, Bytes.EMPTY, flags, lockIndex, session, createRevision, changeRevision);
    }
}
