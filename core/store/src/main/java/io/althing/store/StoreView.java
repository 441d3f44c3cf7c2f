package io.althing.store;

import io.althing.store.account.AccountEntry;
import io.althing.store.account.PendingAccounts;
import io.althing.store.auth.AuthState;
import io.althing.store.cluster.AppliedPosition;
import io.althing.store.cluster.FullDisks;
import io.althing.store.cluster.LogState;
import io.althing.store.cluster.MemberAlarm;
import io.althing.store.cluster.MembershipState;
import io.althing.store.cluster.Sites;
import io.althing.store.command.Authorizer;
import io.althing.store.command.CommandResult;
import io.althing.store.command.GrantedLease;
import io.althing.store.command.KeyOperation;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyspaceUsage;
import io.althing.store.data.StoreSize;
import io.althing.store.encoding.KeyspaceId;
import io.althing.store.index.CacheUsage;
import io.althing.store.module.ClusterTime;
import io.althing.store.module.KeyspaceView;
import io.althing.store.query.ChangeScan;
import io.althing.store.watch.WatchHub;
import java.util.List;
import java.util.SortedSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Read-only access to the published state of a member's store. Thread-safe. Each call sees the
/// state of that moment, so two calls may see different states.
public interface StoreView {
    /// Returns the position of the last log entry that is applied and published.
    AppliedPosition applied();

    default long revision() {
        return applied().revision();
    }

    /// Returns the revision of the last compaction of the keys of clients, or -1 if there was none.
    default long compactedRevision() {
        return compactedRevision(KeyspaceId.CLIENTS);
    }

    /// Returns the revision of the last compaction of a keyspace, or -1 if there was none.
    long compactedRevision(int keyspace);

    /// How many old versions compaction has removed since the store was opened.
    long compactedVersions();

    /// Whether the compacted versions of the keys of clients are removed from the disk.
    boolean isCompactionDone();

    /// Returns the keys of a range with their revisions and leases, but without their values. Does
    /// not check permissions.
    default CommandResult.Range rangeWithoutValues(KeyRange range) {
        return rangeUnchecked(RangeQuery.withoutValues(range));
    }

    /// Reads the current keys of clients on the calling thread. Does not check permissions.
    ///
    /// @throws MemoryBudget.Refused if the result would take more than about a twelfth of the heap
    CommandResult.Range rangeUnchecked(RangeQuery query);

    /// Returns the total size in bytes of the current keys and values in all keyspaces. The call is
    /// cheap.
    default long liveBytes() {
        return usage().all().stream().mapToLong(KeyspaceUsage::liveBytes).sum();
    }

    /// Returns how much space the keyspaces and the users use now.
    StoreUsage usage();

    /// Estimates how many bytes of heap the leases need. Keys and values need none beyond the
    /// cache.
    default long memoryBytes() {
        return PendingAccounts.LEASE_BYTES * leaseCount();
    }

    /// Returns how much of its cache the store uses. The call is cheap.
    CacheUsage cacheUsage();

    /// Empties the caches and write buffers. It waits for the disk.
    void releaseMemory();

    /// Returns the stored bytes and the leases of the user with this
    /// [io.althing.store.auth.User#account].
    AccountEntry account(long account);

    /// Estimates how many bytes of keys and values the result of this write would contain.
    long estimateResultBytes(KeyOperation keyOperation);

    /// Returns the lease with this id, or null if there is none.
    @Nullable
    GrantedLease lease(long id);

    int leaseCount();

    /// Returns the user who granted a lease; empty if that is not known, or if there is no such
    /// lease.
    default String ownerOf(long lease) {
        return lease(lease) instanceof GrantedLease found ? found.owner() : "";
    }

    /// Returns all leases, sorted by id.
    List<GrantedLease> leases();

    /// Returns the keys of clients that are attached to a lease, in key order.
    List<Bytes> leaseKeys(long id);

    /// Returns the time of the data, which is that of the last applied entry. On a standby, it is
    /// the time of the last entry from the primary.
    ClusterTime time();

    MembershipState membership();

    /// Returns the role of the cluster, and what it knows about its primary or its standbys.
    Sites sites();

    /// Returns false for a lease that a client got before a promotion which may have lost writes.
    boolean isRenewable(long lease);

    /// Returns the part of the state that describes this cluster. Its parts belong to one entry
    /// only if the call is made on the apply thread.
    default LogState logState() {
        AppliedPosition at = applied();
        return new LogState(
                at.term(), at.index(), at.timeMillis(), at.stateHash(), membership(), alarms(), sites().own());
    }

    /// Returns the users and roles, and whether authentication is enabled.
    AuthState auth();

    /// Returns an authorizer that checks the permissions of callers against the published state.
    Authorizer authorizer();

    /// The alarms that are raised.
    SortedSet<MemberAlarm> alarms();

    default FullDisks fullDisks() {
        return new FullDisks(alarms(), membership());
    }

    /// Returns the keys of clients that are read-only now, because a live migration copies them from
    /// another system. The call is cheap.
    List<KeyRange> readOnlyKeys();

    /// Returns the hub for watching the keys of clients.
    default WatchHub watches() {
        return watches(KeyspaceId.CLIENTS);
    }

    /// Returns a read-only view of the keyspace of a state machine module.
    ///
    /// @param module the number of the module, or [KeyspaceId#CLIENTS] for the keys of clients
    KeyspaceView keys(int module);

    /// Runs a query on the keyspace of a state machine module. If data that the query needs is
    /// deleted meanwhile, the query is run again on a later state, so it must have no side effects.
    <T> T read(int module, Function<KeyspaceView, T> query);

    /// Returns the hub for watching the keyspace of a state machine module. The hub's revision lags
    /// behind [#revision] while nothing changes in that keyspace.
    ///
    /// @param module the number of the module
    WatchHub watches(int module);

    /// Returns the number of keys and the size of the store, including the size of the engine's
    /// files.
    StoreSize size();

    /// Computes a checksum of all versions of the keys of clients up to a revision. This takes
    /// seconds to minutes, so never call it on a thread that others wait for.
    ///
    /// @param revision 0 or less for the latest revision
    /// @return [CommandResult.Hashed], or [CommandResult.Failed] with COMPACTED or FUTURE_REVISION
    CommandResult hash(long revision);

    /// Opens a scan of the stored changes of a keyspace, the newest first. It reads from the disk,
    /// and the caller must close it.
    ChangeScan scanChanges(int keyspace);

    /// Returns the audit log. Its reads use the disk, so avoid a thread that others wait for.
    AuditLogReader auditLog();

    /// Opens a snapshot of the latest state, which the caller can copy while writes continue. The
    /// caller must close it.
    StoreSnapshot snapshot();

    /// Returns unused disk space to the operating system. This takes as long as rewriting all data,
    /// so never call it on a thread that others wait for.
    ///
    /// @return false if the disk was too full to finish
    boolean defragment();
}
