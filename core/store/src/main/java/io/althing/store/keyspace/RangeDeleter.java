package io.althing.store.keyspace;

import io.althing.store.data.KeyRange;
import io.althing.store.data.WorkBudget;
import io.althing.store.encoding.DeferredRows;
import java.util.List;

/// Deletes ranges of keys, and decides whether the rows of a deletion are written at once or later
/// in small steps. Members may differ in that decision, because neither results nor charges depend
/// on it.
///
/// @param largeDeletionKeys the number of keys from which the rows of a deletion are deferred
public record RangeDeleter(
        PendingKeyspace keyspace, DeferredRows deferredRows, WorkBudget budget, int largeDeletionKeys) {
    /// Deletes `entries`, which are all keys in `range`.
    public void delete(KeyRange range, List<KeyEntry> entries, long revision) {
        // Version 1.0 could not open a store with an unfinished deletion.
        if (entries.size() >= largeDeletionKeys
                && !budget.isOfFirstLevel()
                && keyspace.largeDeletionCount() + deferredRows.deletions().size() < DeferredRows.DELETIONS_MAX) {
            keyspace.deleteMany(range, entries, revision);
        } else {
            keyspace.deleteAll(entries, revision);
        }
    }
}
