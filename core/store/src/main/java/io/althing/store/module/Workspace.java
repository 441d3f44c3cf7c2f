package io.althing.store.module;

import io.althing.store.auth.AuthState;
import io.althing.store.auth.Team;
import io.althing.store.auth.User;
import io.althing.store.auth.UserRole;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.cluster.LostWrites;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The read and write access that a state machine module has to its keyspace while it applies a
/// command. All changes of one command form one revision.
public interface Workspace extends KeyspaceView {
    /// Returns the revision that the current command's changes get, which is greater than that of
    /// any earlier change. A module can use it as a unique number, because a command contains at
    /// most one request for each module.
    long nextRevision();

    /// Returns the *steady time* of this log entry, in milliseconds. It is the same on every
    /// member, never goes back, and counts only time that has provably passed: see [ClusterTime].
    /// It is not the date, although it usually is close to it.
    ///
    /// Compare deadlines with this time, but compute them with [#timeAfter]. The time is 0 only in
    /// tests that apply commands without a time.
    default long timeMillis() {
        return time().millis();
    }

    /// Returns the deadline for a delay that starts now. [#timeMillis] never reaches it early,
    /// whatever the wall clocks do. To show it to users, convert it with [ClusterTime#dateOf].
    ///
    /// @param delayMillis must not be negative
    default long timeAfter(long delayMillis) {
        return time().after(delayMillis);
    }

    /// Returns the cluster's date, in milliseconds since 1970. Compare it only with dates that
    /// clients have given. It never goes back, and follows a jump of the wall clocks after a wait.
    default long dateMillis() {
        return time().dates().millis();
    }

    /// Returns the timestamp to store for something that is shown to users. It is [#dateMillis]
    /// plus any clock jump that the cluster is holding back. To learn its age, use
    /// [ClusterTime#timestampAgo] or [ClusterTime#endOf].
    default long calendarMillis() {
        return time().dates().calendarMillis();
    }

    /// Returns the Raft term of this log entry. A module can use it to refuse an operation that an
    /// earlier leader has started.
    long term();

    /// Returns the mark of the last promotion of a standby that may have lost writes. A module that
    /// issues numbers from a counter of its own must use it, or it would issue numbers again.
    LostWrites lostWrites();

    default void put(Bytes key, Bytes value) {
        put(key, value, 0);
    }

    /// Puts a key, and attaches it to a lease so that it is deleted when the lease ends.
    ///
    /// @param lease the id of an existing lease, or 0 for none
    void put(Bytes key, Bytes value, long lease);

    /// Deletes a key, if it exists.
    void delete(Bytes key);

    /// Grants a lease for the module's own use, such as a timer. Clients can neither renew it nor
    /// attach anything to it. When it ends, [StateMachineModule#leaseEnded] is called.
    ///
    /// @param ttl the time to live, which must be positive
    /// @return the id of the new lease
    long grantLease(Duration ttl);

    /// Grants a lease with an id that the request has chosen, so that other requests of the same
    /// batch can refer to it.
    ///
    /// @param id must not be 0 or the id of an existing lease
    /// @param ttl the time to live, which must be positive
    void grantLease(long id, Duration ttl);

    /// Revokes a lease, and deletes its keys in all keyspaces. Does nothing if the lease does not
    /// exist. [StateMachineModule#leaseEnded] is called for the other modules, but not for this
    /// one.
    void endLease(long id);

    /// Returns at most `limit` keys of a range in the clients' keyspace, without their values. The
    /// module must require read permission for anything that it reveals about these keys.
    default List<KeyValue> clientKeys(KeyRange range, int limit) {
        throw new IllegalStateException("only the workspace of a whole state machine has the clients' keys");
    }

    /// Raises the store's revision, and keeps the history. This must precede all changes of the
    /// current command. It is not cheap, because all watchers then catch up from the history.
    default void raiseRevision(long revision) {
        throw new IllegalStateException("only the workspace of a whole state machine can raise the revision");
    }

    /// Sets the version that a key of clients gets if a later part of the current batch puts it.
    default void presetClientVersion(Bytes key, long version) {
        throw new IllegalStateException("only the workspace of a whole state machine has the clients' keys");
    }

    /// Returns whether the limits on rows are shared between owners. A cluster without teams keeps
    /// its whole capacity for any user.
    default boolean hasShares() {
        return featureLevel() >= FeatureLevel.SECOND && auth().hasTeams();
    }

    /// Returns the account of the team that owns a name. It is 0 without a team or shares.
    default long teamAccountOf(String name) {
        return hasShares() && auth().teams().ofName(name) != null ? Team.accountOfName(name) : 0;
    }

    /// The size of a range, and the part that is charged to the team or user of the current request.
    record RangeUse(long bytes, long ownBytes, long ownRows) {}

    /// Measures a range without loading its values. If the range has more than `samplesMax` keys,
    /// the result is estimated from that many evenly spaced keys, equally on all members.
    RangeUse useOf(KeyRange range, int samplesMax);

    /// Returns whether the user of an account from [#accountOf] has used up the limit
    /// `stored-bytes`. Check this before a controller creates new data for a user.
    boolean isAccountFull(long account);

    /// Returns whether that user stores more than twice the limit `stored-bytes` plus a reserve, so
    /// that even its requests to finish work are refused. Leave further work for this user undone.
    boolean isAccountOverdrawn(long account);

    /// Runs `work`, and charges the keys that it puts to an account from [#accountOf]. A controller
    /// uses this when it moves a user's data to other keys, so that the data still counts against
    /// that user's limit. The limit never refuses this work.
    ///
    /// With the account 0, new keys are charged to no user, and existing keys keep their account.
    <T> T onAccount(long account, Supplier<T> work);

    /// Does the same as [#onAccount] for work that has no result.
    default void runOnAccount(long account, Runnable work) {
        onAccount(account, () -> {
            work.run();
            return true;
        });
    }

    /// Lets the current request add data while its feature is at most a tenth above its quota, and
    /// has it refused if it adds data beyond that. This is for two kinds of requests:
    ///
    /// - A request that takes space, but finishes or repairs something, such as the rollback of a
    ///   configuration. It would otherwise be refused at the quota.
    /// - A request that normally takes no space, but has turned out to create something, such as a
    ///   consumer group. It would otherwise never be refused, so a leak would have no end.
    void useQuotaReserve();

    /// Runs `work`, and does not count its rows as growth when the feature is full. Use this only
    /// for rows whose number and size something else limits, such as one small row for each lease.
    void runOutsideQuota(Runnable work);

    /// Returns whether the current request is undone if it adds too much, for example because its
    /// feature is full. Otherwise [#runOutsideQuota] makes no difference.
    boolean isGrowthLimited();

    /// Returns the team for which the user of the current command works. Returns null if there is
    /// none, and at feature level 1. Use it to keep the ids of teams apart.
    default @Nullable Team team() {
        return null;
    }

    /// Returns whether the caller pays for what it writes. Root and controllers do not.
    default boolean isChargedToCaller() {
        return false;
    }

    /// Returns the users and roles, including the changes of the current command.
    AuthState auth();

    /// Replaces all users and roles. This is for a module that derives some of them from its own
    /// rows. The module must charge the work budget for this. It must also ensure that its callers
    /// cannot gain permissions outside the module.
    void replaceUsersAndRoles(SortedMap<String, User> users, SortedMap<String, UserRole> roles);

    /// Creates a savepoint. Running the returned action rolls back all changes that this request
    /// makes after this call. Use it if the module may find out only halfway through that it must
    /// refuse the request.
    Runnable savepoint();
}
