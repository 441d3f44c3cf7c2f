package io.althing.store;

import io.althing.store.account.OldVersions;
import io.althing.store.account.PendingAccounts;
import io.althing.store.auth.AuthState;
import io.althing.store.cluster.AppliedPosition;
import io.althing.store.cluster.AuditRecord;
import io.althing.store.cluster.LogState;
import io.althing.store.cluster.MemberAlarm;
import io.althing.store.cluster.MembershipState;
import io.althing.store.cluster.SiteRole;
import io.althing.store.cluster.Sites;
import io.althing.store.cluster.StandbyState;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.WorkBudget;
import io.althing.store.encoding.AuthRows;
import io.althing.store.encoding.DeferredRows;
import io.althing.store.encoding.KeyspaceId;
import io.althing.store.encoding.MetaRows;
import io.althing.store.encoding.SiteRows;
import io.althing.store.engine.Column;
import io.althing.store.engine.Engine;
import io.althing.store.index.StoreIndex;
import io.althing.store.keyspace.CompactedRevisions;
import io.althing.store.keyspace.KeyspaceState;
import io.althing.store.keyspace.LeaseEntry;
import io.althing.store.keyspace.PendingAuthor;
import io.althing.store.keyspace.PendingKeyspace;
import io.althing.store.keyspace.PendingLeases;
import io.althing.store.keyspace.RangeDeleter;
import io.althing.store.keyspace.VersionReader;
import io.althing.store.module.ClusterTime;
import io.althing.store.module.EntryTime;
import io.althing.store.query.PendingSource;
import io.althing.store.site.PendingLog;
import io.althing.store.site.PendingTime;
import java.util.List;
import java.util.SortedSet;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// The mutable state that commands are applied to: the last published state plus all later changes.
/// Used on the apply thread only.
///
/// The keyspaces collect the changes of one command, which become one revision when the command
/// ends. One engine batch collects the revisions until [#publish] writes it.
final class PendingState {
    private final Engine engine;
    private final WorkBudget budget = new WorkBudget();
    private final PendingLeases leases;
    private final PendingAccounts accounts;
    private final OldVersions oldVersions;
    private final DeferredRows deferredRows;
    final RangeDeleter deleter;
    private final PendingKeyspace clients;
    private final List<PendingKeyspace> modules;
    private final PendingSource source;
    final AuditLogWriter audit;
    final PendingAuthor author = new PendingAuthor();
    private final ByteWriter scratch = new ByteWriter(1024);

    /// The log whose entry is being applied: the cluster's own, or that of its primary.
    private PendingLog log;

    private final PendingTime time;
    private StandbyState standby;
    private boolean hasJumped;
    private long revision;
    private CompactedRevisions compacted;

    private byte[] configuration;
    private AuthState authState;
    private @Nullable AuthState staged;

    private Engine.@Nullable Batch batch;
    private long engineWrites;

    /// Whether the current command has changed the keyspace of a module.
    private boolean hasModuleChanges;

    private boolean hasUnpublishedModules;
    private List<KeyspaceState> publishedModules;

    /// Continues from a published state.
    ///
    /// @param versionReaders returns the reader for the keyspace with the given number
    PendingState(
            Engine engine, StoreIndex storeIndex, IntFunction<VersionReader> versionReaders, PublishedState start) {
        var applied = start.applied();
        this.engine = engine;
        this.accounts = storeIndex.accounts();
        this.oldVersions = storeIndex.oldVersions();
        this.deferredRows = storeIndex.deferredRows();
        this.leases = new PendingLeases(start.leases(), storeIndex.attachments(), accounts, budget);
        Function<KeyspaceState, PendingKeyspace> pending = state -> new PendingKeyspace(
                storeIndex.keyspace(state.number()),
                versionReaders.apply(state.number()),
                leases,
                accounts,
                oldVersions,
                budget,
                applied.revision());
        this.clients = pending.apply(start.clients());
        this.deleter = new RangeDeleter(
                clients, deferredRows, budget, storeIndex.options().largeDeletionKeys());
        this.modules = start.modules().stream().map(pending).toList();
        this.publishedModules = start.modules();
        this.source = new PendingSource(clients, engine, deferredRows, this::readRevision, this::compactedRevision);
        this.audit = AuditLogWriter.load(engine);
        this.authState = start.authState();
        this.log = new PendingLog(start.logState(), this::writeRow);
        this.time = new PendingTime(start.time());
        this.standby = start.sites().standby();
        this.revision = applied.revision();
        this.configuration = applied.configuration();
        this.compacted = start.compacted();
    }

    PendingLog log() {
        return log;
    }

    void log(PendingLog next) {
        log = next;
    }

    StandbyState standby() {
        return standby;
    }

    void standby(StandbyState next) {
        standby = next;
        writeRow(SiteRows.standbyKey(), SiteRows.encode(next));
    }

    /// Raises the revision, and compacts all history. A watcher that has seen lost writes must read
    /// the state again, and the compaction tells it so.
    void jumpTo(long nextRevision) {
        revision = nextRevision;
        hasJumped = true;
        compact(KeyspaceId.CLIENTS, nextRevision);
        modules.forEach(module -> compact(module.number(), nextRevision));
    }

    /// Raises the revision like [#jumpTo], but keeps the history. A savepoint can roll this back.
    void raiseRevision(long nextRevision) {
        if (nextRevision > revision && !hasChanges()) {
            revision = nextRevision;
            hasJumped = true;
        }
    }

    /// Returns whether the revision has jumped since the last call.
    boolean takeJump() {
        boolean had = hasJumped;
        hasJumped = false;
        return had;
    }

    /// Returns the work budget of the current command.
    WorkBudget budget() {
        return budget;
    }

    ClusterTime time() {
        return time.now(log);
    }

    /// Advances the time to that of the entry which is being applied.
    void advanceTime(EntryTime entry) {
        time.advance(log, entry);
    }

    /// Ends the current command. If it has changed keys, its changes become one new revision.
    void endCommand() {
        if (staged != null) {
            auth(staged);
            staged = null;
        }
        if (leases.hasChanges()) {
            leases.endCommand(batch(), log.hash(), scratch);
        }
        if (hasChanges()) {
            addRevision();
        }
        leases.forgetSavepoints();
        accounts.forgetSavepoints();
        clients.forgetSavepoints();
        if (hasModuleChanges) {
            hasModuleChanges = false;
            modules.forEach(PendingKeyspace::forgetSavepoints);
        }
    }

    private void addRevision() {
        revision++;
        if (hasModuleChanges) {
            for (PendingKeyspace module : modules) {
                if (module.hasChanges()) {
                    module.endCommand(revision, author, batch(), log.hash(), scratch);
                }
            }
        }
        clients.endCommand(revision, author, batch(), log.hash(), scratch);
    }

    /// Returns whether the current command has changed any key. Uses a loop instead of a stream,
    /// because each command calls this several times.
    boolean hasChanges() {
        if (clients.hasChanges()) {
            return true;
        }
        for (int i = 0; hasModuleChanges && i < modules.size(); i++) {
            if (modules.get(i).hasChanges()) {
                return true;
            }
        }
        return false;
    }

    /// Creates a savepoint. Running the returned action rolls back all changes of keys and leases
    /// that the current command makes after this call.
    Runnable savepoint() {
        AuthState stagedBefore = staged;
        long revisionBefore = revision;
        Runnable ofLeases = leases.savepoint();
        Runnable ofAccounts = accounts.savepoint();
        Runnable ofClients = clients.savepoint();
        var ofModules = new Runnable[modules.size()];
        for (int i = 0; i < ofModules.length; i++) {
            ofModules[i] = modules.get(i).savepoint();
        }
        return () -> {
            staged = stagedBefore;
            revision = revisionBefore;
            ofLeases.run();
            ofAccounts.run();
            ofClients.run();
            for (Runnable each : ofModules) {
                each.run();
            }
        };
    }

    long term() {
        return log.term();
    }

    long index() {
        return log.index();
    }

    /// Returns the revision after the last completed command.
    long revision() {
        return revision;
    }

    /// Returns the revision that the current command creates if it changes a key.
    long nextRevision() {
        return revision + 1;
    }

    /// Returns the revision that a read inside the current command reports: the new revision if the
    /// command has already changed a key, otherwise the previous one.
    long readRevision() {
        return hasChanges() ? revision + 1 : revision;
    }

    /// Returns the compacted revision of the keys of clients.
    long compactedRevision() {
        return compacted.of(KeyspaceId.CLIENTS);
    }

    /// Returns the keyspace that holds the keys of clients.
    PendingKeyspace clients() {
        return clients;
    }

    /// Returns the keyspaces of the state machine modules, sorted by module number.
    List<PendingKeyspace> modules() {
        return modules;
    }

    /// Notes that the current command changes the keyspace of a module. Must be called before the
    /// change.
    void moduleChanges() {
        hasModuleChanges = true;
        // Changes that cancel each other create no revision, but the next checkpoint still replaces their pages.
        hasUnpublishedModules = true;
    }

    /// Returns the source from which the current command reads the keys of clients.
    PendingSource source() {
        return source;
    }

    long publishedRevision() {
        return clients.publishedRevision();
    }

    /// Returns the accounts that track how many bytes each user stores.
    PendingAccounts accounts() {
        return accounts;
    }

    PendingLeases leases() {
        return leases;
    }

    @Nullable
    LeaseEntry lease(long id) {
        return leases.get(id);
    }

    /// Ends an existing lease, and deletes the keys of clients that are attached to it.
    ///
    /// @param isByModule whether a state machine module ends the lease
    void endLease(long id, boolean isByModule) {
        clients.deleteAttached(id, nextRevision());
        leases.remove(id, isByModule);
    }

    /// Raises the compacted revision of a keyspace. Returns false if it is not below `upTo`.
    boolean compact(int keyspace, long upTo) {
        if (upTo <= compacted.of(keyspace)) {
            return false;
        }
        compacted = compacted.with(keyspace, upTo);
        source.forgetHistory();
        log.hash().add(upTo);
        if (keyspace != KeyspaceId.CLIENTS) {
            writeMeta(MetaRows.compactedRevisionKey(keyspace), MetaRows.revisionRow(upTo));
        }
        return true;
    }

    MembershipState membership() {
        return log.membership();
    }

    void membership(MembershipState next) {
        log.membership(next);
    }

    private void writeMeta(byte[] key, byte @Nullable [] row) {
        writeRow(key, row);
        log.hash().addRow(key, row);
    }

    private void writeRow(byte[] key, byte @Nullable [] row) {
        if (row == null) {
            batch().delete(Column.META, key);
        } else {
            batch().put(Column.META, key, row);
        }
    }

    AuthState auth() {
        return authState;
    }

    /// Replaces the users and roles, and writes only the rows that have changed.
    void auth(AuthState next) {
        AuthRows.differences(authState, next, this::writeMeta);
        authState = next;
    }

    AuthState stagedAuth() {
        return staged == null ? authState : staged;
    }

    /// Replaces the users and roles like [#auth(AuthState)], but only when the command ends, so
    /// that a savepoint can still roll the change back.
    void stage(AuthState next) {
        staged = next;
    }

    void recordAudit(AuditRecord record, long retentionMillis) {
        // The audit log of a standby is a copy of the primary's.
        if (log.site().role() != SiteRole.STANDBY) {
            audit.add(record, time().millis() - retentionMillis, this::writeMeta);
        }
    }

    SortedSet<MemberAlarm> alarms() {
        return log.alarms();
    }

    void configuration(byte[] encoded) {
        configuration = encoded;
        batch().put(Column.META, MetaRows.configurationKey(), encoded);
    }

    /// Writes all changes since the last call to the engine as one batch, and returns the new
    /// published state.
    PublishedState publish() {
        LogState own = log.state();
        var state =
                new MetaRows.State(term(), index(), revision, compactedRevision(), own.stateHash(), own.timeMillis());
        oldVersions.writeTo(batch());
        time.publish(this::writeRow);
        var out = batch();
        out.put(Column.META, MetaRows.stateKey(), state.encode(scratch));
        engine.write(out);
        batch = null;
        clients.largeDeletions().forEach(deferredRows::add);
        source.forgetHistory();
        if (hasUnpublishedModules) {
            hasUnpublishedModules = false;
            publishedModules =
                    modules.stream().map(module -> module.publish(revision)).toList();
        }
        return new PublishedState(
                clients.publish(revision),
                publishedModules,
                leases.publishLeases(),
                leases.publishAttachments(),
                accounts.publish(),
                own.membership(),
                authState,
                own.alarms(),
                new Sites(own.site(), standby),
                new AppliedPosition(term(), index(), revision, own.stateHash(), own.timeMillis(), configuration),
                time(),
                compacted);
    }

    /// Returns a counter that grows with each write to the engine's batch. A savepoint cannot roll
    /// back such a write.
    long engineWrites() {
        return engineWrites;
    }

    Engine.Batch batch() {
        engineWrites++;
        var open = batch;
        if (open == null) {
            open = engine.newBatch();
            batch = open;
        }
        return open;
    }
}
