package io.althing.client.transaction.jdbc;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import javax.transaction.xa.Xid;

/// The XA id by which a database knows a branch. Any application with the same owner name can
/// finish the branch.
///
/// @param transaction the transaction's id; XA allows at most 64 characters
/// @param owner the name of the [XaTransactions]
/// @param database the application's name for the database; at most 63 characters together with
///     `owner`
record XaBranchId(String transaction, String owner, String database) implements Xid {
    /// The XA format id, "ALTH" in ASCII, which distinguishes our branches from those of other
    /// transaction managers.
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
