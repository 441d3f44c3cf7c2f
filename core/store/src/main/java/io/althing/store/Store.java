package io.althing.store;

import io.althing.store.account.AccountEntry;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.Caller;
import io.althing.store.auth.DerivedRoles;
import io.althing.store.cluster.AppliedPosition;
import io.althing.store.cluster.MemberAlarm;
import io.althing.store.cluster.MemberRecord;
import io.althing.store.cluster.MembershipState;
import io.althing.store.cluster.Sites;
import io.althing.store.command.Authorizer;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.EntryResultBudget;
import io.althing.store.command.GrantedLease;
import io.althing.store.command.KeyOperation;
import io.althing.store.command.KeyReads;
import io.althing.store.command.MemoryBudget;
import io.althing.store.command.RangePageQuery;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.StoreInvariant;
import io.althing.store.data.StoreSize;
import io.althing.store.encoding.KeyspaceId;
import io.althing.store.engine.Engine;
import io.althing.store.engine.EngineFailure;
import io.althing.store.engine.ReportingEngine;
import io.althing.store.index.CacheUsage;
import io.althing.store.index.CompactionTask;
import io.althing.store.index.MissingPageException;
import io.althing.store.index.StoreIndex;
import io.althing.store.index.StoreMaintenance;
import io.althing.store.index.StoreOptions;
import io.althing.store.keyspace.LeaseAttachment;
import io.althing.store.keyspace.PendingAuthor;
import io.althing.store.keyspace.VersionCache;
import io.althing.store.module.ApplySupervisor;
import io.althing.store.module.ClusterTime;
import io.althing.store.module.EntryTime;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.ReadOnlyKeys;
import io.althing.store.module.StateMachineModules;
import io.althing.store.query.ChangeScan;
import io.althing.store.query.ResultSizeEstimator;
import io.althing.store.watch.WatchHub;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The replicated state of one member: keyspaces, leases, users and members.
///
/// One thread, the apply thread, calls [#apply] for each committed log entry, and then [#publish]
/// to make the changes visible. Any thread may read the published state.
public final class Store implements StoreView, KeyReads, AutoCloseable {
    /// The maximum total size in bytes of the results of one log entry.
    public static final long ENTRY_RESULT_BYTES_MAX = EntryResultBudget.BYTES_MAX;

    private final ReportingEngine engine;
    private final PublishedReads reads;
    private final StateMachineModules modules;
    private final StoreKeyspaces keyspaces;
    private final PendingState pendingState;
    private final CommandApplier commandApplier;
    private final StoreOptions options;
    private final StoreIndex storeIndex;
    private final VersionCache versionCache;
    private final StoreMaintenance maintenance;
    private final ReadOnlyKeys readOnlyKeys = new ReadOnlyKeys(KeyspaceId.CLIENTS);
    private volatile PublishedState publishedState;
    private boolean hasUnpublished;

    /// Loads the store from the engine.
    ///
    /// @param watches the watchers to take over from an earlier store, by keyspace number
    private Store(
            Engine opened, StateMachineModules modules, StoreOptions options, SortedMap<Integer, WatchHub> watches) {
        this.engine = new ReportingEngine(opened);
        var position = StoreLoader.loadPosition(engine);
        this.modules = modules;
        this.options = options;
        this.storeIndex = new StoreIndex(engine, options);
        var roles = new DerivedRoles(options.roleCacheBytes(), new PublishedPermissions(modules, this));
        this.publishedState = StoreLoader.load(engine, position, storeIndex, modules, roles);
        this.versionCache = new VersionCache(options.valueCacheBytes());
        this.keyspaces = new StoreKeyspaces(engine, versionCache, modules, watches, () -> publishedState);
        this.reads = new PublishedReads(engine, storeIndex, keyspaces.clients().versionReader(), () -> publishedState);
        this.pendingState = new PendingState(
                engine, storeIndex, number -> keyspaces.get(number).versionReader(), publishedState);
        this.commandApplier = new CommandApplier(pendingState, modules);
        var compactionTask = new CompactionTask(engine, storeIndex.oldVersions(), modules.numbers());
        this.maintenance = new StoreMaintenance(
                storeIndex, compactionTask, () -> publishedState.progress(), this::checkpointIndex);
    }

    /// Opens the store in this engine, without state machine modules.
    public static Store open(Engine engine) {
        return open(engine, StateMachineModules.NONE);
    }

    /// Opens the store in this engine, with the default options.
    public static Store open(Engine engine, StateMachineModules modules) {
        return open(engine, modules, StoreOptions.DEFAULT);
    }

    /// Opens the store in this engine. The time that this takes does not grow with the keys.
    ///
    /// @throws IllegalArgumentException if the engine has data of a module that is not in `modules`
    public static Store open(Engine engine, StateMachineModules modules, StoreOptions options) {
        return new Store(engine, modules, options, new TreeMap<>());
    }

    /// Opens a store without modules, and uses the given hub for watches on the keys of clients.
    static Store open(Engine engine, WatchHub watches, StoreOptions options) {
        return new Store(engine, StateMachineModules.NONE, options, StoreKeyspaces.watches(watches));
    }

    /// Opens a store on another engine to replace this store. The new store takes over the modules
    /// and the watchers, and each watcher continues at its own next revision. Close this store
    /// first.
    public Store reopenWith(Engine other) {
        var next = new Store(other, modules, options, keyspaces.watches());
        next.onReadFailure(engine.listener());
        return next;
    }

    /// Sets the listener for reads that fail or find damage, in this store and in those that
    /// replace it. The listener is called on the reading thread, before the failure is thrown. Call
    /// this method before other threads use the store.
    public void onReadFailure(Consumer<EngineFailure> listener) {
        engine.reportTo(listener);
    }

    /// Applies one log entry that carries no timestamp.
    public List<CommandResult> apply(long term, long index, List<Command> commands) {
        return apply(term, index, 0, commands);
    }

    /// Applies one log entry. If a command throws an exception, this method throws it too, instead
    /// of refusing the command.
    public List<CommandResult> apply(long term, long index, long timeMillis, List<Command> commands) {
        return apply(term, index, EntryTime.of(timeMillis), commands, ApplySupervisor.STRICT);
    }

    /// Applies the commands of one log entry in order, and returns one result for each command.
    /// Readers see no change before [#publish], and no result may be returned to a client before
    /// then.
    ///
    /// @param index the index of the entry, which must be exactly one above the last applied index
    /// @param commands empty for an entry that only Raft itself needs
    public List<CommandResult> apply(
            long term, long index, EntryTime time, List<Command> commands, ApplySupervisor supervisor) {
        pendingState.log().beginEntry(term, index);
        pendingState.advanceTime(time);
        hasUnpublished = true;
        try {
            return commandApplier.applyEntry(commands, supervisor);
        } catch (MissingPageException e) {
            throw e.asDamage();
        }
    }

    /// Returns how many bytes of memory the results and the changes of the last applied entry
    /// occupy until they are published.
    public long lastHeldBytes() {
        return commandApplier.heldBytes();
    }

    /// Returns what the last applied entry was charged; see [WorkBudget#entrySteps].
    public long lastSteps() {
        return pendingState.budget().entrySteps();
    }

    /// Returns, for each command of the last applied entry, the steps that it has taken from the
    /// budget that the commands of an entry share. That is 0 for a small command.
    public long[] lastSharedSteps() {
        return commandApplier.sharedSteps();
    }

    /// Initializes an empty store with the initial members, at a fixed log position. Each initial
    /// member of a new cluster does this independently.
    public void bootstrap(long term, long index, Collection<MemberRecord> founders) {
        pendingState.log().bootstrapAt(term, index, MembershipState.of(founders));
        hasUnpublished = true;
    }

    /// Records the Raft configuration that is in force at the last applied entry.
    ///
    /// @param encoded the configuration, which the store keeps but does not interpret
    /// @param takingPart the ids of all voters and learners in the configuration
    public void configuration(byte[] encoded, Set<Long> takingPart) {
        pendingState.configuration(encoded);
        MembershipApplier.configured(pendingState, takingPart);
        hasUnpublished = true;
    }

    /// Returns the hash of all changes up to the last applied entry, including unpublished ones.
    /// Once the states of two members differ, their hashes differ from then on, with high
    /// probability.
    public long stateHash() {
        return pendingState.log().hash().value();
    }

    /// Returns the time after the last applied entry, even if that is not published yet. Call it on
    /// the apply thread.
    public ClusterTime pendingTime() {
        return pendingState.time();
    }

    @Override
    public ClusterTime time() {
        return publishedState.time();
    }

    /// Returns the means to change the data of a standby. Call it on the apply thread.
    public SiteApplier standby() {
        hasUnpublished = true;
        return commandApplier.sites;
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
        if (storeIndex.hasWrittenEarly() && !storeIndex.deferredRows().step()) {
            // The checkpoint is overdue, and only a checkpoint finds the pages that are no longer needed.
            checkpointIndex();
        }
    }

    @Override
    public boolean isCompactionDone() {
        return CompactionTask.completedRevision(engine, KeyspaceId.CLIENTS) >= compactedRevision();
    }

    /// Returns the work that the apply thread does between entries.
    public StoreMaintenance maintenance() {
        return maintenance;
    }

    /// Writes the changed pages of the index now. Call it on the apply thread, when all applied
    /// entries are published.
    public void checkpointIndex() {
        StoreInvariant.check(!hasUnpublished, "a checkpoint has only changes that are in the engine");
        storeIndex.checkpoint(revision(), applied().timeMillis(), membership().featureLevel());
    }

    @Override
    public CacheUsage cacheUsage() {
        return storeIndex.cacheUsage(
                versionCache.usedBytes() + auth().derivedRoles().usedBytes());
    }

    @Override
    public void releaseMemory() {
        versionCache.clear();
        storeIndex.releaseMemory();
    }

    @Override
    public long compactedVersions() {
        return maintenance.compactedVersions();
    }

    /// Makes the published state durable, and returns the applied position that is now on disk.
    /// Thread-safe.
    public AppliedPosition flush() {
        var published = publishedState.applied();
        engine.flush();
        return published;
    }

    @Override
    public AppliedPosition applied() {
        return publishedState.applied();
    }

    @Override
    public CommandResult range(Caller caller, RangeQuery query, MemoryBudget memoryBudget) {
        return reads.range(caller, query, memoryBudget);
    }

    @Override
    public CommandResult.Range rangeUnchecked(RangeQuery query) {
        return reads.rangeUnchecked(query);
    }

    /// Reads one page of a range. Thread-safe.
    ///
    /// @return [CommandResult.Range] or [CommandResult.Failed]. The count of a result is the number
    ///     of keys in the range of the query, or [RangePageQuery#NOT_COUNTED]
    public CommandResult rangePage(Caller caller, RangePageQuery piece, MemoryBudget memoryBudget) {
        return reads.page(caller, piece, memoryBudget);
    }

    @Override
    public CommandResult read(Caller caller, Command.Transaction transaction, MemoryBudget memoryBudget) {
        StoreInvariant.check(transaction.isReadOnly(), "a transaction that writes must go through the log");
        return reads.transaction(caller, transaction, memoryBudget);
    }

    @Override
    public long estimateResultBytes(KeyOperation keyOperation) {
        return reads.ofLatest(state -> ResultSizeEstimator.of(state.keys(), keyOperation));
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
    public long compactedRevision(int keyspace) {
        return publishedState.compacted().of(keyspace);
    }

    @Override
    public @Nullable GrantedLease lease(long id) {
        return publishedState.lease(id);
    }

    @Override
    public int leaseCount() {
        return publishedState.leases().size();
    }

    @Override
    public List<GrantedLease> leases() {
        return publishedState.leaseList();
    }

    @Override
    public List<Bytes> leaseKeys(long id) {
        return reads.ofLatest(state -> LeaseAttachment.keysOf(state.attachments(), id, KeyspaceId.CLIENTS));
    }

    @Override
    public MembershipState membership() {
        return publishedState.membershipState();
    }

    @Override
    public Sites sites() {
        return publishedState.sites();
    }

    @Override
    public boolean isRenewable(long lease) {
        return publishedState.isRenewable(lease);
    }

    @Override
    public AuthState auth() {
        return publishedState.authState();
    }

    @Override
    public Authorizer authorizer() {
        return Authorizer.of(auth(), this::leaseKeys, this::ownerOf, new PublishedPermissions(modules, this));
    }

    @Override
    public SortedSet<MemberAlarm> alarms() {
        return publishedState.memberAlarms();
    }

    @Override
    public List<KeyRange> readOnlyKeys() {
        return readOnlyKeys.at(revision(), modules, this::read);
    }

    @Override
    public WatchHub watches(int module) {
        return keyspaces.get(module).watches();
    }

    @Override
    public KeyspaceView keys(int module) {
        return keyspaces.view(module, publishedState);
    }

    @Override
    public <T> T read(int module, Function<KeyspaceView, T> query) {
        return reads.ofLatest(state -> query.apply(keyspaces.view(module, state)));
    }

    /// Returns the ids of the leases that modules have granted or ended since the last call. Call
    /// it on the apply thread.
    public List<Long> takeModuleLeases() {
        return pendingState.leases().takeChangedByModules();
    }

    @Override
    public StoreUsage usage() {
        return new StoreUsage(publishedState, storeIndex.oldVersions(), modules, pendingState.audit);
    }

    @Override
    public AccountEntry account(long account) {
        return publishedState.account(account);
    }

    @Override
    public StoreSize size() {
        return publishedState.size(usage().ofClients().totalBytes(), liveBytes(), engine.sizeBytes());
    }

    PublishedState publishedState() {
        return publishedState;
    }

    public Engine engine() {
        return engine;
    }

    @Override
    public ChangeScan scanChanges(int keyspace) {
        return new ChangeScan(
                engine,
                keyspace,
                PendingAuthor.authoredKeys(modules, keyspace),
                compactedRevision(keyspace),
                revision());
    }

    @Override
    public AuditLogReader auditLog() {
        return new AuditLogReader(engine, pendingState.audit::startOfTeam);
    }

    @Override
    public boolean defragment() {
        return engine.defragment();
    }

    @Override
    public void close() {
        keyspaces.detachWatches();
        engine.close();
    }
}
