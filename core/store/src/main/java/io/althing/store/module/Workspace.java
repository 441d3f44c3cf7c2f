package io.althing.store.module;

import io.althing.store.auth.AuthState;
import io.althing.store.auth.User;
import io.althing.store.auth.UserRole;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Supplier;

/// What a state machine module may change. All changes of one command make one revision.
public interface Workspace extends KeyspaceView {
    /// The revision of the changes that are made now: greater than that of any earlier change. A
    /// module may use it as a unique number, as each command brings it one request at most.
    long nextRevision();

    /// The time of this request in milliseconds since 1970, the same for all requests of a log
    /// entry: the cluster's time when the leader appended the entry. It never goes back, and one
    /// wrong clock does not change it. Compare deadlines with it; compute them with [#timeAfter].
    /// It is 0 only in a test that applies commands without a time.
    default long timeMillis() {
        return time().millis();
    }

    /// The value that [#timeMillis] will have after a delay. It differs from their sum while the
    /// cluster holds back a jump of its clocks.
    ///
    /// @param delayMillis not negative
    default long timeAfter(long delayMillis) {
        return time().after(delayMillis);
    }

    /// The time to record for something that is shown to users, or kept until it has some age. It
    /// is [#timeMillis] with the jump that the cluster holds back, if there is one.
    default long calendarMillis() {
        return time().calendarMillis();
    }

    /// The time of this log entry, from which the three methods above are derived.
    EntryTime time();

    /// The term of this log entry, by which an operation of a replaced leader can be refused.
    long term();

    default void put(Bytes key, Bytes value) {
        put(key, value, 0);
    }

    /// Puts a key that is deleted when the lease ends.
    ///
    /// @param lease must exist; 0 for none
    void put(Bytes key, Bytes value, long lease);

    /// Deletes a key, if it exists.
    void delete(Bytes key);

    /// Grants a lease with a new id that belongs to the module, such as a timer. Clients can
    /// neither renew it nor attach anything to it. When it ends, [StateMachineModule#leaseEnded] is
    /// called.
    ///
    /// @param ttl positive
    /// @return its id
    long grantLease(Duration ttl);

    /// Grants a lease with an id that the request brings, so that other requests of the same batch
    /// can name it.
    ///
    /// @param id of no lease that exists, and not 0
    /// @param ttl positive
    void grantLease(long id, Duration ttl);

    /// Ends a lease before its time, if it exists, with its keys in all keyspaces.
    /// [StateMachineModule#leaseEnded] is called for other modules, not for this one.
    void endLease(long id);

    /// Returns at most `limit` of the clients' ordinary keys in a range, without their values. The
    /// module must require the permission for what it reveals of them.
    default List<KeyValue> clientKeys(KeyRange range, int limit) {
        throw new IllegalStateException("only the workspace of a whole state machine has the clients' keys");
    }

    /// Returns the account of the user that a key is charged to; 0 for none.
    long accountOf(Bytes key);

    /// Charges what some work puts to an account from [#accountOf]. For a controller that moves a
    /// user's data to other keys, which would not count for the user's limit otherwise. It is never
    /// refused. With the account 0, new keys are charged to no user, and others stay with their
    /// user.
    <T> T onAccount(long account, Supplier<T> work);

    /// As before, for work without a result.
    default void runOnAccount(long account, Runnable work) {
        onAccount(account, () -> {
            work.run();
            return true;
        });
    }

    /// Returns the users and roles, with the changes of this command.
    AuthState auth();

    /// Replaces all users and roles, for a module that derives some of them from its own rows. The
    /// module must charge the budget, and keep its callers from gaining permissions that are not its own.
    void replaceUsersAndRoles(SortedMap<String, User> users, SortedMap<String, UserRole> roles);

    /// Returns what takes back all changes of this request that come after this call, for a module
    /// that finds out in the middle of them that it has to refuse the request.
    Runnable savepoint();
}
