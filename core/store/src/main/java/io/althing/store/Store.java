package io.althing.store;

import io.althing.store.account.AccountEntry;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.Caller;
import io.althing.store.cluster.MemberAlarm;
import io.althing.store.cluster.MemberRecord;
import io.althing.store.cluster.MembershipState;
import io.althing.store.command.Authorizer;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.EntryResultBudget;
import io.althing.store.command.KeyOperation;
import io.althing.store.command.MemoryBudget;
import io.althing.store.command.RangePageQuery;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.StoreInvariant;
import io.althing.store.data.StoreSize;
import io.althing.store.encoding.KeyspaceId;
import io.althing.store.encoding.MetaRows;
import io.althing.store.engine.Engine;
import io.althing.store.keyspace.LeaseAttachment;
import io.althing.store.keyspace.LeaseEntry;
import io.althing.store.keyspace.RangeReader;
import io.althing.store.keyspace.ResultSizeEstimator;
import io.althing.store.module.ApplySupervisor;
import io.althing.store.module.EntryTime;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.StateMachineModules;
import io.althing.store.watch.WatchHub;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The replicated state: keyspaces, leases, users, members. One thread applies; any thread reads.
public final class Store implements StoreView, AutoCloseable {
    /// The bytes that the results of one log entry may take together.
    public static final long ENTRY_RESULT_BYTES_MAX = EntryResultBudget.BYTES_MAX;

    private final Engine engine;
    private final PublishedReads reads;
    private final StateMachineModules modules;
    private final StoreKeyspaces keyspaces;
    private final PendingState pendingState;
    private final CommandApplier commandApplier;
    private final IndexCheckpoint indexCheckpoint;
    private final CompactionTask compactionTask;
    private volatile PublishedState publishedState;
    private boolean hasUnpublished;

    /// @param watches of an earlier store, by number of the keyspace
    private Store(Engine engine, StateMachineModules modules, SortedMap<Integer, WatchHub> watches) {
        var start = StoreLoader.load(engine, modules);
        this.engine = engine;
        this.modules = modules;
        this.publishedState = start;
        this.keyspaces = new StoreKeyspaces(engine, modules, watches, () -> publishedState);
        this.reads = new PublishedReads(engine, keyspaces.clients().versionReader(), () -> publishedState);
        this.pendingState =
                new PendingState(engine, number -> keyspaces.get(number).versionReader(), start);
        this.commandApplier = new CommandApplier(pendingState, modules);
        this.indexCheckpoint = new IndexCheckpoint(engine);
        this.compactionTask = new CompactionTask(engine, indexCheckpoint);
    }

    /// Opens the store in this engine, without state machine modules, and rebuilds the index.
    public static Store open(Engine engine) {
        return open(engine, StateMachineModules.NONE);
    }

    /// Opens the store in this engine and rebuilds the index.
    ///
    /// @throws IllegalArgumentException if it has data of another module
    public static Store open(Engine engine, StateMachineModules modules) {
        return new Store(engine, modules, new TreeMap<>());
    }

    /// Opens a store without modules whose clients' keys have these watchers.
    static Store open(Engine engine, WatchHub watches) {
        return new Store(engine, StateMachineModules.NONE, StoreKeyspaces.watches(watches));
    }

    /// Opens a store that replaces this one, with its modules and watchers: each watcher continues
    /// from its own next revision. Close this one first.
    public Store reopenWith(Engine other) {
        return new Store(other, modules, keyspaces.watches());
    }

    /// Applies one log entry without a time.
    public List<CommandResult> apply(long term, long index, List<Command> commands) {
        return apply(term, index, 0, commands);
    }

    /// Applies one log entry, and throws the exception of a command that fails.
    public List<CommandResult> apply(long term, long index, long timeMillis, List<Command> commands) {
        return apply(term, index, EntryTime.of(timeMillis), commands, ApplySupervisor.STRICT);
    }

    /// Applies one log entry's commands, in order; one result each. Nothing is visible to readers,
    /// and no result may be returned to a client, before [#publish].
    ///
    /// @param index the entry's index: exactly one above the last applied one
    /// @param commands none for entries that only consensus needs
    public List<CommandResult> apply(
            long term, long index, EntryTime time, List<Command> commands, ApplySupervisor supervisor) {
        pendingState.beginEntry(term, index);
        pendingState.advanceTime(time);
        hasUnpublished = true;
        return commandApplier.applyEntry(commands, supervisor);
    }

    /// The bytes that the results and the changes of the last entry hold until it is published.
    public long lastHeldBytes() {
        return commandApplier.heldBytes();
    }

    /// Initializes an empty store at a fixed log position, as each initial member does by itself.
    public void bootstrap(long term, long index, Collection<MemberRecord> founders) {
        pendingState.bootstrapAt(term, index, MembershipState.of(founders));
        hasUnpublished = true;
    }

    /// Records the configuration in force as of the last applied entry.
    ///
    /// @param encoded opaque to the store
    /// @param takingPart all members in it, voters and learners
    public void configuration(byte[] encoded, Set<Long> takingPart) {
        pendingState.configuration(encoded);
        pendingState.membership(pendingState.membership().afterConfigurationChange(takingPart));
        AlarmPolicy.clearForRemovedMembers(pendingState);
        hasUnpublished = true;
    }

    /// The hash of all changes up to the last applied entry, published or not. Members with
    /// different states have different hashes from then on, with high probability.
    public long stateHash() {
        return pendingState.stateHash();
    }

    /// Publishes everything applied since the last call to readers and watchers, as one batch.
    public void publish() {
        if (!hasUnpublished) {
            return;
        }
        hasUnpublished = false;
        publishedState = pendingState.publish();
        reads.published(publishedState.applied().revision());
        keyspaces.publish(pendingState);
    }

    @Override
    public boolean isCompactionDone() {
        return CompactionTask.completedRevision(engine) >= compactedRevision();
    }

    /// Deletes a bounded number of compacted versions; returns whether more are left. On the
    /// applying thread.
    public boolean compactStep() {
        return compactionTask.step(publishedState.compactedRevision());
    }

    /// Whether [#checkpointIndex] should be called now; sooner if the member is idle. On the applying thread.
    public boolean isIndexCheckpointDue(boolean isIdle) {
        return indexCheckpoint.isDue(publishedState, isIdle);
    }

    /// Writes a bounded part of a copy of the index, which makes the next start quick; returns
    /// whether more is left. On the applying thread.
    public boolean checkpointIndex() {
        return indexCheckpoint.step(publishedState);
    }

    @Override
    public long compactedVersions() {
        return compactionTask.compactedVersions();
    }

    /// Makes the published state durable; any thread. Returns the applied position that is
    /// durable now.
    public Applied flush() {
        var published = publishedState.applied();
        engine.flush();
        return published;
    }

    @Override
    public Applied applied() {
        return publishedState.applied();
    }

    /// Reads the latest published state, or an older revision of it; safe from any thread.
    ///
    /// @return [CommandResult.Range], or [CommandResult.Failed] with COMPACTED or FUTURE_REVISION
    public CommandResult range(RangeQuery query) {
        return range(Caller.ANONYMOUS, query);
    }

    /// As before, with the permissions of a caller: may also fail with them.
    public CommandResult range(Caller caller, RangeQuery query) {
        return range(caller, query, MemoryBudget.UNBOUNDED);
    }

    /// As before, with a limit of the memory for the result: may also fail with its failure.
    public CommandResult range(Caller caller, RangeQuery query, MemoryBudget memoryBudget) {
        return reads.range(caller, query, memoryBudget);
    }

    @Override
    public CommandResult.Range rangeUnchecked(RangeQuery query) {
        return RangeReader.read(reads.source(publishedState), query, MemoryBudget.UNBOUNDED);
    }

    /// Reads the next page of a range; safe from any thread.
    ///
    /// @return [CommandResult.Range] with the count of this page's range, or
    ///     [RangePageQuery#NOT_COUNTED]; or [CommandResult.Failed]
    public CommandResult rangePage(Caller caller, RangePageQuery piece, MemoryBudget memoryBudget) {
        return reads.page(caller, piece, memoryBudget);
    }

    /// Executes a read-only transaction on the latest published state; safe from any thread.
    ///
    /// @return [CommandResult.Transaction], or [CommandResult.Failed] with COMPACTED or
    ///     FUTURE_REVISION
    public CommandResult read(Command.Transaction transaction) {
        return read(Caller.ANONYMOUS, transaction);
    }

    /// As before, with the permissions of a caller: may also fail with them.
    public CommandResult read(Caller caller, Command.Transaction transaction) {
        return read(caller, transaction, MemoryBudget.UNBOUNDED);
    }

    /// As before, with a limit of the memory for the result: may also fail with its failure.
    public CommandResult read(Caller caller, Command.Transaction transaction, MemoryBudget memoryBudget) {
        StoreInvariant.check(transaction.isReadOnly(), "a transaction that writes must go through the log");
        return reads.transaction(caller, transaction, memoryBudget);
    }

    @Override
    public long estimateResultBytes(KeyOperation keyOperation) {
        return ResultSizeEstimator.of(publishedState.keys(), keyOperation);
    }

    @Override
    public CommandResult hash(long revision) {
        return HistoryHash.of(engine, () -> publishedState, revision);
    }

    @Override
    public StoreSnapshot snapshot() {
        return StoreSnapshot.ofLatest(() -> publishedState, engine);
    }

    @Override
    public long compactedRevision() {
        return publishedState.compactedRevision();
    }

    @Override
    public @Nullable Lease lease(long id) {
        var entry = publishedState.leases().get(LeaseEntry.keyOf(id));
        return entry == null ? null : new Lease(entry.id, Duration.ofMillis(entry.ttlMillis), entry.owner);
    }

    @Override
    public int leaseCount() {
        return publishedState.leases().size();
    }

    @Override
    public List<Lease> leases() {
        return publishedState.leaseList();
    }

    @Override
    public List<Bytes> leaseKeys(long id) {
        return LeaseAttachment.keysOf(publishedState.attachments(), id, KeyspaceId.CLIENTS);
    }

    @Override
    public MembershipState membership() {
        return publishedState.membershipState();
    }

    @Override
    public AuthState auth() {
        return publishedState.authState();
    }

    @Override
    public Authorizer authorizer() {
        return Authorizer.of(
                auth(),
                this::leaseKeys,
                id -> lease(id) instanceof Lease found ? found.owner() : "",
                new PublishedPermissions(modules, this));
    }

    @Override
    public SortedSet<MemberAlarm> alarms() {
        return publishedState.memberAlarms();
    }

    @Override
    public WatchHub watches() {
        return keyspaces.clients().watches();
    }

    @Override
    public WatchHub watches(int module) {
        return keyspaces.get(module).watches();
    }

    @Override
    public KeyspaceView keys(int module) {
        return keyspaces.view(module);
    }

    /// Reads the keyspace of a state machine module that is not resident: reads a later state if
    /// compaction deletes a version meanwhile.
    public <T> T read(int module, Function<KeyspaceView, T> query) {
        return keyspaces.read(module, query);
    }

    /// Leases that modules granted or ended since the last call; on the applying thread.
    public List<Long> takeModuleLeases() {
        return pendingState.leases().takeChangedByModules();
    }

    @Override
    public long liveBytes() {
        return publishedState.liveBytes();
    }

    @Override
    public long memoryBytes() {
        return publishedState.memoryBytes();
    }

    @Override
    public AccountEntry account(long account) {
        return publishedState.account(account);
    }

    @Override
    public StoreSize size() {
        PublishedState now = publishedState;
        long ownBytes = MetaRows.State.BYTES + now.applied().configuration().length;
        return new StoreSize(now.keys().size(), now.liveBytes(), now.liveBytes() + ownBytes, engine.sizeBytes());
    }

    public Engine engine() {
        return engine;
    }

    @Override
    public void readAuditLog(long from, AuditLogReader.Visitor visitor) {
        AuditLogReader.read(engine, from, visitor);
    }

    @Override
    public void defragment() {
        engine.defragment();
    }

    @Override
    public void close() {
        keyspaces.detachWatches();
        engine.close();
    }

    /// The last applied position and the rolling hash of all changes up to it: equal on all members
    /// at equal index.
    ///
    /// @param timeMillis of the last entry that has a time; 0 if there was none
    /// @param configuration recorded by [#configuration]; empty at first
    public record Applied(
            long term, long index, long revision, long stateHash, long timeMillis, byte[] configuration) {}

    /// @param owner the user who granted it; empty if that is not known
    public record Lease(long id, Duration ttl, String owner) {
        public static Lease ofSeconds(long id, long ttlSeconds) {
            return new Lease(id, Duration.ofSeconds(ttlSeconds), "");
        }

        /// Rounded up, as clients of etcd's API see it.
        public long ttlSeconds() {
            return Math.ceilDiv(ttl.toMillis(), 1_000L);
        }
    }
}
