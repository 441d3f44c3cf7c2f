package io.althing.protocol.etcd.snapshot;

import io.althing.format.bolt.BoltWriter;
import io.althing.platform.grpc.ByteStrings;
import io.althing.store.StoreSnapshot;
import io.althing.store.auth.User;
import io.althing.store.auth.UserRole;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.cluster.MemberAlarm;
import io.althing.store.command.GrantedLease;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.KeyValue;
import io.althing.store.encoding.KeyspaceId;
import io.etcd.jetcd.api.AlarmMember;
import io.etcd.jetcd.api.AlarmType;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;

/// Writes a snapshot of the store as an etcd database file. It needs enough memory for the changes
/// of the largest revision.
///
/// The members are omitted, because a restore creates a new cluster. The cluster version is omitted
/// too: etcd 3.4 and later accept a database without it.
public final class SnapshotWriter {
    /// Version of etcd's database format. etcd before 3.6 ignores it.
    public static final String STORAGE_VERSION = "3.6.0";

    private static final int CORRUPT = 2;

    private final StoreSnapshot storeSnapshot;
    private final BoltWriter out;
    private final BooleanSupplier isCancelled;

    /// The revision of the last written change. `place` is the index of that change within its
    /// revision.
    private long revision;

    private long place;

    private SnapshotWriter(StoreSnapshot storeSnapshot, BoltWriter out, BooleanSupplier isCancelled) {
        this.storeSnapshot = storeSnapshot;
        this.out = out;
        this.isCancelled = isCancelled;
    }

    /// Writes the snapshot to a new file. If this fails, the caller must delete the file.
    ///
    /// @param isCancelled checked regularly. If it returns true, a [CancellationException] is
    ///     thrown
    public static void write(StoreSnapshot storeSnapshot, Path file, BooleanSupplier isCancelled) throws IOException {
        try (var out = BoltWriter.create(file, BoltWriter.DEFAULT_PAGE_BYTES)) {
            var writer = new SnapshotWriter(storeSnapshot, out, isCancelled);
            // Buckets must be written in the order of their names.
            writer.alarms();
            writer.audit();
            writer.modules();
            writer.auth();
            out.bucket(BucketNames.CLUSTER);
            out.bucket(BucketNames.KEY);
            writer.keys();
            writer.leases();
            out.bucket(BucketNames.MEMBERS);
            out.bucket(BucketNames.MEMBERS_REMOVED);
            writer.meta();
            out.finish();
        }
    }

    private void refuseIfCancelled() {
        if (isCancelled.getAsBoolean()) {
            throw new CancellationException("the snapshot was cancelled");
        }
    }

    private static byte[] record(KeyValue pair, long account) {
        var record = io.etcd.jetcd.api.KeyValue.newBuilder().setKey(ByteStrings.toByteString(pair.key()));
        if (pair.version() > 0) {
            record.setCreateRevision(pair.createRevision())
                    .setModRevision(pair.modRevision())
                    .setVersion(pair.version())
                    .setValue(ByteStrings.toByteString(pair.value()))
                    .setLease(pair.lease());
        }
        if (account != 0) {
            record.setUnknownFields(AuthRecords.account(account));
        }
        return record.build().toByteArray();
    }

    /// Writes all versions of the clients' keys. The changes of one revision are numbered in the
    /// order in which they were made.
    private void keys() throws IOException {
        storeSnapshot.chargedVersions(KeyspaceId.CLIENTS, this::version);
        // Readers take the store's revision from the last record. If no client key has that revision, add an empty
        // record with it, as etcd's `--bump-revision` does.
        long present = storeSnapshot.applied().revision();
        if (present > revision) {
            out.put(new RevisionKey(present, 0, false).encode(), new byte[0]);
        }
    }

    private void version(KeyValue pair, boolean isDelete, long account) throws IOException {
        refuseIfCancelled();
        place = pair.modRevision() == revision ? place + 1 : 0;
        revision = pair.modRevision();
        out.put(new RevisionKey(revision, place, isDelete).encode(), record(pair, account));
    }

    private void alarms() throws IOException {
        out.bucket(BucketNames.ALARM);
        SortedMap<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);
        for (MemberAlarm memberAlarm : storeSnapshot.alarms()) {
            int type = switch (memberAlarm.kind()) {
                case NO_SPACE, QUOTA_FULL -> AlarmType.NOSPACE_VALUE;
                case CORRUPT -> CORRUPT;
                case DIVERGED, DISK_FULL -> AlarmType.NONE_VALUE;
            };
            if (type == AlarmType.NONE_VALUE) {
                continue;
            }
            var row =
                    AlarmMember.newBuilder().setMemberID(memberAlarm.memberId()).setAlarmValue(type);
            rows.put(row.build().toByteArray(), new byte[0]);
        }
        put(rows);
    }

    private void audit() throws IOException {
        List<byte[][]> rows = new ArrayList<>();
        storeSnapshot.audit((place, record) -> rows.add(new byte[][] {BucketNames.number(place), record}));
        if (rows.isEmpty()) {
            return;
        }
        out.bucket(BucketNames.ALTHING_AUDIT);
        for (byte[][] row : rows) {
            out.put(row[0], row[1]);
        }
    }

    /// Writes one bucket for each state machine module that has keys. etcd ignores these buckets.
    private void modules() throws IOException {
        for (int module : storeSnapshot.modules()) {
            if (storeSnapshot.hasKeys(module)) {
                out.bucket(BucketNames.module(module));
                out.put(BucketNames.FORMAT, BucketNames.number(BucketNames.MODULE_FORMAT));
                revision = 0;
                storeSnapshot.chargedVersions(module, this::version);
            }
        }
        revision = 0;
    }

    private void auth() throws IOException {
        var authState = storeSnapshot.auth();
        out.bucket(BucketNames.AUTH);
        if (!authState.deletedNames().millis().isEmpty()) {
            var names = new ByteWriter(256);
            authState
                    .deletedNames()
                    .millis()
                    .forEach((name, millis) -> names.writeText(name).writeLong(millis));
            out.put(BucketNames.ALTHING_DELETED_NAMES, names.toByteArray());
        }
        if (authState.personDeletedMillis() != 0) {
            out.put(BucketNames.ALTHING_PERSON_DELETED, BucketNames.number(authState.personDeletedMillis()));
        }
        out.put(BucketNames.AUTH_ENABLED, new byte[] {(byte) (authState.isEnabled() ? 1 : 0)});
        out.put(BucketNames.AUTH_REVISION, BucketNames.number(authState.revision()));
        out.bucket(BucketNames.AUTH_ROLES);
        SortedMap<byte[], byte[]> roles = new TreeMap<>(Arrays::compareUnsigned);
        for (UserRole userRole : authState.roles().values()) {
            roles.put(BucketNames.name(userRole.name()), AuthRecords.encode(userRole));
        }
        put(roles);
        out.bucket(BucketNames.AUTH_USERS);
        SortedMap<byte[], byte[]> users = new TreeMap<>(Arrays::compareUnsigned);
        for (User user : authState.users().values()) {
            users.put(BucketNames.name(user.name()), AuthRecords.encode(user));
        }
        put(users);
    }

    private void put(SortedMap<byte[], byte[]> rows) throws IOException {
        for (var row : rows.entrySet()) {
            out.put(row.getKey(), row.getValue());
        }
    }

    private void leases() throws IOException {
        out.bucket(BucketNames.LEASE);
        for (GrantedLease lease : storeSnapshot.leases()) {
            out.put(BucketNames.number(lease.id()), new LeaseRecord(lease, storeSnapshot.isOfModule(lease)).encode());
        }
    }

    private void meta() throws IOException {
        out.bucket(BucketNames.META);
        if (storeSnapshot.featureLevel() > FeatureLevel.FIRST) {
            out.put(BucketNames.ALTHING_FEATURE_LEVEL, BucketNames.number(storeSnapshot.featureLevel()));
        }
        if (storeSnapshot.time().isSteady()) {
            out.put(BucketNames.ALTHING_TIME, storeSnapshot.encodedTime());
        }
        out.put(
                BucketNames.CONSISTENT_INDEX,
                BucketNames.number(storeSnapshot.applied().index()));
        if (storeSnapshot.compactedRevision() >= 0) {
            byte[] compacted = new RevisionKey(storeSnapshot.compactedRevision(), 0, false).encode();
            if (storeSnapshot.isCompactionDone()) {
                out.put(BucketNames.FINISHED_COMPACTION, compacted);
            }
            // A restore finishes a compaction that is still in progress.
            out.put(BucketNames.SCHEDULED_COMPACTION, compacted);
        }
        out.put(BucketNames.STORAGE_VERSION, BucketNames.name(STORAGE_VERSION));
        out.put(BucketNames.TERM, BucketNames.number(storeSnapshot.applied().term()));
    }
}
