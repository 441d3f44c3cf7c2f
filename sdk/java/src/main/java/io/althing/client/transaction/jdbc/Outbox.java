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

/// Messages that are written in the caller's database transaction, to the table `althing_outbox`.
/// If it is committed, an [OutboxRelay] hands them to the cluster, which delivers them. The cluster
/// need not be reachable when a message is written.
///
/// ```java
/// insertOrder(connection, 17);
/// Outbox.add(connection, Message.to(Target.worker("mail", "order-created")).body("order 17"));
/// connection.commit();
/// ```
///
/// The id of the row is that of the transaction in which the message is delivered. So the effect
/// happens once if the receiver has a barrier, although a relay can hand over a row twice.
public final class Outbox {
    private static final String INSERT = "INSERT INTO althing_outbox"
            + " (id, target, action, timeout_millis, order_key, body) VALUES (?, ?, ?, ?, ?, ?)";

    /// Begins the failure of a row that is tried again.
    private static final String RETRYING = "retrying: ";

    /// Of the messages with the same key, only the oldest.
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

    /// Locks rows that no other relay has locked.
    ///
    /// @param after only rows after this position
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

    /// MySQL reads the rows to lock as they are now, but looks for older ones in the state from
    /// before the query. So it finds several rows of a key that were committed during the query.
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

    /// Notes for operators why the cluster refuses a message. It is not tried again.
    static void fail(Connection connection, Row row, String failure) throws SQLException {
        fail(connection, row.position(), failure);
    }

    /// Notes for operators why a message is not delivered yet. It is tried again.
    static void noteRetry(Connection connection, Row row, String failure) throws SQLException {
        fail(connection, row.position(), RETRYING + failure);
    }

    private static void fail(Connection connection, long position, String failure) throws SQLException {
        // The text can be a participant's, and PostgreSQL stores no NUL.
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
