package io.althing.client.transaction.jdbc;

import io.althing.client.error.AlthingException;
import io.althing.client.error.NotFoundException;
import io.althing.client.log.UserCode;
import io.althing.client.transaction.Call;
import io.althing.client.transaction.Participant;
import io.althing.client.transaction.Reply;
import io.althing.client.transaction.TransactionSummary;
import io.althing.client.transaction.Transactions;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import javax.sql.XADataSource;
import javax.transaction.xa.XAException;

/// Transactions over several databases, with two-phase commit. The cluster is the transaction log:
/// any program of the same name finishes what another one has prepared.
///
/// ```java
/// try (XaTransactions xa = XaTransactions.open(
///         althing.transactions(), "bank", Map.of("a", databaseA, "b", databaseB))) {
///     xa.run(connections -> {
///         withdraw(connections.get("a"), 100);
///         deposit(connections.get("b"), 100);
///         return null;
///     });
/// }
/// ```
///
/// PostgreSQL needs `max_prepared_transactions`. H2 rolls back a prepared branch when the
/// connection that prepared it ends, so use it for tests only.
public final class XaTransactions implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(XaTransactions.class.getName());
    private static final long RECOVERY_SECONDS = 60;
    private static final long CLOSE_MILLIS = 10_000;

    /// Provides the database connections of one transaction. Do not commit, roll back or close
    /// them.
    @FunctionalInterface
    public interface Connections {
        /// Returns the connection to a database, and makes it part of the transaction.
        Connection get(String database) throws SQLException;
    }

    /// Work in several databases.
    ///
    /// @param <R> type of the result
    /// @param <X> type of the checked exceptions
    @FunctionalInterface
    public interface Work<R, X extends Exception> {
        R run(Connections connections) throws X;
    }

    private final Transactions transactions;
    private final String name;
    private final Map<String, XaDatabase> databases = new TreeMap<>();
    private final Participant participant;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread recovery;

    private XaTransactions(Transactions transactions, String name, Map<String, XADataSource> databases) {
        this.transactions = transactions;
        this.name = name;
        databases.forEach((each, dataSource) -> this.databases.put(each, new XaDatabase(dataSource)));
        this.participant = transactions.participate(name, this::finish);
        this.recovery = new Thread(this::recoverRepeatedly, "althing-xa-recovery");
        recovery.setDaemon(true);
    }

    /// Opens a transaction manager. Until it is closed, it also finishes transactions that other
    /// applications with the same name have prepared.
    ///
    /// @param name a name that all applications using these databases share, and that no others use
    /// @param databases the databases by name; all these applications must use the same names
    public static XaTransactions open(Transactions transactions, String name, Map<String, XADataSource> databases) {
        databases.keySet().forEach(each -> new XaBranchId("", name, each));
        XaTransactions opened = new XaTransactions(transactions, name, databases);
        opened.recovery.start();
        return opened;
    }

    /// Does the work and commits it in all databases, or in none. Returns after the commit.
    ///
    /// @return what the work returns
    /// @throws SQLException if a database cannot prepare: all are rolled back
    /// @throws io.althing.client.error.RefusedException with the reason `DECIDED` if the work took
    ///     longer than the timeout of transactions: all are rolled back
    /// @throws io.althing.client.error.UnknownOutcomeException if the cluster did not confirm the
    ///     decision. All databases will be committed, or all rolled back; [Transactions#describe]
    ///     tells which
    public <R, X extends Exception> R run(Work<R, X> work) throws X, SQLException {
        String id = UUID.randomUUID().toString();
        try (XaSession session = new XaSession(transactions, name, id, databases)) {
            R result = work.run(session);
            session.commit();
            return result;
        }
    }

    /// Handles the cluster's call to commit or roll back one branch.
    private Reply finish(Call call) throws SQLException, XAException {
        XaDatabase database = databases.get(call.action());
        if (database == null) {
            return Reply.retry("this program has no database '" + call.action() + "', only " + databases.keySet());
        }
        boolean isCommit = call.direction() == Call.Direction.FORWARD;
        return database.finish(new XaBranchId(call.transaction(), name, call.action()), isCommit)
                ? Reply.done()
                : Reply.retry("the session that prepared the branch is still open");
    }

    /// Periodically finishes prepared branches that were left behind. The cluster's calls miss only
    /// one case: an application prepares a branch after its transaction has timed out and been
    /// rolled back, and then crashes.
    private void recoverRepeatedly() {
        try {
            do {
                databases.forEach((database, found) ->
                        UserCode.run("the recovery in database '" + database + "'", () -> recover(database, found)));
            } while (!closed.await(RECOVERY_SECONDS, TimeUnit.SECONDS));
        } catch (InterruptedException e) {
            // Only close() ends this thread.
        }
    }

    private void recover(String database, XaDatabase found) {
        try {
            for (XaBranchId each : found.prepared(name)) {
                if (closed.getCount() > 0) {
                    recover(each, found);
                }
            }
        } catch (SQLException | XAException | AlthingException e) {
            if (closed.getCount() > 0) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "cannot look for prepared branches in database '" + database + "' now: trying again",
                        e);
            }
        }
    }

    private void recover(XaBranchId branch, XaDatabase database) throws SQLException, XAException {
        TransactionSummary.State state;
        try {
            state = transactions.describe(branch.transaction()).await().state();
        } catch (NotFoundException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "database '" + branch.database() + "' has a prepared branch of transaction '"
                            + branch.transaction() + "', which the cluster does not know. If no other cluster uses"
                            + " this database, roll it back by hand: it holds locks");
            return;
        }
        if (state != TransactionSummary.State.ACTIVE) {
            boolean isCommit =
                    state == TransactionSummary.State.COMMITTING || state == TransactionSummary.State.COMMITTED;
            database.finish(branch, isCommit);
        }
    }

    /// Stops finishing transactions in this process, and waits for running calls and recovery, for
    /// up to 10 s each. Other applications with the same name, or this one after a restart, finish
    /// the rest.
    @Override
    public void close() {
        closed.countDown();
        participant.close();
        try {
            recovery.join(CLOSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
