package io.althing.store.account;

import io.althing.store.data.ByteWriter;
import io.althing.store.tree.Tree;
import io.althing.store.tree.TreeEntry;

/// What is charged to one user, found by its [io.althing.store.auth.User#account] as eight bytes.
public final class AccountEntry extends TreeEntry {
    /// All that counts for the user's limit: current keys and values in all keyspaces, and the memory
    /// that the user's keys and leases need besides.
    public final long storedBytes;

    /// Commands that were refused by the user's limit since the store was opened. Only for operators: it
    /// differs between members, so nothing may depend on it.
    public final long refusals;

    /// The leases that the user owns.
    public final int leases;

    AccountEntry(long account, long storedBytes, long refusals, int leases) {
        super(keyOf(account));
        this.leases = leases;
        this.storedBytes = storedBytes;

        this.refusals = refusals;
    }

    /// Returns an empty entry for an account that has none.
    public static AccountEntry find(Tree<AccountEntry> accounts, long account) {
        var found = accounts.get(keyOf(account));
        return found == null ? new AccountEntry(account, 0, 0, 0) : found;
    }

    private static byte[] keyOf(long account) {
        return new ByteWriter(Long.BYTES).writeLong(account).toByteArray();
    }
}
