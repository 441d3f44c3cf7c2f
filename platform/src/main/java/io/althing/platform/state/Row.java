package io.althing.platform.state;

import io.althing.store.data.KeyValue;
import io.althing.store.data.WorkBudget;
import io.althing.store.module.KeyspaceView;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// One entry of a [Table], with its revisions and its lease. The key and the value are decoded on
/// first access. Not thread-safe.
public final class Row<K, V> {
    private final Table<K, V> table;
    private final KeyValue pair;

    private final WorkBudget budget;

    /// The state from which to load the value later, if the row was listed without its value;
    /// otherwise null.
    private final @Nullable KeyspaceView source;

    private @Nullable K key;
    private @Nullable V value;

    Row(Table<K, V> table, KeyValue pair, WorkBudget budget, @Nullable KeyspaceView source) {
        this.budget = budget;
        this.table = table;
        this.pair = pair;
        this.source = source;
    }

    public K key() {
        if (key == null) {
            key = table.keyOf(pair.key());
        }
        return key;
    }

    public V value() {
        if (value == null) {
            KeyValue whole = pair;
            if (source != null && pair.value().isEmpty()) {
                whole = Objects.requireNonNull(source.get(pair.key()));
            } else if (source != null) {
                budget.read(pair.value().length());
            }
            value = table.valueOf(whole.value(), budget);
        }
        return value;
    }

    /// Returns the revision of the put that created the row.
    public long createRevision() {
        return pair.createRevision();
    }

    /// Returns the revision of the last put.
    public long modRevision() {
        return pair.modRevision();
    }

    /// Returns how many times the row has been written since it was created; 1 for a new row.
    public long version() {
        return pair.version();
    }

    /// Returns the id of the lease that the row is attached to, or 0 for none.
    public long lease() {
        return pair.lease();
    }

    KeyValue pair() {
        return pair;
    }

    @Override
    public String toString() {
        return table + " " + key();
    }
}
