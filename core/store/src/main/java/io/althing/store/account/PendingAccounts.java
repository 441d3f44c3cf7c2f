package io.althing.store.account;

import io.althing.store.auth.User;
import io.althing.store.tree.Tree;
import io.althing.store.tree.TreeEditor;
import java.util.function.Supplier;

/// The bytes of current keys and values by the user that they are charged to. The sums are not stored:
/// each key has its account, and a start adds them up. Belongs to the applying thread.
public final class PendingAccounts {
    /// An estimate of the memory of a lease, with its timer at the leader. It decides which commands are
    /// refused, so it changes only with a new feature level.
    public static final long LEASE_BYTES = 256;

    private final TreeEditor<AccountEntry> accounts;

    /// The sum of all charges, also of those to no account. Only its differences have a meaning.
    long totalBytes;

    /// The account of the user of the command under way; 0 for none.
    long writer;

    public PendingAccounts(Tree<AccountEntry> start) {
        this.accounts = new TreeEditor<>(start);
    }

    /// Returns the account of a key that is put now. A key is charged to the user who wrote it last; root,
    /// controllers and expiries change no account.
    ///
    /// @param account of the version before; 0 for none
    public long accountAfter(long account) {
        return writer == 0 ? account : writer;
    }

    /// @param account 0 for none
    /// @param bytes below 0 to give them back
    /// @param overheadBytes the memory that is needed besides these bytes
    public void charge(long account, long bytes, long overheadBytes) {
        totalBytes += bytes + overheadBytes;
        if (account != 0) {
            var before = get(account);
            accounts.put(new AccountEntry(
                    account, before.storedBytes + bytes + overheadBytes, before.refusals, before.leases));
        }
    }

    /// Counts a lease that begins (1) or ends (-1).
    ///
    /// @param owner empty for none
    public void countLease(String owner, int change) {
        long bytes = change * LEASE_BYTES;
        totalBytes += bytes;
        if (!owner.isEmpty()) {
            long account = User.account(owner);
            var before = get(account);
            accounts.put(
                    new AccountEntry(account, before.storedBytes + bytes, before.refusals, before.leases + change));
        }
    }

    /// Charges the keys that some work puts to this account.
    public <T> T onAccount(long account, Supplier<T> work) {
        long before = writer;
        writer = account;
        try {
            return work.get();
        } finally {
            writer = before;
        }
    }

    AccountEntry get(long account) {
        return AccountEntry.find(accounts.current(), account);
    }

    void countRefusal(long account) {
        var before = get(account);
        accounts.put(new AccountEntry(account, before.storedBytes, before.refusals + 1, before.leases));
    }

    /// Returns what takes back all changes that come after this call.
    public Runnable savepoint() {
        var saved = accounts.publish();
        long savedBytes = totalBytes;
        return () -> {
            accounts.restore(saved);
            totalBytes = savedBytes;
        };
    }

    public Tree<AccountEntry> publish() {
        return accounts.publish();
    }
}
