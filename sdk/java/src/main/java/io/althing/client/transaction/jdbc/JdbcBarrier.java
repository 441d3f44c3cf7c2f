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
import org.jspecify.annotations.Nullable;

/// Protects a participant against calls that are duplicated, arrive late, or undo work that was
/// never done. It records each call in the table `althing_barriers`, in the same database
/// transaction as the work, so that each call takes effect once and in the right order.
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
/// | a first call | The work runs. |
/// | a duplicate call | The earlier reply is returned. |
/// | an undo of completed work | The undo runs. |
/// | an undo of work that was not done | Nothing runs, and the work is refused if it arrives later. |
/// | an undo of work that an earlier run with this id did | Nothing runs, and the work stays. |
/// | a call whose work was undone | The call is refused. |
/// | `confirm` without a successful `try` | The call is refused, and the branch gets stuck. |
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

    /// The direction of an additional row, whose outcome tells for which run of the id the work was
    /// done. It is a row instead of a column, so that existing tables need no migration, and
    /// barriers of version 1.0 can share them.
    private static final String BEGAN = "BEGAN";

    private static final String UPDATE_OUTCOME =
            "UPDATE althing_barriers SET outcome = ? WHERE transaction_id = ? AND branch = ? AND direction = ?";
    private static final String DELETE_UNDO = "DELETE FROM althing_barriers WHERE transaction_id = ? AND branch = ?"
            + " AND (direction = 'BACKWARD' OR outcome = 'CLOSED')";

    /// The length of the column `outcome`.
    private static final int OUTCOME_LENGTH = 8;

    /// The outcome that a barrier row records for one direction of a branch.
    private enum Outcome {
        DONE,
        /// The participant has refused the call permanently.
        REFUSED,
        /// The undo arrived first, so the work must not run.
        CLOSED
    }

    private record Row(Outcome outcome, Bytes result) {}

    private final DataSource dataSource;

    /// Creates a barrier.
    ///
    /// @param dataSource the database in which the work is done; it needs the tables of
    ///     [JdbcSchema]
    public JdbcBarrier(DataSource dataSource) {
        this.dataSource = dataSource;
    }

    /// Runs the work for a call in a new database transaction, unless the call is a duplicate or
    /// late. The transaction commits if the work replies with done. It rolls back after any other
    /// reply or an exception. A [Call.Direction#CHECK] call is answered by [#check] instead.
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

    /// Records a call within the caller's database transaction, and decides whether its work must
    /// run. Use this if you manage the transaction yourself; otherwise use [#run].
    ///
    /// - If the result is empty, do the work, [#store] the reply, and commit. If the work is
    ///   refused, roll back and then call [#refuse].
    /// - Otherwise, commit without doing the work, and send the returned reply.
    ///
    /// @throws IllegalStateException if the connection is in auto-commit mode
    public Optional<Reply> enter(Connection connection, Call call) throws SQLException {
        if (connection.getAutoCommit()) {
            throw new IllegalStateException("a barrier needs a transaction: call setAutoCommit(false) first");
        }
        if (call.isConfirm() && !isDone(connection, call, Call.Direction.TRY)) {
            // Store nothing, so that a retried confirm succeeds if the try call was only delayed.
            return Optional.of(Reply.refused(NOT_TRIED));
        }
        Dialect dialect = Dialect.of(connection);
        if (call.direction() != Call.Direction.BACKWARD) {
            if (!insert(dialect, connection, call, call.direction(), Outcome.DONE)) {
                return Optional.of(earlier(dialect, connection, call));
            }
            storeRun(dialect, connection, call);
            return Optional.empty();
        }
        if (!insert(dialect, connection, call, Call.Direction.BACKWARD, Outcome.DONE)) {
            return Optional.of(Reply.done());
        }
        // Write rows that block the work which this call undoes, in case that work arrives later.
        boolean isTried = !close(dialect, connection, call, Call.Direction.TRY);
        boolean isDone = !close(dialect, connection, call, Call.Direction.FORWARD);
        if (!isTried && !isDone) {
            return Optional.of(Reply.done());
        }
        // One run never both confirms and cancels.
        boolean isConfirmed = isDone && (call.kind() == TransactionKind.TCC || call.kind() == TransactionKind.XA);
        if (isConfirmed || isOfOtherRun(dialect, connection, call)) {
            // The work stays, so it must not count as undone.
            update(connection, DELETE_UNDO, call.transaction(), call.branch());
            return Optional.of(Reply.done());
        }
        return Optional.empty();
    }

    /// Returns [Call#beganMillis()] in a form that fits into the column `outcome`.
    private static String runOf(Call call) {
        String digits = Long.toString(call.beganMillis(), Character.MAX_RADIX);
        return digits.substring(Math.max(0, digits.length() - OUTCOME_LENGTH));
    }

    private static void storeRun(Dialect dialect, Connection connection, Call call) throws SQLException {
        // The row may be left over from work whose other rows were deleted.
        if (call.beganMillis() != 0
                && isFirstPhase(call)
                && !dialect.insert(connection, INSERT, call.transaction(), call.branch(), BEGAN, runOf(call))) {
            update(connection, UPDATE_OUTCOME, runOf(call), call.transaction(), call.branch(), BEGAN);
        }
    }

    /// Returns whether the work is known to have been done for another run of the call's id.
    private static boolean isOfOtherRun(Dialect dialect, Connection connection, Call call) throws SQLException {
        if (call.beganMillis() == 0) {
            return false;
        }
        String run = outcome(connection, dialect.latest(SELECT), call, BEGAN);
        return run != null && !run.equals(runOf(call));
    }

    /// Returns whether a call is a `try` or the step of a saga. Only these can be undone, or be
    /// refused for good. The cluster retries all other calls until they succeed.
    private static boolean isFirstPhase(Call call) {
        return call.direction() == Call.Direction.TRY
                || call.direction() == Call.Direction.FORWARD && call.kind() == TransactionKind.SAGA;
    }

    private static void update(Connection connection, String sql, String... values) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < values.length; i++) {
                statement.setString(i + 1, values[i]);
            }
            statement.executeUpdate();
        }
    }

    /// Stores the reply to a call, so that a duplicate call gets the same reply. Call this in the
    /// transaction that did the work.
    ///
    /// @throws SQLException if the update fails, or if the database has already rolled back after
    ///     an error that the work ignored. The commit would not report such a rollback.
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

    /// Records that the participant has refused a call. Call this after rolling back the work's
    /// transaction. Otherwise a delayed duplicate of the call could still succeed, and nothing
    /// would undo it if the branch has no backward call.
    ///
    /// @return the reply to send, which differs from `reply` if a duplicate of the call has
    ///     succeeded meanwhile
    public Reply refuse(Call call, Reply reply) throws SQLException {
        if (reply.outcome() != Reply.Outcome.REFUSED || !isFirstPhase(call)) {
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

    /// Marks the caller's database transaction as the one on which a prepared message depends; see
    /// [io.althing.client.transaction.Transactions#prepare]. [MessageSender] does this for you.
    ///
    /// @return false if the caller must roll back. Either the message was sent before, or [#check]
    ///     has already told the cluster that it was not sent.
    public boolean enterSender(Connection connection, String message) throws SQLException {
        return enter(connection, sender(message)).isEmpty();
    }

    /// Tells the cluster whether the database transaction on which a message depends has committed.
    /// If that transaction is still open, waits for it to end. If it has not committed,
    /// [#enterSender] rejects any later attempt.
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

    /// Deletes barrier rows that are older than `age`. Keep rows for as long as duplicate calls can
    /// arrive. A week is enough unless transactions stay stuck for longer.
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

    /// Blocks the work of this direction from running later, unless it has already been done.
    ///
    /// @return false if the work has already been done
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
        return Outcome.DONE.name().equals(outcome(connection, SELECT, call, direction.name()));
    }

    private static @Nullable String outcome(Connection connection, String query, Call call, String direction)
            throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(query)) {
            statement.setString(1, call.transaction());
            statement.setString(2, call.branch());
            statement.setString(3, direction);
            try (ResultSet rows = statement.executeQuery()) {
                return rows.next() ? rows.getString(1) : null;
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
