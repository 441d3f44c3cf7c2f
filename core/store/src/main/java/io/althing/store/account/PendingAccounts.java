package io.althing.store.account;

import io.althing.store.auth.User;
import io.althing.store.tree.Tree;
import io.althing.store.tree.TreeEditor;

/// The bytes of current keys and values by the user that they are charged to. The sums are not stored:
/// each key has its account, and a start adds them up. Belongs to the applying thread.
public final class PendingAccounts {
    private final TreeEditor<AccountEntry> accounts;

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
    public void charge(long account, long bytes) {
        if (account != 0) {
            var before = get(account);
            accounts.put(new AccountEntry(account, before.storedBytes + bytes, before.refusals, before.leases));
        }
    }

    /// Counts a lease that begins (1) or ends (-1).
    ///
    /// @param owner empty for none
    public void countLease(String owner, int change) {
        if (!owner.isEmpty()) {
            long account = User.account(owner);
            var before = get(account);
            accounts.put(new AccountEntry(account, before.storedBytes, before.refusals, before.leases + change));
        }
    }

    /// Charges the keys that some work puts to this account.
    public void onAccount(long account, Runnable work) {
        long before = writer;
        writer = account;
        try {
            work.run();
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
        return () -> accounts.restore(saved);
    }

    public Tree<AccountEntry> publish() {
        return accounts.publish();
    }
}
