package io.althing.store.keyspace;

import io.althing.store.account.PendingAccounts;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import io.althing.store.encoding.ChangeRecord;
import io.althing.store.encoding.ChangeRows;
import io.althing.store.encoding.IndexRecord;
import io.althing.store.engine.Engine;
import io.althing.store.tree.TreeBuilder;
import io.althing.store.tree.TreeEditor;
import org.jspecify.annotations.Nullable;

/// Rebuilds the index of one keyspace when the store is opened. It first gets the keys of the last
/// index checkpoint, and then the later deletions and changes.
public final class KeyspaceLoader {
    private final Engine engine;
    private final int number;
    private final boolean isResident;
    private final TreeBuilder<KeyEntry> checkpoint = new TreeBuilder<>();
    private @Nullable TreeEditor<KeyEntry> keys;

    /// Creates a loader for the keyspace with this number.
    ///
    /// @param isResident whether to keep the values of current keys in memory
    public KeyspaceLoader(Engine engine, int number, boolean isResident) {
        this.engine = engine;
        this.number = number;
        this.isResident = isResident;
    }

    /// Adds a key from the checkpoint. The keys must be added in ascending order.
    public void add(IndexRecord copied) {
        var bare = copied.pair();
        if (isResident) {
            var pair = ChangeRows.pair(engine, number, bare.key(), bare.modRevision());
            // The version is missing if it was superseded and compacted after the checkpoint. A later change then
            // replaces this entry.
            checkpoint.add(new ResidentKeyEntry(pair == null ? bare : pair, copied.milestone(), copied.account()));
        } else {
            checkpoint.add(
                    KeyEntry.of(bare.key().array(), bare, copied.valueBytes(), copied.milestone(), copied.account()));
        }
    }

    private TreeEditor<KeyEntry> keys() {
        var open = keys;
        if (open == null) {
            open = new TreeEditor<>(checkpoint.build());
            keys = open;
        }
        return open;
    }

    /// Removes a key that was deleted after the checkpoint. If the key was created again, a later
    /// change adds it back.
    public void remove(byte[] key) {
        keys().remove(key);
    }

    /// Applies a change that was made after the checkpoint. Changes must be applied in the order of
    /// their revisions.
    public void apply(byte[] key, long revision, Engine.Cursor row) {
        byte[] record = isResident ? row.value() : row.valueHead(ChangeRecord.MAX_HEAD_BYTES);
        var change = ChangeRecord.decodeHead(record);
        if (change.isDelete()) {
            keys().remove(key);
            return;
        }
        // A key that was deleted and put again within one revision is a new key.
        var old = change.createRevision() == revision ? null : keys().get(key);
        long milestone = KeyEntry.milestoneAfter(old, revision);
        if (isResident) {
            keys().put(new ResidentKeyEntry(
                    change.pair(Bytes.wrap(key), revision, record), milestone, change.account()));
        } else {
            byte[] known = old == null ? key : old.key();
            KeyValue bare = change.withoutValue(Bytes.wrap(known), revision);
            keys().put(KeyEntry.of(known, bare, change.valueBytes(), milestone, change.account()));
        }
    }

    /// Completes the index, and returns the state of the keyspace.
    ///
    /// @param attachments receives the keys that are attached to leases
    /// @param accounts is charged with the bytes of all keys
    public KeyspaceState finish(TreeEditor<LeaseAttachment> attachments, PendingAccounts accounts) {
        long liveBytes = 0;
        long memoryBytes = 0;
        var cursor = keys().current().ascending(0);
        while (cursor.next()) {
            var entry = cursor.entry();
            liveBytes += entry.sizeBytes();
            memoryBytes += entry.memoryBytes();
            entry.charge(accounts, number, 1);
            if (entry.lease != 0) {
                attachments.put(new LeaseAttachment(entry.lease, number, Bytes.wrap(entry.key())));
            }
        }
        return new KeyspaceState(number, isResident, keys().publish(), liveBytes, memoryBytes);
    }
}
