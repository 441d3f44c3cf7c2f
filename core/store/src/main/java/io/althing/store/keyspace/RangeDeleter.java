package io.althing.store.keyspace;

import io.althing.store.data.KeyRange;
import io.althing.store.data.WorkBudget;
import io.althing.store.encoding.DeferredRows;
import java.util.List;

/// Deletes ranges of keys. Each deleted key needs a row in the history, and this class decides
/// whether those rows are written at once or later by [DeferredRows]. Members may decide
/// differently, because the decision changes neither the command's result nor the work that is
/// counted against its budget.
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
