package io.althing.store;

import io.althing.store.account.AccountEntry;
import io.althing.store.auth.AuthState;
import io.althing.store.cluster.MemberAlarm;
import io.althing.store.cluster.MembershipState;
import io.althing.store.command.Authorizer;
import io.althing.store.command.CommandResult;
import io.althing.store.command.KeyOperation;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.StoreSize;
import io.althing.store.module.KeyspaceView;
import io.althing.store.watch.WatchHub;
import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/// The published state of a member's store, for everything that reads it and does not apply
/// entries. Safe from any thread. Each call sees the state of that moment, so two calls may see
/// different ones.
public interface StoreView {
    /// The position of the log that is applied and published.
    Store.Applied applied();

    default long revision() {
        return applied().revision();
    }

    /// The revision of the last compaction, or -1.
    long compactedRevision();

    /// How many old versions compaction has removed since the store was opened.
    long compactedVersions();

    /// Whether the data of compacted versions is removed from the disk.
    boolean isCompactionDone();

    /// Keys of a range with their revisions and leases, without values and without a check of
    /// permissions.
    default CommandResult.Range rangeWithoutValues(KeyRange range) {
        return rangeUnchecked(RangeQuery.withoutValues(range));
    }

    /// Reads the current keys of clients on this thread, without a check of permissions.
    CommandResult.Range rangeUnchecked(RangeQuery query);

    /// The bytes of current keys and values in all keyspaces. Costs little.
    long liveBytes();

    /// An estimate of the heap that keys, resident values and leases need.
    long memoryBytes();

    /// What is charged to the user with this [io.althing.store.auth.User#account].
    AccountEntry account(long account);

    /// About how many bytes of keys and values the result of a write holds.
    long estimateResultBytes(KeyOperation keyOperation);

    /// Returns null if there is no such lease.
    Store.@Nullable Lease lease(long id);

    int leaseCount();

    /// Every lease, by id.
    List<Store.Lease> leases();

    /// The keys attached to a lease, in order.
    List<Bytes> leaseKeys(long id);

    MembershipState membership();

    /// Users, roles and whether authentication is on.
    AuthState auth();

    /// Judges what callers may do.
    Authorizer authorizer();

    /// The alarms that are raised.
    SortedSet<MemberAlarm> alarms();

    /// Watches of clients' keys.
    WatchHub watches();

    /// The keyspace of a state machine module.
    ///
    /// @param module its number
    KeyspaceView keys(int module);

    /// Watches of the keyspace of a state machine module. Its revision lags behind [#revision] while
    /// nothing changes there.
    ///
    /// @param module its number
    WatchHub watches(int module);

    /// Asks the engine for the size of its files.
    StoreSize size();

    /// Hashes everything at a revision. Takes seconds to minutes: never on a thread that others
    /// wait for.
    ///
    /// @param revision 0 or less for the latest
    /// @return [CommandResult.Hashed], or [CommandResult.Failed] with COMPACTED or FUTURE_REVISION
    CommandResult hash(long revision);

    /// Reads the audit log, the oldest record first. Reads from the disk: not on a thread that
    /// others wait for.
    ///
    /// @param from the first place to read
    void readAuditLog(long from, AuditLogReader.Visitor visitor);

    /// Keeps the latest state, to be copied, until it is closed. Writes go on.
    StoreSnapshot snapshot();

    /// Gives unused disk space back to the system. Takes as long as writing all data: never on a
    /// thread that others wait for.
    void defragment();
}
