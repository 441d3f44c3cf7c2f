package io.althing.store;

import io.althing.store.auth.AuthState;
import io.althing.store.cluster.AppliedPosition;
import io.althing.store.cluster.MemberAlarm;
import io.althing.store.command.GrantedLease;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import io.althing.store.encoding.ChangeKey;
import io.althing.store.encoding.ChangeRecord;
import io.althing.store.encoding.KeyspaceId;
import io.althing.store.encoding.MetaRows;
import io.althing.store.encoding.TimeRows;
import io.althing.store.engine.Column;
import io.althing.store.engine.Engine;
import io.althing.store.index.CompactionTask;
import io.althing.store.keyspace.KeyspaceState;
import io.althing.store.keyspace.LeaseEntry;
import io.althing.store.module.ClusterTime;
import java.io.IOException;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/// A fixed view of one published state and its history, for copying it while the store goes on
/// applying entries. It contains every version that can still be read, and possibly some compacted
/// versions that are not yet deleted. Not thread-safe.
///
/// While a snapshot is open, the engine keeps the files that it refers to. If the engine is being
/// closed, the next call throws [io.althing.store.engine.EngineClosedException]. Close the snapshot
/// then, because the engine waits for that.
public final class StoreSnapshot implements AutoCloseable {
    /// A callback that receives the versions of keys, one at a time.
    public interface Visitor {
        /// Receives one version.
        ///
        /// @param pair the version; for a deletion, only the key and the revision are set
        void visit(KeyValue pair, boolean isDelete) throws IOException;
    }

    /// A callback that receives each version of a key with the [io.althing.store.auth.User#account]
    /// that it is charged to, or 0 for none.
    public interface ChargedVisitor {
        void visit(KeyValue pair, boolean isDelete, long account) throws IOException;
    }

    /// A callback that receives the records of the audit log, one at a time.
    public interface AuditVisitor {
        /// Receives one record.
        ///
        /// @param place the sequence number of the record
        /// @param record the bytes from [io.althing.store.cluster.AuditRecord#encode]
        void visit(long place, byte[] record) throws IOException;
    }

    private final PublishedState publishedState;
    /// One cursor for each keyspace, by keyspace number, because each keyspace is read separately
    /// from the first revision on.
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
            if (published.get().compacted().equals(now.compacted())) {
                return storeSnapshot;
            }
            // Try again: a compaction has happened meanwhile, so versions may be missing from the snapshot.
            storeSnapshot.close();
        }
    }

    static StoreSnapshot of(PublishedState publishedState, Engine engine) {
        // Read this before the cursors are opened, because compaction continues concurrently.
        boolean isCompactionDone =
                CompactionTask.completedRevision(engine, KeyspaceId.CLIENTS) >= publishedState.compactedRevision();
        long end = publishedState.applied().revision() + 1;
        IntFunction<Engine.Cursor> open =
                keyspace -> engine.scan(Column.CHANGES, ChangeKey.from(keyspace, 0), ChangeKey.from(keyspace, end));
        var changes = new TreeMap<Integer, Engine.Cursor>();
        try {
            changes.put(KeyspaceId.CLIENTS, open.apply(KeyspaceId.CLIENTS));
            for (KeyspaceState module : publishedState.modules()) {
                changes.put(module.number(), open.apply(module.number()));
            }
            var audit = engine.scan(Column.META, MetaRows.auditKey(0), MetaRows.auditTo());
            return new StoreSnapshot(publishedState, isCompactionDone, changes, audit);
        } catch (RuntimeException e) {
            changes.values().forEach(Engine.Cursor::close);
            throw e;
        }
    }

    public AppliedPosition applied() {
        return publishedState.applied();
    }

    /// Returns the revision of the last compaction of the keys of clients, or -1 if there was none.
    public long compactedRevision() {
        return publishedState.compactedRevision();
    }

    /// Whether all compacted versions are deleted, except for deletions at the compacted revision.
    public boolean isCompactionDone() {
        return isCompactionDone;
    }

    /// Returns all leases, sorted by id.
    public List<GrantedLease> leases() {
        return publishedState.leaseList();
    }

    /// Returns whether a state machine module granted this lease for its own use. Requests of
    /// clients cannot refer to such a lease.
    public boolean isOfModule(GrantedLease lease) {
        var entry = publishedState.leases().get(LeaseEntry.keyOf(lease.id()));
        return entry != null && entry.isOfModule;
    }

    /// Returns the cluster's [io.althing.store.cluster.FeatureLevel].
    public int featureLevel() {
        return publishedState.membershipState().featureLevel();
    }

    /// Returns the time to which the deadlines in the data refer.
    public ClusterTime time() {
        return publishedState.time();
    }

    /// Returns the steady time as one value, for [StoreImporter#encodedTime].
    public byte[] encodedTime() {
        return TimeRows.encode(time());
    }

    public AuthState auth() {
        return publishedState.authState();
    }

    public SortedSet<MemberAlarm> alarms() {
        return publishedState.memberAlarms();
    }

    /// Returns the numbers of the member's state machine modules, in ascending order.
    public List<Integer> modules() {
        return publishedState.modules().stream().map(KeyspaceState::number).toList();
    }

    /// Whether a state machine module has any keys.
    public boolean hasKeys(int module) {
        return publishedState.modules().stream()
                .anyMatch(state -> state.number() == module && state.keys().size() > 0);
    }

    /// Passes every version in the given keyspace to the visitor, in the order in which they were
    /// written. Can be called only once for each keyspace. Needs as much memory as the changes of
    /// the largest revision.
    public void versions(int keyspace, Visitor visitor) throws IOException {
        chargedVersions(keyspace, (pair, isDelete, _) -> visitor.visit(pair, isDelete));
    }

    /// Passes every version in the given keyspace to the visitor, with the account that it is
    /// charged to. Each keyspace can be read only once.
    public void chargedVersions(int keyspace, ChargedVisitor visitor) throws IOException {
        var rows = changes.get(keyspace);
        if (rows == null) {
            throw new IllegalArgumentException("there is no state machine module " + keyspace);
        }
        var together = new TreeMap<Integer, byte[][]>();
        long revision = 0;
        while (rows.next()) {
            byte[] row = rows.key();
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

    /// Passes the records of the audit log to the visitor, the oldest first. Can be called only
    /// once.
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
