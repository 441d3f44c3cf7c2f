package io.althing.store;

import io.althing.store.account.PendingAccounts;
import io.althing.store.auth.AuthState;
import io.althing.store.cluster.AuditRecord;
import io.althing.store.cluster.MemberAlarm;
import io.althing.store.cluster.MembershipState;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.StoreInvariant;
import io.althing.store.data.WorkBudget;
import io.althing.store.encoding.AuthRows;
import io.althing.store.encoding.MembershipRows;
import io.althing.store.encoding.MetaRows;
import io.althing.store.encoding.RollingHash;
import io.althing.store.engine.Column;
import io.althing.store.engine.Engine;
import io.althing.store.keyspace.KeyspaceState;
import io.althing.store.keyspace.LeaseEntry;
import io.althing.store.keyspace.PastVersionReader;
import io.althing.store.keyspace.PendingKeyspace;
import io.althing.store.keyspace.PendingLeases;
import io.althing.store.keyspace.PendingSource;
import io.althing.store.keyspace.VersionReader;
import io.althing.store.module.EntryTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// The state that apply works on: the last published one and everything since. Belongs to the
/// applying thread.
///
/// Changes of one command gather in the keyspaces and become one revision when the command ends;
/// revisions gather in one engine batch until [#publish].
final class PendingState {
    private final Engine engine;
    private final WorkBudget budget = new WorkBudget();
    private final PendingLeases leases;
    private final PendingAccounts accounts;
    private final PendingKeyspace clients;
    private final List<PendingKeyspace> modules;
    private final PendingSource source;
    private final AuditLogWriter audit;
    private final TreeSet<MemberAlarm> memberAlarms = new TreeSet<>();
    private final RollingHash hash;
    private final ByteWriter scratch = new ByteWriter(1024);

    private long term;
    private long index;
    private long revision;
    private long compactedRevision;

    /// See [io.althing.store.module.Workspace#timeMillis]; 0 before the first entry that has one.
    private long timeMillis;

    private EntryTime entryTime = EntryTime.of(0);

    private byte[] configuration;
    private AuthState authState;
    private @Nullable AuthState staged;
    private MembershipState membershipState;

    private Engine.@Nullable Batch batch;
    private long engineWrites;

    /// Whether the command under way has changed a keyspace of a module.
    private boolean hasModuleChanges;

    private boolean hasUnpublishedModules;
    private List<KeyspaceState> publishedModules;

    /// @param versionReaders by number of the keyspace
    PendingState(Engine engine, IntFunction<VersionReader> versionReaders, PublishedState start) {
        var applied = start.applied();
        this.engine = engine;
        this.accounts = new PendingAccounts(start.accounts());
        this.leases = new PendingLeases(start.leases(), start.attachments(), accounts, budget);
        this.clients = pending(start.clients(), versionReaders, applied.revision());
        this.modules = start.modules().stream()
                .map(state -> pending(state, versionReaders, applied.revision()))
                .toList();
        this.publishedModules = start.modules();
        this.source = new PendingSource(clients, new PastVersionReader(engine), this::readRevision);
        this.audit = AuditLogWriter.load(engine);
        this.memberAlarms.addAll(start.memberAlarms());
        this.authState = start.authState();
        this.membershipState = start.membershipState();
        this.hash = new RollingHash(applied.stateHash());
        this.term = applied.term();
        this.index = applied.index();
        this.revision = applied.revision();
        this.configuration = applied.configuration();
        this.compactedRevision = start.compactedRevision();
        this.timeMillis = applied.timeMillis();
    }

    private PendingKeyspace pending(KeyspaceState start, IntFunction<VersionReader> versionReaders, long ofRevision) {
        return new PendingKeyspace(start, versionReaders.apply(start.number()), leases, accounts, budget, ofRevision);
    }

    void beginEntry(long entryTerm, long entryIndex) {
        StoreInvariant.check(entryIndex == index + 1, "entry " + entryIndex + " follows applied index " + index);
        StoreInvariant.check(entryTerm >= term, "the term of entry " + entryIndex + " is not lower than before");
        term = entryTerm;
        index = entryIndex;
        hash.add(entryIndex);
    }

    /// @param time of the entry under way
    void advanceTime(EntryTime time) {
        if (time.millis() > timeMillis) {
            timeMillis = time.millis();
            hash.add(timeMillis);
        }
        entryTime = time.atLeast(timeMillis);
    }

    /// The budget of the command under way.
    WorkBudget budget() {
        return budget;
    }

    EntryTime time() {
        return entryTime;
    }

    /// Ends a command: its changes become one revision.
    void endCommand() {
        if (staged != null) {
            auth(staged);
            staged = null;
        }
        if (leases.hasChanges()) {
            leases.endCommand(batch(), hash, scratch);
        }
        if (!hasChanges()) {
            hasModuleChanges = false;
            return;
        }
        revision++;
        if (hasModuleChanges) {
            hasModuleChanges = false;
            hasUnpublishedModules = true;
            for (PendingKeyspace module : modules) {
                if (module.hasChanges()) {
                    module.endCommand(revision, batch(), hash, scratch);
                }
            }
        }
        clients.endCommand(revision, batch(), hash, scratch);
    }

    /// A loop, as each command calls this several times.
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

    /// Returns what takes back all changes of the command under way that come after this call, of
    /// keys and leases.
    Runnable savepoint() {
        var savepoints = new ArrayList<Runnable>();
        AuthState before = staged;
        savepoints.add(() -> staged = before);
        savepoints.add(leases.savepoint());
        savepoints.add(accounts.savepoint());
        savepoints.add(clients.savepoint());
        modules.forEach(module -> savepoints.add(module.savepoint()));
        return () -> savepoints.forEach(Runnable::run);
    }

    long term() {
        return term;
    }

    long index() {
        return index;
    }

    /// The revision of the last command that ended.
    long revision() {
        return revision;
    }

    /// The revision that the command under way makes if it changes anything.
    long nextRevision() {
        return revision + 1;
    }

    /// The revision that a read within the command under way is of.
    long readRevision() {
        return hasChanges() ? revision + 1 : revision;
    }

    long compactedRevision() {
        return compactedRevision;
    }

    /// Clients' keys.
    PendingKeyspace clients() {
        return clients;
    }

    /// The keyspaces of state machine modules, by number.
    List<PendingKeyspace> modules() {
        return modules;
    }

    /// To be called before the command under way changes a keyspace of a module.
    void moduleChanges() {
        hasModuleChanges = true;
    }

    /// For reads of clients' keys within the command under way.
    PendingSource source() {
        return source;
    }

    long publishedRevision() {
        return clients.publishedRevision();
    }

    /// The bytes of current keys and values in all keyspaces.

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

    /// See [io.althing.store.module.KeyspaceView#hasClientLease].
    boolean hasClientLease(long id) {
        var lease = leases.get(id);
        return lease != null && !lease.isOfModule;
    }

    /// Ends a lease that exists and deletes the clients' keys that are attached to it.
    ///
    /// @param isByModule whether a state machine module ends it
    void endLease(long id, boolean isByModule) {
        clients.deleteAttached(id, nextRevision());
        leases.remove(id, isByModule);
    }

    void compact(long upTo) {
        compactedRevision = upTo;
        hash.add(upTo);
    }

    MembershipState membership() {
        return membershipState;
    }

    /// Replaces the membership; writes the rows that differ.
    void membership(MembershipState next) {
        MembershipRows.differences(membershipState, next, this::writeMeta);
        membershipState = next;
    }

    void bootstrapAt(long atTerm, long atIndex, MembershipState founders) {
        StoreInvariant.check(index == 0, "only an empty store is bootstrapped");
        term = atTerm;
        index = atIndex;
        hash.add(atIndex);
        membership(founders);
    }

    private void writeMeta(byte[] key, byte @Nullable [] row) {
        if (row == null) {
            batch().delete(Column.META, key);
        } else {
            batch().put(Column.META, key, row);
            hash.add(row);
        }
        hash.add(key);
    }

    AuthState auth() {
        return authState;
    }

    /// Replaces users and roles; writes the rows that differ.
    void auth(AuthState next) {
        AuthRows.differences(authState, next, this::writeMeta);
        authState = next;
    }

    AuthState stagedAuth() {
        return staged == null ? authState : staged;
    }

    /// As [#auth(AuthState)] at the end of the command, so that a savepoint can take it back.
    void stage(AuthState next) {
        staged = next;
    }

    void recordAudit(AuditRecord record) {
        audit.add(record, this::writeMeta);
    }

    SortedSet<MemberAlarm> alarms() {
        return memberAlarms;
    }

    /// Returns whether the alarm was not raised yet.
    boolean raise(MemberAlarm memberAlarm) {
        boolean isNew = memberAlarms.add(memberAlarm);
        if (isNew) {
            batch().put(Column.META, MetaRows.alarmKey(memberAlarm), new byte[] {1});
            hash.add(MetaRows.alarmKey(memberAlarm));
        }
        return isNew;
    }

    long stateHash() {
        return hash.value();
    }

    /// Returns whether the alarm was raised.
    boolean clear(MemberAlarm memberAlarm) {
        boolean wasUp = memberAlarms.remove(memberAlarm);
        if (wasUp) {
            batch().delete(Column.META, MetaRows.alarmKey(memberAlarm));
            hash.add(MetaRows.alarmKey(memberAlarm));
        }
        return wasUp;
    }

    void configuration(byte[] encoded) {
        configuration = encoded;
        batch().put(Column.META, MetaRows.configurationKey(), encoded);
    }

    /// Writes everything since the last call to the engine, as one batch.
    PublishedState publish() {
        var state = new MetaRows.State(term, index, revision, compactedRevision, hash.value(), timeMillis);
        var out = batch();
        out.put(Column.META, MetaRows.stateKey(), state.encode(scratch));
        engine.write(out);
        batch = null;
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
                membershipState,
                authState,
                Collections.unmodifiableSortedSet(new TreeSet<>(memberAlarms)),
                new Store.Applied(term, index, revision, hash.value(), timeMillis, configuration),
                compactedRevision);
    }

    /// Grows with each change that has reached the batch of the engine, which no savepoint takes back.
    long engineWrites() {
        return engineWrites;
    }

    private Engine.Batch batch() {
        engineWrites++;
        var open = batch;
        if (open == null) {
            open = engine.newBatch();
            batch = open;
        }
        return open;
    }
}
