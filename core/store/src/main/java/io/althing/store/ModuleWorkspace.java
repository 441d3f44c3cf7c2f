package io.althing.store;

import io.althing.store.auth.AuthState;
import io.althing.store.auth.Caller;
import io.althing.store.auth.Team;
import io.althing.store.auth.User;
import io.althing.store.auth.UserRole;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.cluster.LostWrites;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.data.WorkBudget;
import io.althing.store.keyspace.IndexRanges;
import io.althing.store.keyspace.KeyEntry;
import io.althing.store.keyspace.LeaseEntry;
import io.althing.store.keyspace.PendingKeyspace;
import io.althing.store.module.ClusterTime;
import io.althing.store.module.StateMachineModule;
import io.althing.store.module.Workspace;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Gives one state machine module read and write access to its part of the pending state.
final class ModuleWorkspace implements Workspace {
    /// The decisions that depend on the user of the current command, or on the other modules.
    interface CommandScope {
        Caller caller();

        boolean mayUse(long lease);

        boolean isConcealed(long lease);

        String ownerOfNewLease(boolean isOfModule);

        void endLease(long id, boolean isExpiry, @Nullable ModuleWorkspace by);
    }

    final StateMachineModule module;
    final PendingKeyspace keyspace;
    private final PendingState pendingState;
    private final CommandScope command;

    boolean isGrowthLimited;

    /// Whether the current request has called [#useQuotaReserve].
    boolean usesReserve;

    /// The bytes and rows that [#runOutsideQuota] has added in the current request.
    long uncountedBytes;

    long uncountedRows;

    ModuleWorkspace(
            StateMachineModule module, PendingKeyspace keyspace, PendingState pendingState, CommandScope command) {
        this.module = module;
        this.keyspace = keyspace;
        this.pendingState = pendingState;
        this.command = command;
    }

    @Override
    public @Nullable KeyValue get(Bytes key) {
        var entry = keyspace.entry(key);
        return entry == null ? null : keyspace.pair(entry);
    }

    @Override
    public List<KeyValue> range(KeyRange range, int limit) {
        return keyspace.range(range, limit);
    }

    @Override
    public List<KeyValue> rangeWithoutValues(KeyRange range, int limit) {
        return keyspace.rangeWithoutValues(range, limit);
    }

    @Override
    public Bytes keyAt(KeyRange range, int position) {
        return Bytes.wrap(
                IndexRanges.entryAt(keyspace.keys(), range, position, budget()).key());
    }

    @Override
    public int count(KeyRange range) {
        return keyspace.count(range);
    }

    @Override
    public long liveBytes() {
        return keyspace.liveBytes();
    }

    @Override
    public boolean hasLease(long id) {
        return pendingState.lease(id) != null;
    }

    @Override
    public boolean hasClientLease(long id) {
        return pendingState.leases().hasClientLease(id) && command.mayUse(id);
    }

    @Override
    public boolean isLeaseConcealed(long id) {
        return command.isConcealed(id);
    }

    @Override
    public List<Bytes> leaseKeys(long id) {
        return pendingState.leases().keysOf(id, keyspace.number());
    }

    @Override
    public WorkBudget budget() {
        return pendingState.budget();
    }

    @Override
    public long revision() {
        return pendingState.readRevision();
    }

    @Override
    public long nextRevision() {
        return pendingState.nextRevision();
    }

    @Override
    public int featureLevel() {
        return pendingState.membership().featureLevel();
    }

    @Override
    public long term() {
        return pendingState.term();
    }

    @Override
    public LostWrites lostWrites() {
        return pendingState.log().site().lostWrites();
    }

    @Override
    public ClusterTime time() {
        return pendingState.time();
    }

    @Override
    public void put(Bytes key, Bytes value, long lease) {
        if (lease != 0 && !hasLease(lease)) {
            throw new IllegalStateException("state machine module " + module.name() + " attaches key " + key
                    + " to lease " + Long.toHexString(lease) + ", which does not exist");
        }
        budget().write((long) key.length() + value.length());
        pendingState.moduleChanges();
        keyspace.put(key, value, lease, nextRevision());
    }

    @Override
    public void delete(Bytes key) {
        var entry = keyspace.entry(key);
        if (entry != null) {
            budget().delete(1);
            pendingState.moduleChanges();
            keyspace.deleteAll(List.of(entry), nextRevision());
        }
    }

    void deleteAttached(long lease) {
        if (keyspace.keys().size() > 0 && !leaseKeys(lease).isEmpty()) {
            pendingState.moduleChanges();
            keyspace.deleteAttached(lease, nextRevision());
        }
    }

    @Override
    public long grantLease(Duration ttl) {
        // The id is derived from the revision, so all members choose the same one. A client's random id may collide
        // with it, so take the first free id.
        long id = pendingState.leases().firstFreeId(1L << 62 | nextRevision() << 10);
        grantLease(id, ttl, true);
        return id;
    }

    @Override
    public void grantLease(long id, Duration ttl) {
        grantLease(id, ttl, false);
    }

    private void grantLease(long id, Duration ttl, boolean isOfModule) {
        if (id == 0 || hasLease(id)) {
            throw new IllegalStateException("state machine module " + module.name() + " grants lease "
                    + Long.toHexString(id) + ", which exists");
        }
        pendingState
                .leases()
                .grantByModule(new LeaseEntry(
                        id, ttl.toMillis(), pendingState.index(), isOfModule, command.ownerOfNewLease(isOfModule)));
    }

    @Override
    public void endLease(long id) {
        if (hasLease(id)) {
            command.endLease(id, false, this);
        }
    }

    @Override
    public List<KeyValue> clientKeys(KeyRange range, int limit) {
        return pendingState.clients().rangeWithoutValues(range, limit);
    }

    @Override
    public void raiseRevision(long revision) {
        pendingState.raiseRevision(revision);
    }

    @Override
    public void presetClientVersion(Bytes key, long version) {
        pendingState.clients().presetVersion(key, version);
    }

    @Override
    public long accountOf(Bytes key) {
        var entry = keyspace.entry(key);
        return entry == null ? 0 : entry.account;
    }

    @Override
    public RangeUse useOf(KeyRange range, int samplesMax) {
        long account = pendingState.accounts().accountAfter(0);
        int count = count(range);
        int stride = Math.ceilDiv(count, samplesMax);
        long bytes = 0;
        long ownBytes = 0;
        long ownRows = 0;
        for (int i = 0; i < count; i += stride) {
            KeyEntry entry = IndexRanges.entryAt(keyspace.keys(), range, i, budget());
            long rows = Math.min(stride, count - i);
            long size = rows * (entry.key().length + entry.valueBytes);
            bytes += size;
            if (account != 0 && entry.account == account) {
                ownBytes += size;
                ownRows += rows;
            }
        }
        return new RangeUse(bytes, ownBytes, ownRows);
    }

    @Override
    public boolean isAccountFull(long account) {
        return pendingState.accounts().isFull(account, pendingState.auth());
    }

    @Override
    public boolean isAccountOverdrawn(long account) {
        return pendingState.accounts().isOverdrawn(account, pendingState.auth());
    }

    @Override
    public void useQuotaReserve() {
        usesReserve = true;
    }

    @Override
    public void runOutsideQuota(Runnable work) {
        long countedBytes = keyspace.liveBytes() - uncountedBytes;
        long countedRows = keyspace.keys().size() - uncountedRows;
        work.run();
        uncountedBytes = keyspace.liveBytes() - countedBytes;
        uncountedRows = keyspace.keys().size() - countedRows;
    }

    @Override
    public boolean isGrowthLimited() {
        return isGrowthLimited;
    }

    void beginRequest() {
        usesReserve = false;
        uncountedBytes = 0;
        uncountedRows = 0;
    }

    @Override
    public <T> T onAccount(long account, Supplier<T> work) {
        return pendingState.accounts().onAccount(account, work);
    }

    @Override
    public Runnable savepoint() {
        return pendingState.savepoint();
    }

    @Override
    public @Nullable Team team() {
        return featureLevel() < FeatureLevel.SECOND ? null : auth().teams().ofCaller(command.caller());
    }

    @Override
    public boolean isChargedToCaller() {
        return pendingState.accounts().accountAfter(0) != 0;
    }

    @Override
    public AuthState auth() {
        return pendingState.stagedAuth();
    }

    @Override
    public void replaceUsersAndRoles(SortedMap<String, User> users, SortedMap<String, UserRole> roles) {
        pendingState.stage(auth().changed(users, roles));
    }
}
