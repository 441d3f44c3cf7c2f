package io.althing.store.watch;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The stored changes of a keyspace, which a watcher reads when they are no longer in memory.
/// Thread-safe. Reads throw [io.althing.store.engine.EngineClosedException] once the store is
/// closed.
public interface ChangeHistory {
    /// The last published revision.
    long revision();

    long compactedRevision();

    /// Reads the changes of matching keys from `fromRevision` (inclusive) to `toRevision`
    /// (exclusive). It never splits a revision, and stops once the changes have reached `maxBytes`.
    /// Returns null if a compaction may have deleted some of the changes.
    @Nullable
    Window changes(long fromRevision, long toRevision, Predicate<Bytes> matches, int maxBytes);

    /// Reads one version of a key; null if it does not exist or is a deletion.
    @Nullable
    KeyValue pair(Bytes key, long modRevision);

    /// The result of reading a part of the history.
    ///
    /// @param changes the revisions that contain a matching change
    /// @param nextRevision the first revision that was not read
    record Window(List<RevisionChanges> changes, long nextRevision) {}
}
