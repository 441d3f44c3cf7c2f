package io.althing.client.transaction.jdbc;

import io.althing.client.kv.Bytes;
import io.althing.client.transaction.Call;
import io.althing.client.transaction.Reply;
import io.althing.client.transaction.TransactionKind;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import javax.sql.DataSource;

/// Makes each call to a participant take effect once, in the right order, although calls arrive
/// repeatedly, late, and for work that was never done. A row in `althing_barriers` is written in
/// the same database transaction as the work.
///
/// ```java
/// JdbcBarrier barrier = new JdbcBarrier(dataSource);
///
/// Reply withdraw(Call call) throws SQLException {
///     return barrier.run(call, connection -> {
///         int changed = update(connection, "UPDATE account SET …");
///         return changed == 1 ? Reply.done() : Reply.refused("the balance is too low");
///     });
/// }
/// ```
///
/// | call | what happens |
/// |---|---|
/// | the first one | the work |
/// | the same again | nothing; the same reply as before |
/// | undo of work that is done | the work |
/// | undo of work that was not done | nothing; the work is refused if it comes later |
/// | work that was undone, again | nothing; it is refused |
/// | `confirm` without a successful `try` | nothing; it is refused, and the branch gets stuck |
public final class JdbcBarrier {
    private static final String INSERT =
            "althing_barriers (transaction_id, branch, direction, outcome) VALUES (?, ?, ?, ?)";
    private static final String SELECT =
            "SELECT outcome, result FROM althing_barriers WHERE transaction_id = ? AND branch = ? AND direction = ?";
    private static final String UPDATE =
            "UPDATE althing_barriers SET result = ? WHERE transaction_id = ? AND branch = ? AND direction = ?";
    private static final String LATE = "the call is late: this branch was undone before";
    private static final String NOT_TRIED = "this branch has no successful try in the barrier, so there is nothing"
            + " to confirm: do its work by hand, then use `ctl tx resolve`";
    private static final String DELETE = "DELETE FROM althing_barriers WHERE created < ?";

    /// What a row says of the work of its direction.
    private enum Outcome {
        DONE,
        /// The participant has refused it for good.
        REFUSED,
        /// It was undone before it came.
        CLOSED
    }

    private record Row(Outcome outcome, Bytes result) {}

    private final DataSource dataSource;

    /// @param dataSource of the database in which the work is done. It needs the tables of
    ///     [JdbcSchema]
    public JdbcBarrier(DataSource dataSource) {
        this.dataSource = dataSource;
    }

    /// Does the work for a call in a database transaction, unless it was done before or must not be
    /// done. Commits if the reply is done; otherwise, and after an exception, rolls back. Answers
    /// the question to the sender of a message as [#check] does.
    public <X extends Exception> Reply run(Call call, JdbcWork<Reply, X> work) throws X, SQLException {
        if (call.direction() == Call.Direction.CHECK) {
            return check(call.transaction());
        }
        Reply reply;
        try (LocalTransaction local = LocalTransaction.begin(dataSource)) {
            Optional<Reply> earlier = enter(local.connection(), call);
            if (earlier.isPresent()) {
                local.commit();
                return earlier.get();
            }
            reply = work.run(local.connection());
            if (reply.outcome() == Reply.Outcome.DONE) {
                store(local.connection(), call, reply);
                local.commit();
                return reply;
            }
        }
        return refuse(call, reply);
    }

    /// Judges a call within the caller's database transaction. For code that begins and ends it
    /// itself; otherwise use [#run].
    ///
    /// - Empty: do the work, [#store] the reply, and commit. If the work is refused, roll back, and
    ///   then call [#refuse].
    /// - Otherwise: commit without the work, and return this reply.
    ///
    /// @throws IllegalStateException if the connection is in auto-commit mode
    public Optional<Reply> enter(Connection connection, Call call) throws SQLException {
        if (connection.getAutoCommit()) {
            throw new IllegalStateException("a barrier needs a transaction: call setAutoCommit(false) first");
        }
        if (call.isConfirm() && !isDone(connection, call, Call.Direction.TRY)) {
            // Nothing is stored: if the try is only late, the next confirm succeeds.
            return Optional.of(Reply.refused(NOT_TRIED));
        }
        Dialect dialect = Dialect.of(connection);
        if (call.direction() != Call.Direction.BACKWARD) {
            return insert(dialect, connection, call, call.direction(), Outcome.DONE)
                    ? Optional.empty()
                    : Optional.of(earlier(dialect, connection, call));
        }
        if (!insert(dialect, connection, call, Call.Direction.BACKWARD, Outcome.DONE)) {
            return Optional.of(Reply.done());
        }
        // These rows refuse the work if it comes later.
        boolean isTried = !close(dialect, connection, call, Call.Direction.TRY);
        boolean isDone = !close(dialect, connection, call, Call.Direction.FORWARD);
        return isTried || isDone ? Optional.empty() : Optional.of(Reply.done());
    }

    /// Stores the reply to a call, so that the same call gets the same reply. Part of the
    /// transaction in which the work was done.
    ///
    /// @throws SQLException also if the database has rolled back after an error that the work has
    ///     ignored. The commit would not report that
    public void store(Connection connection, Call call, Reply reply) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(UPDATE)) {
            statement.setBytes(1, reply.result().toArray());
            statement.setString(2, call.transaction());
            statement.setString(3, call.branch());
            statement.setString(4, call.direction().name());
            if (statement.executeUpdate() == 0) {
                throw new SQLException("the database transaction was rolled back during the work: do not ignore"
                        + " an SQLException there");
            }
        }
    }

    /// Stores that a participant has refused a call, after its transaction was rolled back. Without
    /// that, the same call could come again, late, and succeed. Nothing would undo it if the branch
    /// has no backward call.
    ///
    /// @return the reply to send: another one if the same call has succeeded meanwhile
    public Reply refuse(Call call, Reply reply) throws SQLException {
        // Other calls are repeated until they succeed.
        boolean isFinal = call.direction() == Call.Direction.TRY
                || call.direction() == Call.Direction.FORWARD && call.kind() == TransactionKind.SAGA;
        if (reply.outcome() != Reply.Outcome.REFUSED || !isFinal) {
            return reply;
        }
        try (LocalTransaction local = LocalTransaction.begin(dataSource)) {
            Connection connection = local.connection();
            Dialect dialect = Dialect.of(connection);
            Reply result = reply;
            if (insert(dialect, connection, call, call.direction(), Outcome.REFUSED)) {
                store(connection, call, Reply.done(reply.reason()));
            } else {
                result = earlier(dialect, connection, call);
            }
            local.commit();
            return result;
        }
    }

    /// Stores, in the caller's database transaction, that it is the one that a message depends on.
    /// See [io.althing.client.transaction.Transactions#prepare]; [MessageSender] does it all.
    ///
    /// @return false if this message must not be sent: roll back. Either it was sent before, or the
    ///     cluster has asked for it and got the answer that it was not sent
    public boolean enterSender(Connection connection, String message) throws SQLException {
        return enter(connection, sender(message)).isEmpty();
    }

    /// Answers whether the transaction that a message depends on was committed. Waits for one that
    /// is open. If there is none, a later one is refused by [#enterSender].
    public Reply check(String message) throws SQLException {
        try (LocalTransaction local = LocalTransaction.begin(dataSource)) {
            Dialect dialect = Dialect.of(local.connection());
            boolean isSent = !close(dialect, local.connection(), sender(message), Call.Direction.FORWARD);
            local.commit();
            return isSent ? Reply.done() : Reply.refused("the sender has not committed");
        }
    }

    static Call sender(String message) {
        return Call.of(message, "", TransactionKind.MESSAGE, Call.Direction.FORWARD);
    }

    /// Deletes old rows. Keep them longer than calls can come: a week, unless transactions are
    /// stuck for longer.
    ///
    /// @return the number of deleted rows
    public int deleteOlderThan(Duration age) throws SQLException {
        try (LocalTransaction local = LocalTransaction.beginReadCommitted(dataSource);
                PreparedStatement statement = local.connection().prepareStatement(DELETE)) {
            statement.setTimestamp(1, Timestamp.from(Instant.now().minus(age)));
            int deleted = statement.executeUpdate();
            local.commit();
            return deleted;
        }
    }

    /// Refuses work that has not been done.
    ///
    /// @return false if it has been done
    private static boolean close(Dialect dialect, Connection connection, Call call, Call.Direction direction)
            throws SQLException {
        return insert(dialect, connection, call, direction, Outcome.CLOSED)
                || read(dialect, connection, call, direction).outcome() != Outcome.DONE;
    }

    private static boolean insert(
            Dialect dialect, Connection connection, Call call, Call.Direction direction, Outcome outcome)
            throws SQLException {
        return dialect.insert(connection, INSERT, call.transaction(), call.branch(), direction.name(), outcome.name());
    }

    private static Reply earlier(Dialect dialect, Connection connection, Call call) throws SQLException {
        Row row = read(dialect, connection, call, call.direction());
        return switch (row.outcome()) {
            // Work that was undone counts as not done. Otherwise a saga that is started again, after the cluster
            // has deleted the first one with its id, would go on to the steps that were not undone.
            case DONE ->
                isDone(connection, call, Call.Direction.BACKWARD) ? Reply.refused(LATE) : Reply.done(row.result());
            case REFUSED -> Reply.refused(row.result().utf8());
            case CLOSED -> Reply.refused(LATE);
        };
    }

    private static boolean isDone(Connection connection, Call call, Call.Direction direction) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(SELECT)) {
            statement.setString(1, call.transaction());
            statement.setString(2, call.branch());
            statement.setString(3, direction.name());
            try (ResultSet rows = statement.executeQuery()) {
                return rows.next() && Outcome.valueOf(rows.getString(1)) == Outcome.DONE;
            }
        }
    }

    private static Row read(Dialect dialect, Connection connection, Call call, Call.Direction direction)
            throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(dialect.latest(SELECT))) {
            statement.setString(1, call.transaction());
            statement.setString(2, call.branch());
            statement.setString(3, direction.name());
            try (ResultSet rows = statement.executeQuery()) {
                if (!rows.next()) {
                    throw new SQLException("a row of althing_barriers was deleted meanwhile: call again");
                }
                byte[] result = rows.getBytes(2);
                return new Row(Outcome.valueOf(rows.getString(1)), result == null ? Bytes.EMPTY : Bytes.of(result));
            }
        }
    }
}
