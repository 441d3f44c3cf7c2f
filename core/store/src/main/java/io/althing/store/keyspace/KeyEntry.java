package io.althing.store.keyspace;

import io.althing.store.account.PendingAccounts;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import io.althing.store.encoding.KeyspaceId;
import io.althing.store.tree.TreeEntry;
import org.jspecify.annotations.Nullable;

/// A current key in the index of a keyspace: everything but its value, which is on disk.
public sealed class KeyEntry extends TreeEntry permits KeyEntry.Charged, ResidentKeyEntry {
    /// One version in so many is a milestone, and each milestone knows the one before: a search for
    /// an old version of a key that is written all the time goes from one to the next.
    private static final int MILESTONE_EVERY = 64;

    /// Estimates of the objects around a key, and of those that a value or a lease adds. They count for the
    /// limits of users, so they change only with a new feature level.
    private static final int ENTRY_BYTES = 96;

    private static final int ATTACHED_BYTES = 80;

    public final long createRevision;
    public final long modRevision;
    public final long version;
    public final long lease;

    /// The last milestone before this version; 0 if there is none.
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

    /// Returns an entry without its value.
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

    /// Returns the last milestone before a version that follows `old` at a revision.
    public static long milestoneAfter(@Nullable KeyEntry old, long revision) {
        if (old == null) {
            return 0;
        }
        // A key that a transaction changes twice has one version, the last.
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

    /// Charges this key to its account. The lease of a module's row may be a timer, which has no user that
    /// it could be charged to, so the row pays for one.
    ///
    /// @param sign 1, or -1 to give the bytes back
    final void charge(PendingAccounts accounts, int keyspace, int sign) {
        long ofTimer = lease == 0 || keyspace == KeyspaceId.CLIENTS ? 0 : PendingAccounts.LEASE_BYTES;
        accounts.charge(account(), sign * sizeBytes(), sign * (objectBytes() + ofTimer));
    }

    /// Returns the pair without its value.
    public final KeyValue withoutValue() {
        return new KeyValue(Bytes.wrap(key()), createRevision, modRevision, version, Bytes.EMPTY, lease);
    }

    /// Returns the pair as far as it is in memory: with its value if the keyspace is resident.
    public KeyValue pairInMemory() {
        return withoutValue();
    }

    /// A current key that is charged to a user. A class of its own, so that other keys need no memory for
    /// the account.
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
