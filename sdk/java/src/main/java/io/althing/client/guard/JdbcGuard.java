package io.althing.client.guard;

import io.althing.client.error.StaleTokenException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.regex.Pattern;

/// Checks fencing tokens in a relational database. One row per lock stores the greatest token seen
/// so far. The row is checked and updated in the same transaction as the protected work. Create
/// this table first:
///
/// ```sql
/// CREATE TABLE althing_fences (name VARCHAR(1024) PRIMARY KEY, token BIGINT NOT NULL)
/// ```
///
/// ```java
/// connection.setAutoCommit(false);
/// guard.enter(connection, Fence.of(grant));   // throws if a later holder has entered
/// … the work …
/// connection.commit();
/// ```
///
/// If two transactions under the same lock both commit, the one with the smaller token has
/// committed first. The row stays locked until the transaction ends, so a later holder waits and a
/// stale holder is rejected.
public final class JdbcGuard {
    private static final String TABLE = "althing_fences";
    private static final Pattern NAME = Pattern.compile("\\w+(\\.\\w+)?");

    private final String update;
    private final String insert;

    /// Creates a guard that stores tokens in the table `althing_fences`.
    public JdbcGuard() {
        this(TABLE);
    }

    /// Creates a guard that stores tokens in another table.
    ///
    /// @param table the name of a table with the columns `name` and `token`, optionally with a
    ///     schema. It may contain only letters, digits and underscores.
    public JdbcGuard(String table) {
        if (!NAME.matcher(table).matches()) {
            throw new IllegalArgumentException(
                    "the name of a table may contain letters, digits and underscores only: '" + table + "'");
        }
        this.update = "UPDATE " + table + " SET token = ? WHERE name = ? AND token <= ?";
        this.insert = "INSERT INTO " + table + " (name, token) SELECT ?, ? FROM (SELECT 1 AS one) AS once"
                + " WHERE NOT EXISTS (SELECT 1 FROM " + table + " WHERE name = ?)";
    }

    /// Checks and stores the token within the caller's transaction.
    ///
    /// @param connection with an open transaction, in which the work is done
    /// @throws StaleTokenException if a greater token was stored before: roll back
    /// @throws IllegalStateException if the connection is in auto-commit mode
    /// @throws SQLException from the database; also if two transactions use a lock for the first
    ///     time at the same moment
    public void enter(Connection connection, Fence fence) throws SQLException {
        if (connection.getAutoCommit()) {
            throw new IllegalStateException("fencing needs a transaction: call setAutoCommit(false) first");
        }
        if (raise(connection, fence) || insert(connection, fence) || raise(connection, fence)) {
            return;
        }
        throw new StaleTokenException(
                "token " + fence.token() + " of lock '" + fence.name()
                        + "' is stale: another client has held it since; roll back and acquire it again",
                null);
    }

    private boolean raise(Connection connection, Fence fence) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(update)) {
            statement.setLong(1, fence.token());
            statement.setString(2, fence.name());
            statement.setLong(3, fence.token());
            return statement.executeUpdate() > 0;
        }
    }

    private boolean insert(Connection connection, Fence fence) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(insert)) {
            statement.setString(1, fence.name());
            statement.setLong(2, fence.token());
            statement.setString(3, fence.name());
            return statement.executeUpdate() > 0;
        }
    }
}
