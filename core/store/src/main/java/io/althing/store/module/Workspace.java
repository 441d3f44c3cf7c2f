package io.althing.store.module;

import io.althing.store.data.Bytes;
import java.time.Duration;

/// What a state machine module may change. All changes of one command make one revision.
public interface Workspace extends KeyspaceView {
    /// The revision of the changes that are made now: greater than that of any earlier change. A
    /// module may use it as a unique number, as each command brings it one request at most.
    long nextRevision();

    /// The feature level of the cluster at this log entry; see [io.althing.store.cluster.FeatureLevel].
    int featureLevel();

    /// The time of this request in milliseconds since 1970, the same for all requests of a log entry:
    /// that of the leader when it appended the entry. It never goes back, also if the next leader's
    /// clock is behind. It is 0 only in a test that applies commands without a time.
    long timeMillis();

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
    /// @param ttl positive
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
