package io.althing.store.keyspace;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import io.althing.store.data.StoreInvariant;
import io.althing.store.encoding.RollingHash;
import io.althing.store.watch.KeyChange;
import java.util.LinkedHashMap;

/// Converts the imported versions of one keyspace into the changes that the store writes, with
/// their references to previous versions and milestones.
public final class KeyspaceImporter {
    /// A callback that writes the changes, revision by revision.
    public interface ChangeWriter {
        /// Writes one change.
        ///
        /// @param place the position of the change within its revision
        /// @param milestone the revision of the key's previous milestone if this change is a
        ///     milestone; otherwise 0
        void write(int keyspace, KeyChange keyChange, int place, long milestone);
    }

    private final int number;
    private final RollingHash hash;
    private final ChangeWriter out;
    private final KeyspaceIndex index;

    /// The last change of each key in the current revision, in the order of these changes.
    private final LinkedHashMap<Bytes, KeyChange> keyChanges = new LinkedHashMap<>();

    private long revision;

    public KeyspaceImporter(KeyspaceIndex index, RollingHash hash, ChangeWriter out) {
        this.index = index;
        this.number = index.state().number();
        this.hash = hash;
        this.out = out;
    }

    /// Returns the revision of the version that was added last.
    public long revision() {
        return revision;
    }

    /// Adds a version. Its revision must not be lower than that of the previous version.
    ///
    /// @param pair the version; of a deletion, only the key and the revision are used
    /// @param account see [KeyEntry#account]
    public void version(KeyValue pair, boolean isDelete, long account) {
        long at = pair.modRevision();
        StoreInvariant.check(at >= revision && at > 0, "versions come in the order of their revisions");
        if (at > revision) {
            endRevision();
            revision = at;
        }
        var key = pair.key();
        var old = index.keys().get(key.array());
        var before = keyChanges.remove(key);
        var previous = before != null ? before.previous() : KeyEntry.superseded(old);
        var keyChange = isDelete ? KeyChange.delete(key, at, previous) : new KeyChange(false, pair, previous, account);
        keyChanges.put(key, keyChange);
        index.replay(pair, isDelete, pair.value().length(), account);
        hash.addRevision(number, at);
        hash.add(keyChange);
    }

    /// Writes the changes of the last revision.
    public void endRevision() {
        int place = 0;
        for (KeyChange keyChange : keyChanges.values()) {
            var pair = keyChange.pair();
            KeyEntry entry = KeyEntry.isMilestone(pair.version())
                    ? index.keys().get(pair.key().array())
                    : null;
            out.write(number, keyChange, place++, entry == null ? 0 : entry.milestone);
        }
        keyChanges.clear();
    }
}
