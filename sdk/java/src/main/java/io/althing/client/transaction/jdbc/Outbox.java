package io.althing.client.transaction.jdbc;

import io.althing.client.kv.Bytes;
import io.althing.client.transaction.Message;
import io.althing.client.transaction.Target;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Writes messages to the table `althing_outbox` in the caller's database transaction. After the
/// commit, an [OutboxRelay] forwards them to the cluster, which delivers them. The cluster need not
/// be reachable when a message is written.
///
/// ```java
/// insertOrder(connection, 17);
/// Outbox.add(connection, Message.to(Target.worker("mail", "order-created")).body("order 17"));
/// connection.commit();
/// ```
///
/// A relay can forward a row twice, but it always uses the message's id as the transaction id. A
/// receiver with a barrier therefore processes the message only once.
public final class Outbox {
    private static final String INSERT = "INSERT INTO althing_outbox"
            + " (id, target, action, timeout_millis, order_key, body) VALUES (?, ?, ?, ?, ?, ?)";

    /// The prefix in the column `failure` that marks a row as still being retried.
    private static final String RETRYING = "retrying: ";

    /// Selects and locks the next rows to forward. Among rows with the same order key, it selects
    /// only the oldest.
    private static final String SELECT = "SELECT position, id, target, action, timeout_millis, order_key, body"
            + " FROM althing_outbox m WHERE (failure IS NULL OR failure LIKE '" + RETRYING + "%')"
            + " AND position > ? AND (order_key = '' OR NOT EXISTS"
            + " (SELECT 1 FROM althing_outbox e WHERE e.order_key = m.order_key AND e.position < m.position))"
            + " ORDER BY position LIMIT ? FOR UPDATE SKIP LOCKED";

    private static final String OLDER = "SELECT 1 FROM althing_outbox WHERE order_key = ? AND position < ?";
    private static final String DELETE = "DELETE FROM althing_outbox WHERE position = ?";
    private static final String FAIL =
            "UPDATE althing_outbox SET failure = ? WHERE position = ? AND (failure IS NULL OR failure <> ?)";
    private static final int FAILURE_CHARS_MAX = 1_024;

    private Outbox() {}

    /// A row of the table.
    record Row(long position, Message message) {}

    /// Writes a message in the caller's transaction.
    ///
    /// @throws IllegalStateException if the connection is in auto-commit mode: then the message
    ///     would be sent whatever becomes of the caller's work
    public static void add(Connection connection, Message message) throws SQLException {
        if (connection.getAutoCommit()) {
            throw new IllegalStateException("an outbox needs a transaction: call setAutoCommit(false) first");
        }
        try (PreparedStatement statement = connection.prepareStatement(INSERT)) {
            statement.setString(1, message.id());
            statement.setString(2, message.target().address());
            statement.setString(3, message.target().action());
            statement.setInt(4, (int) message.target().timeout().toMillis());
            statement.setString(5, message.key());
            statement.setBytes(6, message.body().toArray());
            statement.executeUpdate();
        }
    }

    /// Locks and returns the next rows to forward, and skips rows that another relay has locked.
    ///
    /// @param after only rows after this position are returned
    static List<Row> take(Connection connection, long after, int limit) throws SQLException {
        List<Row> taken = new ArrayList<>();
        Map<Long, String> invalid = new TreeMap<>();
        try (PreparedStatement statement = connection.prepareStatement(SELECT)) {
            statement.setLong(1, after);
            statement.setInt(2, limit);
            try (ResultSet rows = statement.executeQuery()) {
                while (rows.next()) {
                    long position = rows.getLong(1);
                    try {
                        taken.add(new Row(position, message(rows)));
                    } catch (IllegalArgumentException e) {
                        invalid.put(position, String.valueOf(e.getMessage()));
                    }
                }
            }
        }
        for (Map.Entry<Long, String> each : invalid.entrySet()) {
            fail(connection, each.getKey(), each.getValue());
        }
        return withoutLater(connection, taken);
    }

    private static Message message(ResultSet rows) throws SQLException {
        Target target = new Target(rows.getString(3), rows.getString(4), Duration.ofMillis(rows.getInt(5)));
        return new Message(rows.getString(2), target, Bytes.of(rows.getBytes(7)), rows.getString(6));
    }

    /// Drops rows that have an older row with the same order key. MySQL can return such rows,
    /// because it reads the latest version of the rows that it locks, but runs the subquery on the
    /// snapshot from before the query.
    private static List<Row> withoutLater(Connection connection, List<Row> taken) throws SQLException {
        List<Row> first = new ArrayList<>();
        try (PreparedStatement statement = connection.prepareStatement(OLDER)) {
            for (Row each : taken) {
                if (each.message().key().isEmpty() || !hasOlder(statement, each)) {
                    first.add(each);
                }
            }
        }
        return first;
    }

    private static boolean hasOlder(PreparedStatement statement, Row row) throws SQLException {
        statement.setString(1, row.message().key());
        statement.setLong(2, row.position());
        try (ResultSet older = statement.executeQuery()) {
            return older.next();
        }
    }

    static void delete(Connection connection, Row row) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(DELETE)) {
            statement.setLong(1, row.position());
            statement.executeUpdate();
        }
    }

    /// Records in the row why the cluster rejected its message. The row is not retried.
    static void fail(Connection connection, Row row, String failure) throws SQLException {
        fail(connection, row.position(), failure);
    }

    /// Records in the row why its message is not delivered yet. The row will be retried.
    static void noteRetry(Connection connection, Row row, String failure) throws SQLException {
        fail(connection, row.position(), RETRYING + failure);
    }

    private static void fail(Connection connection, long position, String failure) throws SQLException {
        // The text can come from a participant, and PostgreSQL cannot store NUL characters.
        String text = failure.substring(0, Math.min(failure.length(), FAILURE_CHARS_MAX))
                .replace('\0', ' ');
        try (PreparedStatement statement = connection.prepareStatement(FAIL)) {
            statement.setString(1, text);
            statement.setLong(2, position);
            statement.setString(3, text);
            statement.executeUpdate();
        }
    }
}
