package io.althing.store.keyspace;

import io.althing.store.account.PendingAccounts;
import io.althing.store.data.KeyValue;
import io.althing.store.tree.Tree;
import io.althing.store.tree.TreeEditor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The current keys of one keyspace, and everything that is derived from them: their total size,
/// their attachments to leases, and the bytes that count against each user's limit. Every change of
/// a key goes through this class, whether a command applies it, a starting member replays it, or it
/// is imported. So the derived data cannot differ between these ways. Not thread-safe.
public final class KeyspaceIndex {
    /// Reading this many bytes of a value at the start takes about as long as applying one change.
    private static final int VALUE_BYTES_PER_CHANGE = 1 << 10;

    private static final int REMOVED_TOGETHER = 1_024;

    private final int number;
    private final TreeEditor<KeyEntry> keys;
    private final TreeEditor<LeaseAttachment> attachments;
    private final PendingAccounts accounts;
    private long liveBytes;
    private long changesSinceCheckpoint;

    public KeyspaceIndex(
            int number,
            TreeEditor<KeyEntry> keys,
            long liveBytes,
            TreeEditor<LeaseAttachment> attachments,
            PendingAccounts accounts) {
        this.number = number;
        this.keys = keys;
        this.liveBytes = liveBytes;
        this.attachments = attachments;
        this.accounts = accounts;
    }

    /// Returns the current keys, which must not be used after the next change.
    public Tree<KeyEntry> keys() {
        return keys.view();
    }

    /// Returns the total size in bytes of the current keys and values.
    public long liveBytes() {
        return liveBytes;
    }

    /// Returns the current state, which later changes do not affect.
    public KeyspaceState state() {
        return new KeyspaceState(number, keys.current(), liveBytes);
    }

    /// Creates a savepoint. The caller must roll back the attachments and the accounts too.
    Runnable savepoint() {
        Runnable ofKeys = keys.savepoint();
        long savedBytes = liveBytes;
        return () -> {
            ofKeys.run();
            liveBytes = savedBytes;
        };
    }

    /// See [TreeEditor#forgetSavepoints].
    boolean forgetSavepoints() {
        return keys.forgetSavepoints();
    }

    /// Stores an entry.
    ///
    /// @param old the current entry with the same key, or null if there is none
    void put(@Nullable KeyEntry old, KeyEntry entry) {
        keys.put(entry);
        if (old != null) {
            count(old, -1);
        }
        count(entry, 1);
        moveAttachment(entry.key(), old == null ? 0 : old.lease, entry.lease);
        changesSinceCheckpoint += 1 + entry.sizeBytes() / VALUE_BYTES_PER_CHANGE;
    }

    /// Removes current entries, which must be in key order.
    ///
    /// @param onProgress is called after each change of a page
    public void removeAll(List<KeyEntry> entries, Runnable onProgress) {
        var attached = new ArrayList<byte[]>();
        for (int from = 0; from < entries.size(); from += REMOVED_TOGETHER) {
            removeKeys(entries.subList(from, Math.min(entries.size(), from + REMOVED_TOGETHER)), attached, onProgress);
        }
        attached.sort(Arrays::compareUnsigned);
        attachments.removeAll(attached, onProgress);
        changesSinceCheckpoint += entries.size();
    }

    /// @param attached receives the keys of the attachments, which the caller must remove
    private void removeKeys(List<KeyEntry> entries, List<byte[]> attached, Runnable onProgress) {
        var removed = new ArrayList<byte[]>(entries.size());
        // Adjacent keys usually have the same account, which then changes only once.
        long account = 0;
        long chargedBytes = 0;
        for (KeyEntry old : entries) {
            removed.add(old.key());
            if (old.lease != 0) {
                attached.add(LeaseAttachment.keyOf(old.lease, number, old.key()));
            }
            liveBytes -= old.sizeBytes();
            if (old.account != account) {
                accounts.charge(account, number, -chargedBytes);
                account = old.account;
                chargedBytes = 0;
            }
            chargedBytes += old.chargedBytes(number);
        }
        accounts.charge(account, number, -chargedBytes);
        keys.removeAll(removed, onProgress);
    }

    /// Applies a stored or imported change. Changes must come in the order of their revisions.
    ///
    /// @param pair the version, whose value is ignored; of a deletion, only the key is used
    public void replay(KeyValue pair, boolean isDelete, int valueBytes, long account) {
        KeyEntry old = keys.get(pair.key().array());
        if (!isDelete) {
            // A key that was deleted and put again within one revision is a new key.
            boolean isNew = pair.createRevision() == pair.modRevision();
            long milestone = KeyEntry.milestoneAfter(isNew ? null : old, pair.modRevision());
            put(old, new KeyEntry(pair, valueBytes, milestone, account));
        } else if (old != null) {
            removeAll(List.of(old), () -> {});
        }
    }

    private void count(KeyEntry entry, int sign) {
        liveBytes += sign * entry.sizeBytes();
        accounts.charge(entry.account, number, sign * entry.chargedBytes(number));
    }

    private void moveAttachment(byte[] key, long fromLease, long toLease) {
        if (fromLease != toLease && fromLease != 0) {
            attachments.remove(LeaseAttachment.keyOf(fromLease, number, key));
        }
        if (fromLease != toLease && toLease != 0) {
            attachments.put(new LeaseAttachment(LeaseAttachment.keyOf(toLease, number, key)));
        }
    }

    /// Returns how many changes a start would have to read. Large values count as several changes.
    public long changesSinceCheckpoint() {
        return changesSinceCheckpoint;
    }

    /// Estimates the heap of the changed pages that are not yet written.
    public long dirtyBytes() {
        return keys.dirtyBytes();
    }

    /// Writes the changed pages for a checkpoint, and returns the root of the tree.
    public Tree.Root write() {
        changesSinceCheckpoint = 0;
        return keys.write();
    }
}
