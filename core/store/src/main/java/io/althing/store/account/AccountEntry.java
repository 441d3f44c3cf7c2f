package io.althing.store.account;

import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.tree.Tree;
import io.althing.store.tree.TreeEntry;

/// An entry in the index of accounts, with the stored bytes and the leases of one user. The key of
/// the entry is the user's [io.althing.store.auth.User#account] number, as eight bytes.
///
/// An entry whose key continues with the number of a keyspace is a *part*, and has the user's bytes
/// in that keyspace. A part is only a lower bound, because it lacks the keys that were written at
/// feature level 1.
public final class AccountEntry extends TreeEntry {
    /// The bytes that count against the user's limit: the user's current keys and values in all
    /// keyspaces, plus the memory overhead of the user's keys and leases.
    public final long storedBytes;

    /// How many commands the user's limit has refused since the store was opened. This number is
    /// only for monitoring: it differs between members, so no decision may depend on it.
    public final long refusals;

    /// The number of leases that the user owns.
    public final int leases;

    AccountEntry(long account, long storedBytes, long refusals, int leases) {
        this(keyOf(account), storedBytes, refusals, leases);
    }

    AccountEntry(byte[] key, long storedBytes, long refusals, int leases) {
        super(key);
        this.leases = leases;
        this.storedBytes = storedBytes;

        this.refusals = refusals;
    }

    static AccountEntry decode(byte[] key, ByteReader fields) {
        return new AccountEntry(key, fields.readVarint(), fields.readVarint(), (int) fields.readVarint());
    }

    @Override
    protected void writeFields(ByteWriter out) {
        out.writeVarint(storedBytes).writeVarint(refusals).writeVarint(leases);
    }

    /// Returns the entry of an account, or an entry with all counts 0 if the account has none.
    public static AccountEntry find(Tree<AccountEntry> accounts, long account) {
        var found = accounts.get(keyOf(account));
        return found == null ? new AccountEntry(account, 0, 0, 0) : found;
    }

    /// Returns the key of a part.
    public static byte[] keyOf(long account, int keyspace) {
        return new ByteWriter(Long.BYTES + 1)
                .writeLong(account)
                .writeByte(keyspace)
                .toByteArray();
    }

    private static byte[] keyOf(long account) {
        return new ByteWriter(Long.BYTES).writeLong(account).toByteArray();
    }
}
