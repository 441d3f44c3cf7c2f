package io.althing.client.transaction.jdbc;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/// Finishes prepared branches in one database, whichever program has prepared them.
final class XaDatabase {
    /// How long to keep trying to finish a branch. MySQL does not let another session finish a
    /// branch until the session that prepared it has ended.
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final System.Logger LOG = System.getLogger(XaDatabase.class.getName());
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final XADataSource dataSource;

    XaDatabase(XADataSource dataSource) {
        this.dataSource = dataSource;
    }

    XAConnection connect() throws SQLException {
        return dataSource.getXAConnection();
    }

    /// Returns the prepared branches of this owner.
    List<XaBranchId> prepared(String owner) throws SQLException, XAException {
        XAConnection connection = connect();
        try {
            return prepared(connection.getXAResource(), owner);
        } finally {
            connection.close();
        }
    }

    static List<XaBranchId> prepared(XAResource resource, String owner) throws XAException {
        List<XaBranchId> found = new ArrayList<>();
        for (Xid each : resource.recover(XAResource.TMSTARTRSCAN | XAResource.TMENDRSCAN)) {
            XaBranchId.of(each, owner).ifPresent(found::add);
        }
        return found;
    }

    /// Commits or rolls back a branch. Success is judged by the database's list of prepared
    /// branches, because drivers differ in how they report a branch that is already finished or
    /// held by another session.
    ///
    /// @return whether the branch is finished, by this call or an earlier one
    boolean finish(XaBranchId branch, boolean isCommit) throws SQLException, XAException {
        XAConnection connection = connect();
        try {
            XAResource resource = connection.getXAResource();
            long end = System.nanoTime() + TIMEOUT_NANOS;
            while (true) {
                tryFinish(resource, branch, isCommit);
                if (!prepared(resource, branch.owner()).contains(branch)) {
                    return true;
                }
                if (System.nanoTime() - end > 0) {
                    return false;
                }
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        } finally {
            connection.close();
        }
    }

    static void tryFinish(XAResource resource, XaBranchId branch, boolean isCommit) {
        try {
            if (isCommit) {
                resource.commit(branch, false);
            } else {
                resource.rollback(branch);
            }
        } catch (XAException e) {
            // Most errors are ignored; see finish(). Log a rollback, because the database reports it only once and
            // the other databases commit.
            boolean isRolledBack = e.errorCode >= XAException.XA_RBBASE && e.errorCode <= XAException.XA_RBEND;
            if (isCommit && (isRolledBack || e.errorCode == XAException.XA_HEURRB)) {
                LOG.log(
                        System.Logger.Level.ERROR,
                        "database '" + branch.database() + "' has rolled back its branch of transaction '"
                                + branch.transaction() + "', which is committed: do its work by hand",
                        e);
            }
        }
    }
}
