package io.althing.client.keys;

import io.althing.api.v1.PublishRequest;
import io.althing.client.error.AlthingException;
import io.althing.client.error.CompactedException;
import io.althing.client.error.ConflictException;
import io.althing.client.error.UnavailableException;
import io.althing.client.error.UnknownOutcomeException;
import io.althing.client.messaging.MessageHandler;
import io.althing.client.messaging.NewMessage;
import io.althing.client.messaging.NotProcessedException;
import io.althing.client.messaging.ReceivedMessage;
import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Runs transactions over either the ordinary keys of one cluster, or the sharded keys that are
/// spread over several clusters. Thread-safe.
public final class KeyTransactions {
    private final TransactedKeys keyspace;
    private final KeysNetwork network;
    private final BiFunction<String, List<NewMessage>, PublishRequest> messages;

    KeyTransactions(
            TransactedKeys keyspace,
            KeysNetwork network,
            BiFunction<String, List<NewMessage>, PublishRequest> messages) {
        this.keyspace = keyspace;
        this.network = network;
        this.messages = messages;
    }

    /// Returns an instance for the ordinary keys. Applications use `Althing.transact` instead.
    ///
    /// @param messages builds the request that publishes messages to a topic
    public static KeyTransactions ordinary(
            KeysNetwork network, BiFunction<String, List<NewMessage>, PublishRequest> messages) {
        return new KeyTransactions(new OrdinaryKeys(network), network, messages);
    }

    /// Runs the body and commits its writes. After a conflict or a deadlock, this method runs the
    /// body again. If the conflict was on an ordinary key that the body writes, it first waits for
    /// that key's lock. It blocks until the transaction has ended.
    ///
    /// After [UnknownOutcomeException], [CallInterruptedException] or [ClientClosedException], the
    /// transaction may have committed. After any other exception, nothing was written.
    ///
    /// @throws X if the body throws it
    /// @throws ConflictException if the last attempt had a conflict or a deadlock, which the
    ///     message names
    /// @throws CompactedException if the snapshot of the last attempt was compacted or
    ///     garbage-collected
    /// @throws RefusedException with the reason `TIMED_OUT` after the timeout, or `NO_MAP` for a
    ///     sharded key that is assigned to no cluster
    /// @throws InvalidRequestException for more than 10,000 reads and writes, 1 MiB, or 1,000 locks
    /// @throws UnavailableException if a cluster does not respond before the commit
    /// @throws UnknownOutcomeException if the cluster confirms neither the commit nor its rollback
    /// @throws CallInterruptedException if this thread is interrupted
    /// @throws ClientClosedException if the client is closed during the transaction
    public <T extends @Nullable Object, X extends Exception> T transact(
            TransactOptions options, TransactionBody<T, X> body) throws X {
        return transact(new TransactionRun(options, keyspace, network, options.timeout(), null), body);
    }

    private <T extends @Nullable Object, X extends Exception> T transact(TransactionRun run, TransactionBody<T, X> body)
            throws X {
        boolean isReachable = true;
        try {
            for (int attempt = 1; ; attempt++) {
                var transaction = new KeyTransaction(run, messages);
                AlthingException failure;
                try {
                    transaction.begin();
                    T result = body.run(transaction);
                    failure = transaction.end();
                    failure = failure == null ? commit(transaction) : failure;
                    transaction.report(failure);
                    if (failure == null) {
                        return result;
                    }
                } catch (Exception e) {
                    // The body may have wrapped a conflict in its own exception, so check the failure that the
                    // transaction recorded.
                    failure = transaction.end();
                    transaction.report(failure);
                    if (failure == null || !run.isRepeatable(failure)) {
                        isReachable = !(failure instanceof UnavailableException);
                        throw e;
                    }
                }
                isReachable = !(failure instanceof UnavailableException || failure instanceof UnknownOutcomeException);
                prepareRepetition(run, failure, attempt);
            }
        } finally {
            run.release(isReachable);
        }
    }

    /// Runs a handler in a transaction that also acknowledges the message. Its errors are those of
    /// [#transact] and [KeyTransaction#acknowledge]. Applications use `Althing.process` instead.
    public void process(TransactOptions options, ReceivedMessage message, StepHandler handler) throws Exception {
        process(stepRun(options, options.timeout(), new HotKeys(options.timeout())), message, handler);
    }

    /// Returns the message handler for one consumer of `Althing.process`. It repeats a step and waits
    /// for locks during the first half of the processing time, so that the last run can end in time.
    public MessageHandler steps(TransactOptions options, Duration processingTime, StepHandler handler) {
        var hot = new HotKeys(processingTime);
        return message -> {
            TransactionRun run = stepRun(options, processingTime.dividedBy(2), hot);
            try {
                process(run, message, handler);
            } catch (Exception e) {
                AlthingException failure = run.lastFailure;
                throw failure != null && KeyFailures.isTransient(failure) ? new NotProcessedException(e) : e;
            }
        };
    }

    private TransactionRun stepRun(TransactOptions options, Duration limit, HotKeys hot) {
        return new TransactionRun(options, keyspace, network, limit, hot);
    }

    private void process(TransactionRun run, ReceivedMessage message, StepHandler handler) throws Exception {
        transact(run, step -> {
            step.acknowledge(message);
            handler.handle(message, step);
            return true;
        });
    }

    private static @Nullable AlthingException commit(KeyTransaction transaction) {
        try {
            transaction.commit();
            return null;
        } catch (AlthingException e) {
            return e;
        }
    }

    private static void prepareRepetition(TransactionRun run, AlthingException failure, int attempt) {
        if (!run.isRepeatable(failure)) {
            throw failure;
        }
        if (attempt >= run.options.attemptsMax() || run.time.leftMillis() <= 0) {
            if (KeyFailures.has(failure, "TIMED_OUT")) {
                throw failure;
            }
            String text = "the transaction did not commit in " + attempt + (attempt == 1 ? " attempt" : " attempts")
                    + ", and nothing was written. The last one ended with: " + failure.getMessage();
            throw failure instanceof CompactedException
                    ? new CompactedException(text, 0, failure)
                    : new ConflictException(
                            text + ". Try again later. 'ctl key-transactions' shows who holds locks, and which keys"
                                    + " have conflicts",
                            failure);
        }
        if (KeyFailures.has(failure, "DEADLOCK") || KeyFailures.has(failure, "ENDED")) {
            run.renew();
        } else if (KeyFailures.has(failure, "TIMED_OUT")) {
            run.renewDeadline();
        }
        if (!run.hasLocks() || attempt > 1) {
            run.time.pause(attempt - 1);
        }
    }
}
