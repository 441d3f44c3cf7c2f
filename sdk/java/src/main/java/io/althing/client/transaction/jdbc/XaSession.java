package io.althing.client.transaction.jdbc;

import io.althing.client.error.AlthingException;
import io.althing.client.error.CallInterruptedException;
import io.althing.client.error.ClientClosedException;
import io.althing.client.error.UnknownOutcomeException;
import io.althing.client.transaction.Branch;
import io.althing.client.transaction.OpenTransaction;
import io.althing.client.transaction.Reply;
import io.althing.client.transaction.Target;
import io.althing.client.transaction.TransactionKind;
import io.althing.client.transaction.Transactions;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import javax.sql.XAConnection;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.jspecify.annotations.Nullable;

/// One XA transaction over several databases. Not thread-safe.
final class XaSession implements XaTransactions.Connections, AutoCloseable {
    /// The progress of the session, which determines whether closing it rolls back its branches.
    private enum State {
        WORKING,
        /// The decision is unknown to this process, so finishing the branches is left to the
        /// cluster.
        LEFT,
        COMMITTED
    }

    private record Enlisted(XaBranchId id, XAConnection session, XAResource resource, Connection connection) {}

    private final Transactions transactions;
    private final String owner;
    private final String id;
    private final Map<String, XaDatabase> databases;
    private final Map<String, Enlisted> branches = new TreeMap<>();
    private @Nullable OpenTransaction open;
    private State state = State.WORKING;

    XaSession(Transactions transactions, String owner, String id, Map<String, XaDatabase> databases) {
        this.transactions = transactions;
        this.owner = owner;
        this.id = id;
        this.databases = databases;
    }

    @Override
    public Connection get(String database) throws SQLException {
        Enlisted enlisted = branches.get(database);
        if (enlisted != null) {
            return enlisted.connection();
        }
        XaDatabase found = databases.get(database);
        if (found == null) {
            throw new IllegalArgumentException("there is no database '" + database + "', only " + databases.keySet());
        }
        XaBranchId branch = new XaBranchId(id, owner, database);
        // Register the branch first, because the cluster must know a branch before it can be prepared.
        add(database);
        XAConnection session = found.connect();
        try {
            XAResource resource = session.getXAResource();
            resource.start(branch, XAResource.TMNOFLAGS);
            Connection connection = session.getConnection();
            branches.put(database, new Enlisted(branch, session, resource, connection));
            return connection;
        } catch (XAException e) {
            session.close();
            throw failure("begin", branch, e);
        } catch (SQLException e) {
            session.close();
            throw e;
        }
    }

    /// Registers a database's branch, and begins the transaction if necessary. Even the first
    /// branch is added separately, so that the cluster waits for its report too.
    private void add(String database) {
        if (open == null) {
            open = transactions.open(TransactionKind.XA, id);
        }
        open.add(branch(database));
    }

    private Branch branch(String database) {
        Target target = Target.worker(owner, database);
        return Branch.of(database, target).undoneBy(target);
    }

    /// Prepares all branches, lets the cluster decide, and commits them.
    void commit() throws SQLException {
        prepare();
        decide();
        finish();
    }

    void prepare() throws SQLException {
        for (Enlisted each : branches.values()) {
            Objects.requireNonNull(open).attempt(branch(each.id().database()), call -> prepare(each));
        }
    }

    private static Reply prepare(Enlisted enlisted) throws SQLException {
        XAResource resource = enlisted.resource();
        try {
            resource.end(enlisted.id(), XAResource.TMSUCCESS);
            // After a failed statement, PostgreSQL rolls back instead and reports success.
            if (resource.prepare(enlisted.id()) == XAResource.XA_OK
                    && !XaDatabase.prepared(resource, enlisted.id().owner()).contains(enlisted.id())) {
                XAException lost = new XAException("it has rolled back: do not ignore an SQLException in the work");
                lost.errorCode = XAException.XA_RBROLLBACK;
                throw lost;
            }
            return Reply.done();
        } catch (XAException e) {
            throw failure("prepare", enlisted.id(), e);
        }
    }

    void decide() {
        if (open != null) {
            // Set this first, so that not even a JVM error causes a rollback after a possible commit.
            state = State.LEFT;
            try {
                open.commit();
            } catch (AlthingException e) {
                boolean isUnknown = e instanceof UnknownOutcomeException
                        || e instanceof CallInterruptedException
                        || e instanceof ClientClosedException;
                state = isUnknown ? State.LEFT : State.WORKING;
                throw e;
            }
        }
        state = State.COMMITTED;
    }

    /// Commits the prepared branches now, so that the changes are visible when the caller
    /// continues. If this fails, the cluster's calls commit them later.
    void finish() {
        branches.values().forEach(each -> XaDatabase.tryFinish(each.resource(), each.id(), true));
    }

    private static SQLException failure(String what, XaBranchId branch, XAException e) {
        return new SQLException(
                "database '" + branch.database() + "' cannot " + what + " its branch of transaction '"
                        + branch.transaction() + "' (XA error " + e.errorCode + "): " + e.getMessage(),
                e);
    }

    @Override
    public void close() {
        if (state == State.WORKING) {
            for (Enlisted each : branches.values()) {
                endQuietly(each);
                XaDatabase.tryFinish(each.resource(), each.id(), false);
            }
            if (open != null) {
                open.close();
            }
        }
        for (Enlisted each : branches.values()) {
            try {
                each.session().close();
            } catch (SQLException e) {
                // The connection is broken. The cluster finishes its branch.
            }
        }
    }

    private static void endQuietly(Enlisted enlisted) {
        try {
            enlisted.resource().end(enlisted.id(), XAResource.TMFAIL);
        } catch (XAException e) {
            // Ignore the error: the branch is already prepared, so its work has ended.
        }
    }
}
