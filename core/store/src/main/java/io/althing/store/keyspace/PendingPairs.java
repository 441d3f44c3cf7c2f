package io.althing.store.keyspace;

import io.althing.store.data.Bytes;
import io.althing.store.watch.KeyChange;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Looks up keys in the changes of unpublished revisions. A short list of changes is searched
/// linearly, and a long one gets an index. Without the index, a command that reads its own writes
/// would take quadratic time, which its work budget does not count.
final class PendingPairs {
    private static final int SEARCHED_MAX = 64;

    private static final class Index {
        final List<KeyChange> keyChanges;
        final TreeMap<Bytes, KeyChange> puts = new TreeMap<>();
        int count;

        Index(List<KeyChange> keyChanges) {
            this.keyChanges = keyChanges;
        }
    }

    private final TreeMap<Long, Index> byRevision = new TreeMap<>();

    /// Returns the put of a key in a revision, or null if the revision did not
    /// change the key. The key's last change in the revision must be a put.
    ///
    /// @param keyChanges the changes of the revision. Until [#forget] is called, the same list
    ///     object may only be appended to
    @SuppressWarnings("ReferenceEquality") // A savepoint replaces the list.
    @Nullable
    KeyChange find(List<KeyChange> keyChanges, long revision, Bytes key) {
        if (keyChanges.size() <= SEARCHED_MAX) {
            for (KeyChange keyChange : keyChanges.reversed()) {
                if (keyChange.pair().key().equals(key)) {
                    return keyChange;
                }
            }
            return null;
        }
        Index index = byRevision.get(revision);
        if (index == null || index.keyChanges != keyChanges) {
            index = new Index(keyChanges);
            byRevision.put(revision, index);
        }
        for (; index.count < keyChanges.size(); index.count++) {
            KeyChange keyChange = keyChanges.get(index.count);
            if (!keyChange.isDelete()) {
                index.puts.put(keyChange.pair().key(), keyChange);
            }
        }
        return index.puts.get(key);
    }

    void forget(long revision) {
        if (!byRevision.isEmpty()) {
            byRevision.remove(revision);
        }
    }

    void clear() {
        byRevision.clear();
    }
}
