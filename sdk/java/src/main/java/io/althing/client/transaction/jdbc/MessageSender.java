package io.althing.client.transaction.jdbc;

import io.althing.client.error.AlthingException;
import io.althing.client.error.RefusedException;
import io.althing.client.error.UnknownOutcomeException;
import io.althing.client.transaction.Call;
import io.althing.client.transaction.Message;
import io.althing.client.transaction.OpenTransaction;
import io.althing.client.transaction.Participant;
import io.althing.client.transaction.Reply;
import io.althing.client.transaction.Target;
import io.althing.client.transaction.Transactions;
import java.sql.SQLException;
import javax.sql.DataSource;

/// Sends messages that are delivered if and only if a database transaction is committed.
///
/// ```java
/// try (MessageSender sender = MessageSender.open(althing.transactions(), "orders", dataSource)) {
///     Message message = Message.to(Target.worker("mail", "order-created")).body("order 17");
///     int rows = sender.send(message, connection -> insertOrder(connection, 17));
/// }
/// ```
///
/// The cluster stores the message before the database transaction begins. If this program fails
/// before it reports the outcome, the cluster asks any program with a sender of this name, which
/// looks into `althing_barriers`. In contrast to an [Outbox], the body of the message is not
/// written to the database, but the cluster must be reachable.
public final class MessageSender implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(MessageSender.class.getName());
    private static final String CHECK = "check";

    private final Transactions transactions;
    private final DataSource dataSource;
    private final JdbcBarrier barrier;
    private final Participant participant;
    private final Target check;

    private MessageSender(Transactions transactions, String name, DataSource dataSource) {
        this.transactions = transactions;
        this.dataSource = dataSource;
        this.barrier = new JdbcBarrier(dataSource);
        this.check = Target.worker(name, CHECK);
        this.participant = transactions.participate(name, this::answer);
    }

    /// Opens a sender. Until it is closed, it also answers the cluster's checks of whether a
    /// message's database transaction has committed.
    ///
    /// @param name a name of 1 to 128 characters that all applications using this database share,
    ///     and that no others use
    /// @param dataSource the database, which needs the tables of [JdbcSchema]
    public static MessageSender open(Transactions transactions, String name, DataSource dataSource) {
        return new MessageSender(transactions, name, dataSource);
    }

    private Reply answer(Call call) throws SQLException {
        return call.direction() == Call.Direction.CHECK
                ? barrier.check(call.transaction())
                : Reply.retry("only for the question whether a message was sent");
    }

    /// Runs the work in a database transaction, and sends the message if that transaction commits.
    /// Returns after the commit; the cluster delivers the message soon afterwards.
    ///
    /// If the work throws, the transaction is rolled back and the message is not sent.
    ///
    /// @return the work's result
    /// @throws RefusedException if a message with this id was sent before, or if the work took
    ///     longer than the transaction timeout. Nothing has changed.
    /// @throws UnknownOutcomeException if it is unknown whether the database has committed. If it
    ///     has, the message is sent.
    public <R, X extends Exception> R send(Message message, JdbcWork<R, X> work) throws X, SQLException {
        OpenTransaction open = transactions.prepare(message, check);
        R result;
        SQLException uncertain = null;
        try (LocalTransaction local = LocalTransaction.begin(dataSource)) {
            if (!barrier.enterSender(local.connection(), message.id())) {
                throw new RefusedException(
                        "message '" + message.id() + "' was sent before, or its sender took longer than the timeout",
                        null,
                        "DECIDED");
            }
            result = work.run(local.connection());
            // This update fails if the database has already rolled the transaction back. The commit itself would
            // not report that.
            barrier.store(local.connection(), JdbcBarrier.sender(message.id()), Reply.done());
            try {
                local.commit();
            } catch (SQLException e) {
                uncertain = e;
            }
        } catch (Throwable e) {
            abandon(open);
            throw e;
        }
        if (uncertain != null && !isCommitted(open, uncertain)) {
            throw uncertain;
        }
        try {
            open.commit();
        } catch (AlthingException e) {
            LOG.log(
                    System.Logger.Level.INFO,
                    "cannot report the commit of message '" + message.id()
                            + "'; it will be delivered after the cluster checks it",
                    e);
        }
        return result;
    }

    private static boolean isCommitted(JdbcBarrier barrier, OpenTransaction open) throws SQLException {
        boolean isCommitted = barrier.check(open.id()).outcome() == Reply.Outcome.DONE;
        if (!isCommitted) {
            open.close();
        }
        return isCommitted;
    }

    private boolean isCommitted(OpenTransaction open, SQLException failure) {
        try {
            return isCommitted(barrier, open);
        } catch (SQLException e) {
            throw new UnknownOutcomeException(
                    "the database did not confirm its commit: message '" + open.id() + "' is sent if it has committed",
                    failure);
        }
    }

    /// Rolls back, unless another program has sent this message.
    private void abandon(OpenTransaction open) {
        try {
            isCommitted(barrier, open);
        } catch (SQLException e) {
            LOG.log(
                    System.Logger.Level.INFO,
                    "cannot read the outcome of message '" + open.id()
                            + "'; the cluster will check it after its timeout",
                    e);
        }
    }

    /// Stops answering the cluster's checks. Other senders with the same name, including one opened
    /// after a restart, answer them instead.
    @Override
    public void close() {
        participant.close();
    }
}
