package io.althing.store.keyspace;

import io.althing.store.account.PendingAccounts;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import io.althing.store.encoding.KeyspaceId;
import io.althing.store.tree.TreeEntry;
import org.jspecify.annotations.Nullable;

/// The index entry of a current key. It holds the key and its metadata, while the value stays on
/// disk.
public sealed class KeyEntry extends TreeEntry permits KeyEntry.Charged, ResidentKeyEntry {
    /// Every 64th version of a key is a *milestone*, and each milestone points to the previous one.
    /// A search for an old version of a frequently written key follows these pointers, and so skips
    /// most versions.
    private static final int MILESTONE_EVERY = 64;

    /// The estimated bytes of heap for the objects of one key and, below, for its attachment to a
    /// lease. They count against the limits of users, so they may change only with a new feature
    /// level.
    private static final int ENTRY_BYTES = 96;

    private static final int ATTACHED_BYTES = 80;

    public final long createRevision;
    public final long modRevision;
    public final long version;
    public final long lease;

    /// The revision of the key's last milestone before this version; 0 if there is none.
    public final long milestone;

    public final int valueBytes;

    public KeyEntry(byte[] key, KeyValue bare, int valueBytes, long milestone) {
        super(key);
        this.createRevision = bare.createRevision();
        this.modRevision = bare.modRevision();
        this.version = bare.version();
        this.lease = bare.lease();
        this.valueBytes = valueBytes;
        this.milestone = milestone;
    }

    /// Creates an entry that does not hold the value.
    ///
    /// @param account see [#account]
    static KeyEntry of(byte[] key, KeyValue bare, int valueBytes, long milestone, long account) {
        return account == 0
                ? new KeyEntry(key, bare, valueBytes, milestone)
                : new Charged(key, bare, valueBytes, milestone, account);
    }

    /// The [io.althing.store.auth.User#account] that this key is charged to; 0 for none.
    public long account() {
        return 0;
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

    public static boolean isMilestone(long version) {
        return version % MILESTONE_EVERY == 0;
    }

    public final long sizeBytes() {
        return (long) key().length + valueBytes;
    }

    /// Returns an estimate of the heap that every member needs for this key.
    final long memoryBytes() {
        return objectBytes() + key().length + (this instanceof ResidentKeyEntry ? valueBytes : 0);
    }

    private long objectBytes() {
        long ofValue = this instanceof ResidentKeyEntry ? ENTRY_BYTES : 0;
        long ofLease = lease == 0 ? 0 : ATTACHED_BYTES + 2L * key().length;
        return ENTRY_BYTES + ofValue + ofLease;
    }

    /// Charges this key to its account. A module's row with a lease also pays for one lease,
    /// because that lease may be a timer, which has no user who could be charged.
    ///
    /// @param sign 1 to charge the bytes, or -1 to release them
    final void charge(PendingAccounts accounts, int keyspace, int sign) {
        long ofTimer = lease == 0 || keyspace == KeyspaceId.CLIENTS ? 0 : PendingAccounts.LEASE_BYTES;
        accounts.charge(account(), sign * sizeBytes(), sign * (objectBytes() + ofTimer));
    }

    /// Returns the pair without its value.
    public final KeyValue withoutValue() {
        return new KeyValue(Bytes.wrap(key()), createRevision, modRevision, version, Bytes.EMPTY, lease);
    }

    /// Returns the pair without reading from disk. It includes the value only if the keyspace is
    /// resident.
    public KeyValue pairInMemory() {
        return withoutValue();
    }

    /// The entry of a key that is charged to a user. It is a subclass so that all other entries
    /// save the memory for the account field.
    private static final class Charged extends KeyEntry {
        private final long account;

        Charged(byte[] key, KeyValue bare, int valueBytes, long milestone, long account) {
            super(key, bare, valueBytes, milestone);
            this.account = account;
        }

        @Override
        public long account() {
            return account;
        }
    }
}
