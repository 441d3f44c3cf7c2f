package io.althing.platform.state;

import io.althing.store.data.Bytes;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.util.List;
import java.util.function.ToLongFunction;

/// A table whose rows prove that something was done, such as the requests that must not be applied
/// again. Only age removes a row, never the number of other rows. The rows count against the quotas
/// like all others, so a lack of space refuses new work instead of forgetting old work.
///
/// List [#table] in the state machine, and call [#deleteExpired] from an operation.
public final class Receipts<K, V> {
    /// @param key the stored key of the row, so that its deletion need not read the row
    record Age(long sinceMillis, Bytes key) {}

    private final Table<K, V> table;
    private final Table<Age, Empty> byAge;

    /// @param indexNumber the table number for the index that sorts the rows by age
    /// @param level the feature level that has added the table
    /// @param rows a table without indexes
    /// @param sinceMillis returns the [Workspace#calendarMillis] from which a row's age counts
    public Receipts(Table<K, V> rows, int indexNumber, int level, ToLongFunction<V> sinceMillis) {
        this.byAge = Table.ofKeys(indexNumber, rows + " by age", Age.class).since(level);
        this.table = rows.since(level)
                .indexedBy(byAge, (key, value) -> List.of(new Age(sinceMillis.applyAsLong(value), rows.bytesOf(key))));
    }

    /// Returns the table, through which rows are read and written.
    public Table<K, V> table() {
        return table;
    }

    /// Returns when the oldest row will have the age `keepMillis`, or [Long#MAX_VALUE] if there are
    /// no rows.
    public long expiryMillis(KeyspaceView keys, long keepMillis) {
        var oldest = byAge.all().first(keys);
        return oldest == null ? Long.MAX_VALUE : keys.time().endOf(oldest.key().sinceMillis(), keepMillis);
    }

    /// Deletes up to `limit` rows that have at least the age `keepMillis`, the oldest first.
    public void deleteExpired(Workspace keys, long keepMillis, int limit) {
        for (Age each :
                byAge.all().through(keys.time().timestampAgo(keepMillis)).keys(keys, limit)) {
            keys.delete(each.key());
            byAge.delete(keys, each);
        }
    }
}
