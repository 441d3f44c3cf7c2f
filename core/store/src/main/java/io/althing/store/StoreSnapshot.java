package io.althing.store;

import io.althing.store.auth.AuthState;
import io.althing.store.cluster.MemberAlarm;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import io.althing.store.encoding.ChangeKey;
import io.althing.store.encoding.ChangeRecord;
import io.althing.store.encoding.KeyspaceId;
import io.althing.store.encoding.MetaRows;
import io.althing.store.engine.Column;
import io.althing.store.engine.Engine;
import io.althing.store.keyspace.KeyspaceState;
import io.althing.store.keyspace.LeaseEntry;
import java.io.IOException;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Supplier;

/// One published state with its history, which does not change while the store goes on: every
/// version that may still be read, and some that compaction has yet to delete. For one thread.
///
/// While it is open the engine keeps the files it refers to. When the engine closes, the next call
/// throws [io.althing.store.engine.EngineClosedException]: close the snapshot then, the engine
/// waits.
public final class StoreSnapshot implements AutoCloseable {
    /// Takes one version of a key.
    public interface Visitor {
        /// @param pair for a deletion the key and the revision only
        void visit(KeyValue pair, boolean isDelete) throws IOException;
    }

    /// Takes one version of a key with its [io.althing.store.auth.User#account], which is 0 for none.
    public interface ChargedVisitor {
        void visit(KeyValue pair, boolean isDelete, long account) throws IOException;
    }

    /// Takes one record of the audit log.
    public interface AuditVisitor {
        /// @param record as [io.althing.store.cluster.AuditRecord#encode] gives it
        void visit(long place, byte[] record) throws IOException;
    }

    private final PublishedState publishedState;
    /// One for each keyspace, by number: each is read from the first revision on.
    private final SortedMap<Integer, Engine.Cursor> changes;

    private final Engine.Cursor audit;
    private final boolean isCompactionDone;

    private StoreSnapshot(
            PublishedState publishedState,
            boolean isCompactionDone,
            SortedMap<Integer, Engine.Cursor> changes,
            Engine.Cursor audit) {
        this.publishedState = publishedState;
        this.isCompactionDone = isCompactionDone;
        this.changes = changes;
        this.audit = audit;
    }

    static StoreSnapshot ofLatest(Supplier<PublishedState> published, Engine engine) {
        while (true) {
            PublishedState now = published.get();
            var storeSnapshot = of(now, engine);
            if (published.get().compactedRevision() == now.compactedRevision()) {
                return storeSnapshot;
            }
            // Versions that were compacted meanwhile may be missing in the snapshot.
            storeSnapshot.close();
        }
    }

    static StoreSnapshot of(PublishedState publishedState, Engine engine) {
        // Read first: compaction goes on.
        boolean isCompactionDone = CompactionTask.completedRevision(engine) >= publishedState.compactedRevision();
        byte[] end = ChangeKey.from(publishedState.applied().revision() + 1);
        var changes = new TreeMap<Integer, Engine.Cursor>();
        try {
            changes.put(KeyspaceId.CLIENTS, engine.scan(Column.CHANGES, ChangeKey.from(0), end));
            for (KeyspaceState module : publishedState.modules()) {
                changes.put(module.number(), engine.scan(Column.CHANGES, ChangeKey.from(0), end));
            }
            var audit = engine.scan(Column.META, MetaRows.auditKey(0), MetaRows.auditTo());
            return new StoreSnapshot(publishedState, isCompactionDone, changes, audit);
        } catch (RuntimeException e) {
            changes.values().forEach(Engine.Cursor::close);
            throw e;
        }
    }

    public Store.Applied applied() {
        return publishedState.applied();
    }

    /// The revision of the last compaction, or -1.
    public long compactedRevision() {
        return publishedState.compactedRevision();
    }

    /// Whether all compacted versions are deleted, except for deletions at the compacted revision.
    public boolean isCompactionDone() {
        return isCompactionDone;
    }

    /// Every lease, by id.
    public List<Store.Lease> leases() {
        return publishedState.leaseList();
    }

    /// Whether a state machine module granted this lease for itself, so that requests may not name it.
    public boolean isOfModule(Store.Lease lease) {
        var entry = publishedState.leases().get(LeaseEntry.keyOf(lease.id()));
        return entry != null && entry.isOfModule;
    }

    public AuthState auth() {
        return publishedState.authState();
    }

    public SortedSet<MemberAlarm> alarms() {
        return publishedState.memberAlarms();
    }

    /// The state machine modules of the member, by number.
    public List<Integer> modules() {
        return publishedState.modules().stream().map(KeyspaceState::number).toList();
    }

    /// Whether a state machine module has any keys.
    public boolean hasKeys(int module) {
        return publishedState.modules().stream()
                .anyMatch(state -> state.number() == module && state.keys().size() > 0);
    }

    /// Shows every version of clients' keys in the order in which they were written. Once. Takes as
    /// much memory as the changes of the largest revision.
    public void versions(Visitor visitor) throws IOException {
        versions(KeyspaceId.CLIENTS, visitor);
    }

    /// As before, for the keyspace of a state machine module.
    public void versions(int keyspace, Visitor visitor) throws IOException {
        chargedVersions(keyspace, (pair, isDelete, _) -> visitor.visit(pair, isDelete));
    }

    /// As before, with the accounts that the versions are charged to.
    public void chargedVersions(int keyspace, ChargedVisitor visitor) throws IOException {
        var rows = changes.get(keyspace);
        if (rows == null) {
            throw new IllegalArgumentException("there is no state machine module " + keyspace);
        }
        var together = new TreeMap<Integer, byte[][]>();
        long revision = 0;
        while (rows.next()) {
            byte[] row = rows.key();
            if (ChangeKey.keyspace(row) != keyspace) {
                continue;
            }
            if (ChangeKey.revision(row) != revision) {
                show(visitor, revision, together);
                revision = ChangeKey.revision(row);
            }
            byte[] record = rows.value();
            together.put(ChangeRecord.decodeHead(record).subRevision(), new byte[][] {ChangeKey.userKey(row), record});
        }
        show(visitor, revision, together);
    }

    private static void show(ChargedVisitor visitor, long revision, TreeMap<Integer, byte[][]> together)
            throws IOException {
        for (byte[][] change : together.values()) {
            var key = Bytes.wrap(change[0]);
            var head = ChangeRecord.decodeHead(change[1]);
            visitor.visit(
                    head.isDelete() ? head.withoutValue(key, revision) : head.pair(key, revision, change[1]),
                    head.isDelete(),
                    head.account());
        }
        together.clear();
    }

    /// Shows the audit log, the oldest first. Once.
    public void audit(AuditVisitor visitor) throws IOException {
        while (audit.next()) {
            visitor.visit(MetaRows.auditPlace(audit.key()), audit.value());
        }
    }

    @Override
    public void close() {
        audit.close();
        changes.values().forEach(Engine.Cursor::close);
    }
}
