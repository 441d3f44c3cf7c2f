package io.althing.store.keyspace;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import io.althing.store.data.StoreInvariant;
import io.althing.store.encoding.RollingHash;
import io.althing.store.tree.Tree;
import io.althing.store.tree.TreeEditor;
import io.althing.store.watch.KeyChange;
import java.util.LinkedHashMap;

/// Makes changes of the versions of one keyspace that come from elsewhere.
public final class KeyspaceImporter {
    /// Takes changes, revision by revision.
    public interface ChangeWriter {
        /// @param place of the change within its revision
        /// @param milestone the one before, if the change makes a milestone
        void write(int keyspace, KeyChange keyChange, int place, long milestone);
    }

    private final int number;
    private final RollingHash hash;
    private final ChangeWriter out;
    private final TreeEditor<KeyEntry> keys = new TreeEditor<>(Tree.empty());

    /// What the current revision did to each key, in the order of the last changes.
    private final LinkedHashMap<Bytes, KeyChange> keyChanges = new LinkedHashMap<>();

    private long revision;

    public KeyspaceImporter(int number, RollingHash hash, ChangeWriter out) {
        this.number = number;
        this.hash = hash;
        this.out = out;
    }

    /// The revision of the last version.
    public long revision() {
        return revision;
    }

    /// Adds a version; its revision is not below the one before.
    ///
    /// @param pair for a deletion the key and the revision only
    /// @param account see [KeyEntry#account]
    public void version(KeyValue pair, boolean isDelete, long account) {
        long at = pair.modRevision();
        StoreInvariant.check(at >= revision && at > 0, "versions come in the order of their revisions");
        if (at > revision) {
            endRevision();
            revision = at;
        }
        var key = pair.key();
        var old = keys.get(key.array());
        var before = keyChanges.remove(key);
        long previous = before != null ? before.previousRevision() : old == null ? 0 : old.modRevision;
        var keyChange = isDelete ? KeyChange.delete(key, at, previous) : new KeyChange(false, pair, previous, account);
        keyChanges.put(key, keyChange);
        if (isDelete) {
            keys.remove(key.array());
        } else {
            keys.put(new KeyEntry(key.array(), pair, pair.value().length(), KeyEntry.milestoneAfter(old, at)));
        }
        hash.addRevision(number, at);
        hash.add(keyChange);
    }

    /// Writes the changes of the last revision.
    public void endRevision() {
        int place = 0;
        for (KeyChange keyChange : keyChanges.values()) {
            var pair = keyChange.pair();
            KeyEntry entry =
                    KeyEntry.isMilestone(pair.version()) ? keys.get(pair.key().array()) : null;
            out.write(number, keyChange, place++, entry == null ? 0 : entry.milestone);
        }
        keyChanges.clear();
    }
}
