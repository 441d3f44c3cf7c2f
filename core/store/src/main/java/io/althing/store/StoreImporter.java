package io.althing.store;

import io.althing.store.auth.AuthState;
import io.althing.store.cluster.AppliedPosition;
import io.althing.store.cluster.AuditRecord;
import io.althing.store.cluster.MemberRecord;
import io.althing.store.cluster.MembershipState;
import io.althing.store.command.GrantedLease;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import io.althing.store.data.StoreInvariant;
import io.althing.store.encoding.AuthRows;
import io.althing.store.encoding.ChangeRows;
import io.althing.store.encoding.KeyspaceId;
import io.althing.store.encoding.MembershipRows;
import io.althing.store.encoding.MetaRows;
import io.althing.store.encoding.RollingHash;
import io.althing.store.encoding.TimeRows;
import io.althing.store.engine.Column;
import io.althing.store.engine.Engine;
import io.althing.store.engine.ReportingEngine;
import io.althing.store.index.StoreIndex;
import io.althing.store.index.StoreOptions;
import io.althing.store.keyspace.KeyspaceImporter;
import io.althing.store.module.ClusterTime;
import io.althing.store.module.EntryTime;
import io.althing.store.watch.KeyChange;
import java.util.Collection;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Fills an empty engine with an imported state and its history, for example during a restore. The
/// same input produces the same state and the same state hash on every machine.
///
/// First add the versions of each keyspace in the order of their revisions. They may include
/// compacted versions that were not yet deleted. Then add leases, users and the rest, and call
/// [#finish], with which the import takes effect.
public final class StoreImporter {
    private static final int BATCH_BYTES = 4 << 20;

    private final Engine engine;
    private final StoreIndex storeIndex;
    private final RollingHash hash = new RollingHash(0);
    private final ByteWriter scratch = new ByteWriter(1024);

    /// The importer of each keyspace, by keyspace number.
    private final TreeMap<Integer, KeyspaceImporter> keyspaces = new TreeMap<>();

    private Engine.Batch batch;
    private long batchBytes;
    private int level;

    public StoreImporter(Engine engine) {
        this(engine, StoreOptions.DEFAULT);
    }

    public StoreImporter(Engine engine, StoreOptions options) {
        StoreInvariant.check(
                engine.get(Column.META, MetaRows.stateKey()) == null, "a state is imported into an empty engine only");
        this.engine = engine;
        this.storeIndex = new StoreIndex(new ReportingEngine(engine), options);
        this.batch = engine.newBatch();
    }

    /// Adds a version of a client's key. Its revision must not be lower than that of the previous
    /// version.
    ///
    /// @param pair the version; of a deletion, only the key and the revision are used
    public void version(KeyValue pair, boolean isDelete) {
        version(KeyspaceId.CLIENTS, pair, isDelete);
    }

    /// Adds a version of a key to the given keyspace. Its revision must not be lower than that of
    /// the previous version there.
    public void version(int keyspace, KeyValue pair, boolean isDelete) {
        version(keyspace, pair, isDelete, 0);
    }

    /// Adds a version of a key, and charges it to a user.
    ///
    /// @param account the user's [io.althing.store.auth.User#account], or 0 for none
    public void version(int keyspace, KeyValue pair, boolean isDelete, long account) {
        keyspaces
                .computeIfAbsent(
                        keyspace, number -> new KeyspaceImporter(storeIndex.keyspace(number), hash, this::write))
                .version(pair, isDelete, account);
        if (storeIndex.isCheckpointDue(false)) {
            // This checkpoint only frees pages. Its revision is never read, because `finish` replaces it.
            checkpointIndex(0);
        }
    }

    /// Writes a checkpoint, and deletes the replaced pages at once, because an import has no
    /// readers.
    private void checkpointIndex(long revision) {
        storeIndex.checkpoint(revision, 0, level);
        while (storeIndex.hasPagesToDelete(Long.MAX_VALUE)) {
            storeIndex.deleteSomePages(Long.MAX_VALUE);
        }
    }

    private void write(int keyspace, KeyChange keyChange, int place, long milestone) {
        ChangeRows.write(batch, keyspace, keyChange, place, milestone, Bytes.EMPTY, scratch);
        storeIndex.oldVersions().add(keyspace, keyChange.previous());
        wrote(keyChange.pair().key().length() + keyChange.pair().value().length());
    }

    /// Adds a lease, with its full time to live.
    ///
    /// @param isOfModule see [StoreSnapshot#isOfModule]
    /// @param index the log index of the imported state
    public void lease(GrantedLease lease, boolean isOfModule, long index) {
        byte[] row = new MetaRows.LeaseRow(lease.id(), lease.ttl().toMillis(), index, isOfModule, lease.owner())
                .encode(scratch);
        put(Column.META, MetaRows.leaseKey(lease.id()), row);
        hash.addLease(lease.id(), lease.ttl().toMillis(), lease.owner());
    }

    /// Sets the users and roles. Call it at most once.
    public void auth(AuthState authState) {
        AuthRows.differences(AuthState.OFF, authState, this::meta);
    }

    /// Sets the initial members of the new cluster. Call it at most once.
    public void founders(Collection<MemberRecord> founders) {
        MembershipRows.differences(MembershipState.NONE, MembershipState.of(founders), this::meta);
    }

    /// Sets the feature level of the imported data. Call it at most once.
    public void featureLevel(int level) {
        this.level = level;
        MembershipRows.differences(MembershipState.NONE, MembershipState.NONE.raisedTo(level), this::meta);
    }

    /// Sets the steady time to which the imported deadlines refer. Call it at most once.
    public void time(ClusterTime time) {
        TimeRows.differences(ClusterTime.of(EntryTime.of(0)), time, this::meta);
    }

    /// Sets the steady time from the result of [StoreSnapshot#encodedTime].
    ///
    /// @throws IllegalArgumentException if the value is damaged
    public void encodedTime(byte[] value) {
        time(TimeRows.decode(value));
    }

    /// Adds a record to the audit log. Add the records in the order of their sequence numbers
    /// (`place`).
    public void audit(long place, AuditRecord record) {
        StoreInvariant.check(place > 0, "records of the audit log are counted from 1 on");
        meta(MetaRows.auditKey(place), record.encode());
    }

    private void meta(byte[] key, byte @Nullable [] row) {
        if (row != null) {
            put(Column.META, key, row);
            hash.add(key);
            hash.add(row);
        }
    }

    /// Completes the import and makes the state durable. The keyspaces of modules count as
    /// compacted at the current revision, so that their watchers read the imported state.
    ///
    /// @param present the current revision of the state, which must not be lower than that of any
    ///     version
    /// @param compactedRevision the compacted revision of the keys of clients, or -1 if there was
    ///     none
    /// @param configuration the encoded Raft configuration, as in [Store#configuration]
    public AppliedPosition finish(long term, long index, long present, long compactedRevision, byte[] configuration) {
        long newest = PublishedState.FIRST_REVISION;
        for (KeyspaceImporter keyspace : keyspaces.values()) {
            keyspace.endRevision();
            newest = Math.max(newest, keyspace.revision());
        }
        StoreInvariant.check(present >= newest, "no version is newer than the state");
        StoreInvariant.check(compactedRevision <= present, "no future revision is compacted");
        checkpointIndex(present);
        hash.add(present);
        hash.add(compactedRevision);
        hash.add(index);
        for (int module : keyspaces.tailMap(KeyspaceId.CLIENTS, false).keySet()) {
            meta(MetaRows.compactedRevisionKey(module), MetaRows.revisionRow(present));
        }
        storeIndex.oldVersions().writeTo(batch);
        put(Column.META, MetaRows.configurationKey(), configuration);
        var state = new MetaRows.State(term, index, present, compactedRevision, hash.value(), 0);
        put(Column.META, MetaRows.stateKey(), state.encode(scratch));
        drain();
        engine.flush();
        return new AppliedPosition(term, index, present, hash.value(), 0, configuration);
    }

    private void put(Column column, byte[] key, byte[] value) {
        batch.put(column, key, value);
        wrote(key.length + value.length);
    }

    private void wrote(int bytes) {
        batchBytes += bytes;
        if (batchBytes >= BATCH_BYTES) {
            drain();
        }
    }

    private void drain() {
        engine.write(batch);
        batch = engine.newBatch();
        batchBytes = 0;
    }
}
