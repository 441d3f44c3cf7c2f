package io.althing.store.keyspace;

import io.althing.store.account.PendingAccounts;
import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import io.althing.store.data.SupersededVersion;
import io.althing.store.encoding.DeferredRows;
import io.althing.store.encoding.KeyspaceId;
import io.althing.store.tree.TreeEntry;
import io.althing.store.watch.KeyChange;
import io.althing.store.watch.LargeDeletion;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The index entry of a current key. It holds the key and its metadata. The value is in the row of
/// the key's last change.
public final class KeyEntry extends TreeEntry {
    /// Every 64th version of a key is a *milestone*, and each milestone points to the previous one.
    /// A search for an old version of a frequently written key follows these pointers, and so skips
    /// most versions.
    private static final int MILESTONE_EVERY = 64;

    /// The bytes that a key costs besides its content and, below, its attachment to a lease. They
    /// count against the limits of users, so they may change only with a new feature level.
    private static final int ENTRY_BYTES = 96;

    private static final int ATTACHED_BYTES = 80;

    public final long createRevision;
    public final long modRevision;
    public final long version;
    public final long lease;

    /// The revision of the key's last milestone before this version; 0 if there is none.
    public final long milestone;

    public final int valueBytes;

    /// The [io.althing.store.auth.User#account] that this key is charged to; 0 for none.
    public final long account;

    private KeyEntry(byte[] key, ByteReader fields) {
        super(key);
        this.createRevision = fields.readVarint();
        this.modRevision = createRevision + fields.readVarint();
        this.version = fields.readVarint();
        this.lease = fields.readVarint();
        this.milestone = fields.readVarint();
        this.valueBytes = (int) fields.readVarint();
        this.account = fields.readVarint();
    }

    /// Creates the entry for a version, whose value is ignored.
    public KeyEntry(KeyValue pair, int valueBytes, long milestone, long account) {
        super(pair.key().array());
        this.createRevision = pair.createRevision();
        this.modRevision = pair.modRevision();
        this.version = pair.version();
        this.lease = pair.lease();
        this.milestone = milestone;
        this.valueBytes = valueBytes;
        this.account = account;
    }

    public static KeyEntry decode(byte[] key, ByteReader fields) {
        return new KeyEntry(key, fields);
    }

    @Override
    protected void writeFields(ByteWriter out) {
        out.writeVarint(createRevision)
                .writeVarint(modRevision - createRevision)
                .writeVarint(version)
                .writeVarint(lease)
                .writeVarint(milestone)
                .writeVarint(valueBytes)
                .writeVarint(account);
    }

    /// Returns the [#milestone] for a new version that replaces `old` at the given revision.
    public static long milestoneAfter(@Nullable KeyEntry old, long revision) {
        if (old == null) {
            return 0;
        }
        // A version from the same revision is no milestone: if a transaction changes a key twice, only the last
        // version is stored.
        return isMilestone(old.version) && old.modRevision < revision ? old.modRevision : old.milestone;
    }

    /// Describes the entry that a change replaces or deletes, which is null for a new key.
    static SupersededVersion superseded(@Nullable KeyEntry old) {
        return old == null
                ? SupersededVersion.NONE
                : new SupersededVersion(old.modRevision, old.sizeBytes(), old.account);
    }

    /// Returns the change that deletes this key.
    KeyChange deletionAt(long revision) {
        return KeyChange.delete(Bytes.wrap(key()), revision, superseded(this));
    }

    /// Returns the deletion of all keys of a range, given their entries in key order.
    public static LargeDeletion deletionOf(List<KeyEntry> entries, DeferredRows.Note at) {
        return new LargeDeletion(
                at.revision(),
                at.firstPlace(),
                at.range(),
                entries.size(),
                i -> entries.get(i).deletionAt(at.revision()));
    }

    public static boolean isMilestone(long version) {
        return version % MILESTONE_EVERY == 0;
    }

    public long sizeBytes() {
        return (long) key().length + valueBytes;
    }

    /// Returns the bytes that this key costs its account. A module's row with a lease also pays for
    /// one lease, because that lease may be a timer, which has no user who could be charged.
    long chargedBytes(int keyspace) {
        long ofTimer = lease == 0 || keyspace == KeyspaceId.CLIENTS ? 0 : PendingAccounts.LEASE_BYTES;
        long ofLease = lease == 0 ? 0 : ATTACHED_BYTES + 2L * key().length;
        return sizeBytes() + ENTRY_BYTES + ofLease + ofTimer;
    }

    /// Returns the pair without its value.
    public KeyValue withoutValue() {
        return new KeyValue(Bytes.wrap(key()), createRevision, modRevision, version, Bytes.EMPTY, lease);
    }
}
