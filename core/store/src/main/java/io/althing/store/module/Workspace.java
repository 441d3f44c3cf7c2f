package io.althing.store.module;

import io.althing.store.data.Bytes;
import java.time.Duration;

/// What a state machine module may change. All changes of one command make one revision.
public interface Workspace extends KeyspaceView {
    /// The revision of the changes that are made now: greater than that of any earlier change. A
    /// module may use it as a unique number, as each command brings it one request at most.
    long nextRevision();

    /// The time of this request since 1970, the same for all requests of a log entry: that of the leader
    /// when it appended the entry. It never goes back, also if the next leader's clock is behind.
    ///
    /// @param sentMillis by the clock of the member that sent the request. It counts only in a cluster that
    ///     does not use [io.althing.store.cluster.FeatureLevel#LOG_TIMES] yet
    long timeMillis(long sentMillis);

    /// Returns the time of this request since 1970.
    default long timeMillis() {
        return timeMillis(0);
    }

    /// Returns the cluster's feature level at this request.
    default int featureLevel() {
        return 1;
    }

    default void put(Bytes key, Bytes value) {
        put(key, value, 0);
    }

    /// Puts a key that is deleted when the lease ends.
    ///
    /// @param lease must exist; 0 for none
    void put(Bytes key, Bytes value, long lease);

    /// Deletes a key, if it exists.
    void delete(Bytes key);

    /// Grants a lease with a new id that belongs to the module, such as a timer. Clients can neither
    /// renew it nor attach anything to it. When it ends, [StateMachineModule#leaseEnded] is called.
    ///
    /// @param ttl positive; other than whole seconds from
    ///     [io.althing.store.cluster.FeatureLevel#MODULES] on
    /// @return its id
    long grantLease(Duration ttl);

    /// Grants a lease with an id that the request brings, so that other requests of the same batch can
    /// name it.
    ///
    /// @param id of no lease that exists, and not 0
    /// @param ttl positive
    void grantLease(long id, Duration ttl);

    /// Ends a lease before its time, if it exists, with its keys in all keyspaces.
    /// [StateMachineModule#leaseEnded] is called for other modules, not for this one.
    void endLease(long id);

    /// Returns what takes back all changes of this request that come after this call, for a module
    /// that finds out in the middle of them that it has to refuse the request.
    Runnable savepoint();
}
