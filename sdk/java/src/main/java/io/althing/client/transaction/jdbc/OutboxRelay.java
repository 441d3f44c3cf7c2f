package io.althing.client.transaction.jdbc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.client.error.AlthingException;
import io.althing.client.error.ClientClosedException;
import io.althing.client.error.InvalidRequestException;
import io.althing.client.error.NotFoundException;
import io.althing.client.error.RefusedException;
import io.althing.client.rpc.Answer;
import io.althing.client.transaction.BranchDescription;
import io.althing.client.transaction.Message;
import io.althing.client.transaction.TransactionDescription;
import io.althing.client.transaction.Transactions;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import javax.sql.DataSource;

/// Forwards the messages of an [Outbox] to the cluster, and deletes their rows. Run a relay in each
/// instance of the application; the relays share the work.
///
/// If a message has an order key or goes to a topic, its row is deleted only after delivery. Until
/// then, the column `failure` shows why delivery fails, and the next message with the same key
/// waits. Other rows are deleted as soon as the cluster has stored their messages.
public final class OutboxRelay implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(OutboxRelay.class.getName());
    private static final String EXISTS = "EXISTS";
    private static final int ROWS = 100;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int DOUBLINGS_MAX = 5;

    /// How long the relay waits for a message's delivery while it keeps the outbox rows locked.
    private static final long DELIVERY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long CLOSE_MILLIS = TimeUnit.SECONDS.toMillis(10);

    private final Transactions transactions;
    private final DataSource dataSource;
    private final Thread thread = new Thread(this::run, "althing-outbox");

    /// The ids of messages that were sent to the cluster but are not delivered yet. Only the
    /// relay's thread uses this field.
    private final Set<String> undelivered = new HashSet<>();

    /// The table position after which the next batch starts. Without it, undeliverable messages at
    /// the start of the table would block all later ones. Only the relay's thread uses this field.
    private long position;

    /// Guards the fields below.
    private final ReentrantLock lock = new ReentrantLock();

    private final Condition changed = lock.newCondition();

    @GuardedBy("lock")
    private boolean isWoken;

    @GuardedBy("lock")
    private boolean isClosed;

    private OutboxRelay(Transactions transactions, DataSource dataSource) {
        this.transactions = transactions;
        this.dataSource = dataSource;
    }

    /// Starts a relay that runs until it is closed.
    ///
    /// @param dataSource needs the tables of [JdbcSchema]
    public static OutboxRelay start(Transactions transactions, DataSource dataSource) {
        OutboxRelay relay = new OutboxRelay(transactions, dataSource);
        relay.thread.setDaemon(true);
        relay.thread.start();
        return relay;
    }

    /// Looks for messages at once instead of within 500 ms. Call it after a commit.
    public void wake() {
        lock.lock();
        try {
            isWoken = true;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private void run() {
        int failuresInRow = 0;
        while (!isClosed()) {
            boolean isProgress = false;
            try {
                isProgress = handOver() > 0;
                failuresInRow = 0;
            } catch (ClientClosedException e) {
                // The client is closed, so the relay can send nothing any more.
                return;
            } catch (Throwable e) {
                // The data source is the application's code, and can throw anything.
                if (failuresInRow++ == 0) {
                    LOG.log(System.Logger.Level.WARNING, "cannot forward the messages in the outbox; retrying", e);
                }
            }
            if (!isProgress) {
                pause(PAUSE_NANOS << Math.min(failuresInRow, DOUBLINGS_MAX));
            }
        }
    }

    /// Forwards one batch of rows, and returns how many of them are finished.
    private int handOver() throws SQLException {
        try (LocalTransaction local = LocalTransaction.beginReadCommitted(dataSource)) {
            Connection connection = local.connection();
            List<Outbox.Row> rows = Outbox.take(connection, position, ROWS);
            position = rows.size() < ROWS ? 0 : rows.get(ROWS - 1).position();
            undelivered.retainAll(rows.stream().map(row -> row.message().id()).toList());
            List<Answer<?>> answers = new ArrayList<>();
            rows.forEach(row -> answers.add(deliver(row.message())));
            long end = System.nanoTime() + DELIVERY_NANOS;
            int finished = 0;
            AlthingException failure = null;
            for (int i = 0; i < rows.size(); i++) {
                try {
                    finished += finish(connection, rows.get(i), answers.get(i), end) ? 1 : 0;
                } catch (AlthingException e) {
                    failure = e;
                    undelivered.remove(rows.get(i).message().id());
                    Outbox.noteRetry(connection, rows.get(i), String.valueOf(e.getMessage()));
                }
            }
            noteFailedCalls(connection, rows);
            local.commit();
            if (failure != null) {
                throw failure;
            }
            return finished;
        }
    }

    private static boolean staysUntilDelivered(Message message) {
        return !message.key().isEmpty() || message.target().isTopic();
    }

    /// Sends a message unless it was already sent. The answer completes when its row can be
    /// deleted.
    private Answer<?> deliver(Message message) {
        if (undelivered.contains(message.id())) {
            return transactions.whenOver(message.id());
        }
        // The cluster accepts an order key only for topics. For other targets, the relay keeps the order.
        Answer<String> sent = transactions.send(message.target().isTopic() ? message : message.key(""));
        return staysUntilDelivered(message) ? sent.then(transactions::whenOver) : sent;
    }

    /// Copies the cluster's latest delivery errors into the rows that still wait for delivery.
    private void noteFailedCalls(Connection connection, List<Outbox.Row> rows) throws SQLException {
        List<Outbox.Row> waiting = rows.stream()
                .filter(row -> undelivered.contains(row.message().id()))
                .toList();
        List<Answer<TransactionDescription>> answers = waiting.stream()
                .map(row -> transactions.describe(row.message().id()))
                .toList();
        long endNanos = System.nanoTime() + DELIVERY_NANOS;
        for (int i = 0; i < waiting.size(); i++) {
            try {
                for (BranchDescription branch :
                        answers.get(i).await(until(endNanos)).branches()) {
                    if (branch.failures() > 0) {
                        Outbox.noteRetry(connection, waiting.get(i), branch.answer());
                    }
                }
            } catch (TimeoutException | NotFoundException e) {
                // The cluster is slow, or has not stored the message yet: the next round asks again.
            } catch (AlthingException e) {
                Outbox.noteRetry(connection, waiting.get(i), String.valueOf(e.getMessage()));
            }
        }
    }

    private static Duration until(long endNanos) {
        return Duration.ofNanos(Math.max(0, endNanos - System.nanoTime()));
    }

    private boolean finish(Connection connection, Outbox.Row row, Answer<?> answer, long endNanos) throws SQLException {
        Message message = row.message();
        try {
            if (staysUntilDelivered(message)) {
                answer.await(until(endNanos));
                undelivered.remove(message.id());
            } else {
                answer.await();
            }
            Outbox.delete(connection, row);
            return true;
        } catch (TimeoutException e) {
            answer.withdraw();
            undelivered.add(message.id());
            return false;
        } catch (NotFoundException e) {
            // The message was delivered so long ago that the cluster has deleted its transaction. Sending it again
            // has no effect.
            undelivered.remove(message.id());
            return false;
        } catch (InvalidRequestException | RefusedException e) {
            if (e instanceof RefusedException refusal && !EXISTS.equals(refusal.reason())) {
                // The rejection may be temporary, for example while the cluster is not upgraded yet.
                throw refusal;
            }
            LOG.log(
                    System.Logger.Level.ERROR,
                    "message '" + message.id() + "' stays in the outbox, because the cluster refuses it",
                    e);
            Outbox.fail(connection, row, String.valueOf(e.getMessage()));
            return true;
        }
    }

    private void pause(long nanos) {
        lock.lock();
        try {
            long remainingNanos = nanos;
            while (!isWoken && !isClosed && remainingNanos > 0) {
                remainingNanos = changed.awaitNanos(remainingNanos);
            }
            isWoken = false;
        } catch (InterruptedException e) {
            // Only close() ends this thread.
        } finally {
            lock.unlock();
        }
    }

    private boolean isClosed() {
        lock.lock();
        try {
            return isClosed;
        } finally {
            lock.unlock();
        }
    }

    /// Stops the relay, and waits up to 10 s for its current batch. Remaining messages stay in the
    /// table.
    @Override
    public void close() {
        lock.lock();
        try {
            isClosed = true;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
        try {
            // Do not interrupt the thread, because that would close an embedded database.
            thread.join(CLOSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
