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

/// Rebuilds the index of one keyspace: first the keys of the last checkpoint, then the deletions
/// and changes since.
public final class KeyspaceLoader {
    private final Engine engine;
    private final int number;
    private final boolean isResident;
    private final TreeBuilder<KeyEntry> checkpoint = new TreeBuilder<>();
    private @Nullable TreeEditor<KeyEntry> keys;

    /// @param isResident whether to keep values of current keys in memory
    public KeyspaceLoader(Engine engine, int number, boolean isResident) {
        this.engine = engine;
        this.number = number;
        this.isResident = isResident;
    }

    /// Adds a key of the checkpoint, in key order.
    public void add(IndexRecord copied) {
        var bare = copied.pair();
        if (isResident) {
            var pair = ChangeRows.pair(engine, number, bare.key(), bare.modRevision());
            // Compaction may have deleted a version that was superseded since: a later change follows.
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

    /// Removes a key that was deleted since the checkpoint. One that was created again is among the
    /// changes.
    public void remove(byte[] key) {
        keys().remove(key);
    }

    /// Applies a change since the checkpoint, in the order of revisions.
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

    /// @param attachments takes the keys that are attached to leases
    /// @param accounts takes the bytes of keys that are charged to users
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
