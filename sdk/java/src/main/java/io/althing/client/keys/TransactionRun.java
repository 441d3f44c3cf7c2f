package io.althing.client.keys;

import io.althing.api.v1.CommitKeysRequest;
import io.althing.api.v1.KeyTransactionId;
import io.althing.api.v1.KeyTransactionsGrpc;
import io.althing.api.v1.LockKeyRequest;
import io.althing.api.v1.LockKeyResponse;
import io.althing.api.v1.ReadKeysRequest;
import io.althing.api.v1.ReadKeysResponse;
import io.althing.client.error.AlthingException;
import io.althing.client.error.RefusedException;
import io.althing.client.kv.Bytes;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What the attempts of one transaction share: the deadline, and the locks. A transaction keeps its
/// locks after a conflict, so that its next attempt need not queue again.
///
/// An optimistic transaction begins without locks. After a conflict on a key that it writes, the key
/// is *contended*, and each further attempt first waits for the key's lock.
///
/// A *step* is a transaction that acknowledges a message. Its time limit ends only its waits and
/// repetitions, and its handler may run for longer. It can change its id at any time, because the
/// acknowledgement already ensures that at most one of its commits succeeds.
final class TransactionRun {
    final TransactOptions options;
    final TransactedKeys keyspace;
    final TimeLimit time;
    private final ClusterCalls home;
    private final Set<Bytes> locked = new HashSet<>();

    /// The contended keys, in the order in which the body has used them.
    private Set<Bytes> contended = new LinkedHashSet<>();

    /// The hot keys of the consumer if this is a step; otherwise null.
    private final @Nullable HotKeys hot;

    private boolean hasAskedForLocks;
    private boolean hasSentCommit;
    private long id;

    /// The deadline by the cluster's clock; 0 until a response has reported the cluster's time.
    private long deadlineMillis;

    /// The cluster's feature level, as the last read has reported it.
    int featureLevel;

    /// The cluster's time in the last read, minus the local time; empty before the first read.
    private OptionalLong clockOffsetMillis = OptionalLong.empty();

    private long attemptStartMillis;

    /// The failure that has ended the last attempt; null if the body has thrown its own exception.
    @Nullable
    AlthingException lastFailure;

    TransactionRun(
            TransactOptions options,
            TransactedKeys keyspace,
            KeysNetwork network,
            Duration limit,
            @Nullable HotKeys hot) {
        this.hot = hot;
        this.options = options;
        this.keyspace = keyspace;
        this.home = ClusterCalls.home(network);
        this.time = new TimeLimit(network, limit);
        this.id = network.randomId();
    }

    ReadKeysResponse read(ReadKeysRequest request) {
        checkTime();
        ReadKeysResponse page = keyspace.read(request, time);
        featureLevel = page.getFeatureLevel();
        clockOffsetMillis = OptionalLong.of(page.getTimeMillis() - localMillis());
        if (deadlineMillis == 0) {
            deadlineMillis = page.getTimeMillis() + lifetimeMillis();
        }
        return page;
    }

    private long localMillis() {
        return TimeUnit.NANOSECONDS.toMillis(home.network().nanoTime());
    }

    /// Returns how long a new id stays valid, and with it the locks.
    private long lifetimeMillis() {
        if (hot == null) {
            return Math.max(0, time.leftMillis());
        }
        return Math.max(
                hot.turnMillis(), options.isPessimistic() ? options.timeout().toMillis() : 0);
    }

    private void checkTime() {
        if (hot == null) {
            time.check("make the transaction shorter, or raise its timeout");
        }
    }

    /// Gives a step a new deadline, and so a new id. It keeps a valid id that the cluster has seen: for
    /// its locks, or to learn if a delayed copy of its commit has succeeded.
    private void extendStep() {
        if (hot != null && clockOffsetMillis.isPresent()) {
            long nowMillis = localMillis() + clockOffsetMillis.getAsLong();
            if (!(hasAskedForLocks || hasSentCommit) || nowMillis >= deadlineMillis) {
                forgetLocks();
                deadlineMillis = nowMillis + lifetimeMillis();
            }
        }
    }

    private void forgetLocks() {
        hasAskedForLocks = false;
        hasSentCommit = false;
        locked.clear();
    }

    /// Starts an attempt, and returns the keys whose locks it must acquire first. Other steps acquire
    /// them while their handlers run, so the body's own order avoids deadlocks.
    List<Bytes> beginAttempt() {
        attemptStartMillis = localMillis();
        return List.copyOf(contended);
    }

    /// Records how an attempt has ended.
    ///
    /// @param failure null after a commit, and if the body has thrown its own exception
    /// @param read the keys that the attempt has read, in order
    void endAttempt(@Nullable AlthingException failure, Set<Bytes> read, Set<Bytes> written) {
        // The attempt before may have ended with its conflict before it could write the key.
        findContended(lastFailure, written);
        findContended(failure, written);
        lastFailure = failure;
        reportDuration();
        if (contended.size() > 1) {
            contended = Stream.of(read, written, contended)
                    .flatMap(Set::stream)
                    .filter(contended::contains)
                    .collect(Collectors.toCollection(LinkedHashSet::new));
        }
    }

    /// Only a written key can be contended, because its lock needs the permission to write it.
    private void findContended(@Nullable AlthingException failure, Set<Bytes> written) {
        boolean mayQueue = !keyspace.isSharded() && !options.isPessimistic() && options.attemptsMax() > 1;
        if (failure == null || !mayQueue) {
            return;
        }
        for (Bytes key : written) {
            if (KeyFailures.isConflictOn(failure, key)) {
                contended.add(key);
                if (hot != null) {
                    hot.add(key, home.network().nanoTime());
                }
            }
        }
    }

    private void reportDuration() {
        if (hot != null) {
            hot.stepTook(localMillis() - attemptStartMillis);
        }
    }

    /// Returns whether this is a step that should wait for the lock of a key before it uses the key.
    boolean isHot(Bytes key) {
        return hot != null && !holds(key) && hot.contains(key, home.network().nanoTime());
    }

    /// Works like [#lock] for a contended key. A step whose turn ends while it waits queues again.
    /// Returns 0 without a lock if the transaction has ended.
    long queueFor(Bytes key) {
        contended.add(key);
        while (true) {
            try {
                return lock(key);
            } catch (RefusedException e) {
                if (KeyFailures.has(e, "ENDED")) {
                    // A delayed copy of an earlier commit may have succeeded. The next commit finds that out.
                    return 0;
                }
                if (KeyFailures.has(e, "TIMED_OUT") && time.leftMillis() <= 0) {
                    throw KeyFailures.conflict(
                            "other transactions have held the lock of '" + key + "' until the time limit", e);
                }
                if (!KeyFailures.has(e, "TIMED_OUT") || hot == null) {
                    throw e;
                }
                reportDuration();
                forgetLocks();
                // The cluster's clock may have jumped.
                read(ReadKeysRequest.getDefaultInstance());
            }
        }
    }

    private KeyTransactionId idOf(long number) {
        if (deadlineMillis == 0) {
            read(ReadKeysRequest.getDefaultInstance());
        }
        return KeyTransactionId.newBuilder()
                .setDeadlineMillis(deadlineMillis)
                .setId(number)
                .build();
    }

    boolean hasLocks() {
        return hasAskedForLocks;
    }

    boolean holds(Bytes key) {
        return locked.contains(key);
    }

    /// Acquires the lock of a key, waiting if necessary. Returns a snapshot that includes the
    /// writes of earlier holders, or 0 if none is known.
    long lock(Bytes key) {
        extendStep();
        var request = LockKeyRequest.newBuilder()
                .setTransaction(idOf(id))
                .setKey(key.toByteString())
                .setSharded(keyspace.isSharded())
                .setLabel(options.label())
                .build();
        hasAskedForLocks = true;
        while (true) {
            time.check("it has waited for the lock of '" + key + "'; 'ctl key-transactions' shows the holder");
            LockKeyResponse response = home.prepare(KeyTransactionsGrpc.getLockMethod(), request);
            if (response.getGranted()) {
                locked.add(key);
                return response.getSnapshot();
            }
        }
    }

    /// Commits the transaction. The commit releases the locks of ordinary keys. The locks of
    /// sharded keys stay until [#release] is called.
    long commit(CommitKeysRequest.Builder request) {
        checkTime();
        extendStep();
        hasSentCommit = true;
        long number = keyspace.isSharded() ? home.network().randomId() : id;
        long revision = keyspace.commit(request.setTransaction(idOf(number)).build(), time);
        hasAskedForLocks &= keyspace.isSharded();
        return revision;
    }

    /// Releases the locks and switches to a new transaction id, after the cluster has aborted the
    /// old one.
    void renew() {
        release(true);
        id = home.network().randomId();
    }

    /// Returns whether another attempt can succeed after a failure. The deadline that the cluster
    /// checks is a date, which comes early if its clocks jump. Only [#time] ends the transaction.
    boolean isRepeatable(AlthingException failure) {
        return KeyFailures.isRepeatable(failure) || (KeyFailures.has(failure, "TIMED_OUT") && time.leftMillis() > 0);
    }

    /// Works like [#renew], and also lets the next read set a new deadline for the remaining time.
    void renewDeadline() {
        renew();
        deadlineMillis = 0;
    }

    /// Releases the locks. If that fails, they end at the deadline.
    void release(boolean waits) {
        if (hasAskedForLocks) {
            forgetLocks();
            var response = home.send(KeyTransactionsGrpc.getRollbackMethod(), idOf(id));
            if (waits) {
                home.succeeds(response);
            }
        }
    }
}
