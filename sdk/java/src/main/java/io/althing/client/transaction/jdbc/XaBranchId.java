package io.althing.client.transaction.jdbc;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import javax.transaction.xa.Xid;

/// Identifies a branch to its database. Each program of the same name can finish it.
///
/// @param transaction the id of the transaction; at most 64 characters, a limit of XA
/// @param owner name of the [XaTransactions]
/// @param database as the program names it; with the owner, at most 63 characters
record XaBranchId(String transaction, String owner, String database) implements Xid {
    /// "ALTH": tells our branches from those of other transaction managers.
    private static final int FORMAT = 0x414c5448;

    XaBranchId {
        if (transaction.length() > MAXGTRIDSIZE || owner.length() + 1 + database.length() > MAXBQUALSIZE) {
            throw new IllegalArgumentException("XA allows " + MAXGTRIDSIZE + " characters for the id of a transaction"
                    + " and for the names of the program and its database together, not '" + transaction + "' and '"
                    + owner + "/" + database + "'");
        }
    }

    /// Returns the branch if it belongs to this owner.
    static Optional<XaBranchId> of(Xid xid, String owner) {
        String qualifier = new String(xid.getBranchQualifier(), StandardCharsets.UTF_8);
        return xid.getFormatId() == FORMAT && qualifier.startsWith(owner + "/")
                ? Optional.of(new XaBranchId(
                        new String(xid.getGlobalTransactionId(), StandardCharsets.UTF_8),
                        owner,
                        qualifier.substring(owner.length() + 1)))
                : Optional.empty();
    }

    @Override
    public int getFormatId() {
        return FORMAT;
    }

    @Override
    public byte[] getGlobalTransactionId() {
        return transaction.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public byte[] getBranchQualifier() {
        return (owner + "/" + database).getBytes(StandardCharsets.UTF_8);
    }
}
