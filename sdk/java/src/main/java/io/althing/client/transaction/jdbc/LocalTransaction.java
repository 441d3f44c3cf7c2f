package io.althing.client.transaction.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;

/// A transaction in one database. Closing it rolls back what is not committed. The connection goes
/// back to its pool as it was.
final class LocalTransaction implements AutoCloseable {
    private final Connection connection;
    private final boolean isAutoCommit;
    private final int isolation;
    private boolean isCommitted;

    private LocalTransaction(Connection connection) throws SQLException {
        this.connection = connection;
        this.isAutoCommit = connection.getAutoCommit();
        this.isolation = connection.getTransactionIsolation();
        connection.setAutoCommit(false);
    }

    /// Begins a transaction with the data source's default isolation level.
    static LocalTransaction begin(DataSource dataSource) throws SQLException {
        Connection connection = dataSource.getConnection();
        try {
            return new LocalTransaction(connection);
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
    }

    /// Begins a transaction with the isolation level READ COMMITTED. In MySQL, this level also
    /// avoids gap locks, so other transactions can still insert.
    static LocalTransaction beginReadCommitted(DataSource dataSource) throws SQLException {
        LocalTransaction begun = begin(dataSource);
        try {
            begun.connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
            return begun;
        } catch (SQLException e) {
            begun.close();
            throw e;
        }
    }

    Connection connection() {
        return connection;
    }

    void commit() throws SQLException {
        connection.commit();
        isCommitted = true;
    }

    @Override
    public void close() {
        quietly(() -> {
            // If the rollback fails, skip the rest, because changing the auto-commit mode would commit.
            if (!isCommitted) {
                connection.rollback();
            }
            if (connection.getTransactionIsolation() != isolation) {
                connection.setTransactionIsolation(isolation);
            }
            connection.setAutoCommit(isAutoCommit);
        });
        quietly(connection::close);
    }

    private interface Step {
        void run() throws SQLException;
    }

    /// A failure here must not hide the result of the transaction. It means that the connection is
    /// broken: then the database rolls back, and the pool replaces the connection.
    private static void quietly(Step step) {
        try {
            step.run();
        } catch (SQLException e) {
            // The connection is broken, so the database rolls back.
        }
    }
}
