package io.althing.feature.kubernetes.state;

import io.althing.platform.state.Row;
import io.althing.store.data.KeyValue;
import io.althing.store.module.KeyspaceView;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// One version of an object, with its key and its revision.
public record ObjectVersion(StoredKey key, long revision, StoredObject object) {
    public static @Nullable ObjectVersion latest(KeyspaceView keys, StoredKey key) {
        return of(ObjectTables.OBJECTS.row(keys, key));
    }

    /// Returns the version that a key-value pair from a store event contains.
    public static ObjectVersion of(KeyValue pair) {
        return Objects.requireNonNull(of(ObjectTables.OBJECTS.rowOf(pair)));
    }

    static @Nullable ObjectVersion of(@Nullable Row<StoredKey, StoredObject> row) {
        return row == null ? null : new ObjectVersion(row.key(), row.modRevision(), row.value());
    }

    public ObjectContent content() {
        return object.content();
    }
}
