package io.althing.store.account;

import io.althing.store.auth.AuthState;
import io.althing.store.auth.LeaseOwner;
import io.althing.store.auth.UserLimit;
import io.althing.store.auth.UserLimits;
import io.althing.store.data.ByteReader;
import io.althing.store.data.Bytes;
import io.althing.store.tree.Tree;
import io.althing.store.tree.TreeEditor;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/// Sums up the bytes of current keys, values and leases for each user. Used on the apply thread
/// only.
public final class PendingAccounts {
    /// The estimated memory of one lease, including its timer on the leader. This number decides
    /// which commands are refused, so it may change only with a new feature level.
    public static final long LEASE_BYTES = 256;

    private final TreeEditor<AccountEntry> accounts = new TreeEditor<>(Tree.inHeap(AccountEntry::decode));

    /// The sum of all charges, including those that belong to no account. Only the difference
    /// between two readings is meaningful.
    long totalBytes;

    /// The account of the current command's user, or 0 if there is none.
    long writer;

    /// Returns the account to charge for a key that is being put. A key is charged to the user who
    /// wrote it last. Writes by root, by controllers and by lease expiry keep the key's previous
    /// account.
    ///
    /// @param account the account of the key's previous version; 0 for none
    public long accountAfter(long account) {
        return writer == 0 ? account : writer;
    }

    /// Adds bytes to an account.
    ///
    /// @param account 0 to charge no user
    /// @param bytes negative to release bytes
    public void charge(long account, long bytes) {
        totalBytes += bytes;
        if (account != 0) {
            var before = get(account);
            accounts.put(new AccountEntry(account, before.storedBytes + bytes, before.refusals, before.leases));
        }
    }

    /// Adds bytes to an account, and to its part for a keyspace.
    public void charge(long account, int keyspace, long bytes) {
        charge(account, bytes);
        if (account != 0) {
            chargePart(Bytes.wrap(AccountEntry.keyOf(account, keyspace)), bytes);
        }
    }

    /// A part may lack the keys that were written at feature level 1, so it stops at 0.
    public void chargePart(Bytes key, long bytes) {
        long before = accounts.view().get(key.array()) instanceof AccountEntry part ? part.storedBytes : 0;
        accounts.put(new AccountEntry(key.array(), Math.max(0, before + bytes), 0, 0));
    }

    /// Counts a lease for its owner.
    ///
    /// @param owner an encoded [LeaseOwner]; empty if the lease has no owner
    /// @param change 1 when the lease is granted, -1 when it ends
    public void countLease(String owner, int change) {
        long bytes = change * LEASE_BYTES;
        totalBytes += bytes;
        if (!owner.isEmpty()) {
            long account = LeaseOwner.decode(owner).account();
            var before = get(account);
            accounts.put(
                    new AccountEntry(account, before.storedBytes + bytes, before.refusals, before.leases + change));
        }
    }

    /// Returns whether the user of an account has used up the limit on stored bytes.
    public boolean isFull(long account, AuthState auth) {
        return account != 0 && hasLimitOfAtMost(account, auth, get(account).storedBytes);
    }

    /// Returns whether the user of an account stores more than twice its limit plus the reserve.
    public boolean isOverdrawn(long account, AuthState auth) {
        long halfBytes = account == 0 ? 0 : (get(account).storedBytes - StoredBytesLimit.RESERVE_BYTES) / 2;
        return halfBytes > 0 && hasLimitOfAtMost(account, auth, halfBytes - 1);
    }

    private boolean hasLimitOfAtMost(long account, AuthState auth, long bytes) {
        if (!auth.isEnabled()) {
            return false;
        }
        return auth.users().keySet().stream()
                .map(auth::permissions)
                .filter(user -> user.account() == account)
                .mapToLong(user -> user.limits().get(UserLimit.STORED_BYTES))
                .anyMatch(limit -> limit != UserLimits.UNLIMITED && bytes >= limit);
    }

    /// Runs `work`, and charges the keys that it puts to the given account.
    public <T> T onAccount(long account, Supplier<T> work) {
        long before = writer;
        writer = account;
        try {
            return work.get();
        } finally {
            writer = before;
        }
    }

    /// Returns what each account is charged for its keys, which a checkpoint of the index stores.
    /// The charges for leases are left out, because a start counts the leases again.
    ///
    /// @param parts receives the key and the bytes of each part
    public SortedMap<Long, Long> keyBytes(BiConsumer<Bytes, Long> parts) {
        var bytesByAccount = new TreeMap<Long, Long>();
        for (var cursor = accounts.current().ascending(0); cursor.next(); ) {
            long bytes = cursor.entry().storedBytes - LEASE_BYTES * cursor.entry().leases;
            if (bytes != 0 && cursor.entry().key().length > Long.BYTES) {
                parts.accept(Bytes.wrap(cursor.entry().key()), bytes);
            } else if (bytes != 0) {
                bytesByAccount.put(new ByteReader(cursor.entry().key()).readLong(), bytes);
            }
        }
        return bytesByAccount;
    }

    AccountEntry get(long account) {
        return AccountEntry.find(accounts.view(), account);
    }

    public void countRefusal(long account) {
        var before = get(account);
        accounts.put(new AccountEntry(account, before.storedBytes, before.refusals + 1, before.leases));
    }

    /// Creates a savepoint. Running the returned action rolls back all later changes of the
    /// accounts.
    public Runnable savepoint() {
        Runnable ofAccounts = accounts.savepoint();
        long savedBytes = totalBytes;
        return () -> {
            ofAccounts.run();
            totalBytes = savedBytes;
        };
    }

    /// Frees the memory for rolling back the current command.
    public void forgetSavepoints() {
        accounts.forgetSavepoints();
    }

    public Tree<AccountEntry> publish() {
        return accounts.current();
    }
}
