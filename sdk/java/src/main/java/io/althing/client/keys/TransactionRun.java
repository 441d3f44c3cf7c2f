package io.althing.client.keys;

import io.althing.api.v1.CommitKeysRequest;
import io.althing.api.v1.KeyTransactionId;
import io.althing.api.v1.KeyTransactionsGrpc;
import io.althing.api.v1.LockKeyRequest;
import io.althing.api.v1.LockKeyResponse;
import io.althing.api.v1.ReadKeysRequest;
import io.althing.api.v1.ReadKeysResponse;
import io.althing.client.error.AlthingException;
import io.althing.client.kv.Bytes;
import java.util.HashSet;
import java.util.Set;

/// What the attempts of one transaction share: the deadline, and the locks. A transaction keeps its
/// locks after a conflict, so that its next attempt need not queue again.
final class TransactionRun {
    final TransactOptions options;
    final TransactedKeys keyspace;
    final TimeLimit time;
    private final ClusterCalls home;
    private final Set<Bytes> locked = new HashSet<>();
    private boolean hasAskedForLocks;
    private long id;

    /// The deadline by the cluster's clock; 0 until a response has reported the cluster's time.
    private long deadlineMillis;

    /// The cluster's feature level, as the last read has reported it.
    int featureLevel;

    TransactionRun(TransactOptions options, TransactedKeys keyspace, KeysNetwork network) {
        this.options = options;
        this.keyspace = keyspace;
        this.home = ClusterCalls.home(network);
        this.time = new TimeLimit(network, options.timeout());
        this.id = network.randomId();
    }

    ReadKeysResponse read(ReadKeysRequest request) {
        checkTime();
        ReadKeysResponse page = keyspace.read(request, time);
        featureLevel = page.getFeatureLevel();
        if (deadlineMillis == 0) {
            deadlineMillis = page.getTimeMillis() + Math.max(0, time.leftMillis());
        }
        return page;
    }

    private void checkTime() {
        time.check("make the transaction shorter, or raise its timeout");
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
            hasAskedForLocks = false;
            locked.clear();
            var response = home.send(KeyTransactionsGrpc.getRollbackMethod(), idOf(id));
            if (waits) {
                home.succeeds(response);
            }
        }
    }
}
