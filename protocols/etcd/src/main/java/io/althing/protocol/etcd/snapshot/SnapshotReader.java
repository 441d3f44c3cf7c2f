package io.althing.protocol.etcd.snapshot;

import com.google.protobuf.InvalidProtocolBufferException;
import io.althing.format.bolt.BoltBucket;
import io.althing.format.bolt.BoltCursor;
import io.althing.format.bolt.BoltFile;
import io.althing.node.recovery.SnapshotRestore;
import io.althing.store.StoreImporter;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.DeletedNames;
import io.althing.store.auth.User;
import io.althing.store.auth.UserRole;
import io.althing.store.cluster.AppliedPosition;
import io.althing.store.cluster.AuditRecord;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.ByteReader;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import io.althing.store.encoding.KeyspaceId;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Imports a database file of etcd 3.4 to 3.6 into a store. Members, alarms and the log position
/// are skipped, because they belong to the old cluster.
public final class SnapshotReader {
    /// The term before the first entry in the log of a restored cluster.
    private static final long FIRST_TERM = 1;

    /// Progress is reported after this many records.
    private static final int RECORDS_PER_PROGRESS = 512;

    private static final int MODULES_MAX = 255;

    private final Path path;
    private final BoltFile file;
    private final StoreImporter target;
    private final ReadProgress progress;
    private long lastRevision = 1;

    private SnapshotReader(Path path, BoltFile file, StoreImporter target, ReadProgress progress) {
        this.path = path;
        this.file = file;
        this.target = target;
        this.progress = progress;
    }

    /// A listener that is called repeatedly with the number of bytes read so far.
    public interface ReadProgress {
        ReadProgress NONE = (done, total) -> {};

        void read(long doneBytes, long totalBytes);
    }

    /// Options that make the restored store differ from the file.
    ///
    /// @param bumpRevision a number to add to the revision, so that no revision which clients may
    ///     have seen is used again
    /// @param isCompacted whether to mark all older revisions as compacted, so that watchers and
    ///     caches reload
    public record RestoreOptions(long bumpRevision, boolean isCompacted) {
        public static final RestoreOptions NONE = new RestoreOptions(0, false);
    }

    /// Returns the content of a snapshot as the initial state of a new cluster.
    public static SnapshotRestore.Content content(Path path, RestoreOptions restoreOptions, ReadProgress progress) {
        return (engine, configuration, founders) -> {
            StoreImporter target = new StoreImporter(engine);
            target.founders(founders);
            return read(path, target, restoreOptions, configuration, progress);
        };
    }

    /// Imports the file into the target, and finishes the import. Members that read the same file
    /// with the same options and the same configuration get the same state at the same log index.
    ///
    /// @throws IOException if the file is damaged or is not an etcd database. The target is then
    ///     unusable
    public static AppliedPosition read(
            Path path, StoreImporter target, RestoreOptions restoreOptions, byte[] configuration, ReadProgress progress)
            throws IOException {
        try (var file = BoltFile.open(path)) {
            var reader = new SnapshotReader(path, file, target, progress);
            try {
                return reader.read(restoreOptions, configuration);
            } catch (SnapshotException e) {
                throw reader.featureLevel() > FeatureLevel.NEWEST
                        ? new SnapshotException(path + " is from a newer Althing: restore it with that version")
                        : e;
            }
        } catch (InvalidProtocolBufferException e) {
            throw new SnapshotException(path + " is damaged: " + e.getMessage());
        }
    }

    private AppliedPosition read(RestoreOptions restoreOptions, byte[] configuration) throws IOException {
        var modules = modules();
        keys(bucket(path, file, BucketNames.KEY));
        for (var module : modules.entrySet()) {
            module(module.getKey(), module.getValue());
        }
        audit(file.root().bucket(BucketNames.ALTHING_AUDIT));
        long compacted = compactedRevision();
        long present = Math.addExact(Math.max(lastRevision, compacted), restoreOptions.bumpRevision);
        // Use the revision as the log index: the old cluster, or an empty one, is unlikely to be at the same index.
        long index = present;
        leases(index);
        target.auth(auth(path, file));
        target.featureLevel(featureLevel());
        time();
        return target.finish(
                FIRST_TERM, index, present, restoreOptions.isCompacted ? present : compacted, configuration);
    }

    /// Imports the steady time, so that all durations continue where the snapshot has left them.
    private void time() throws IOException {
        if (value(path, file, BucketNames.META, BucketNames.ALTHING_TIME) instanceof byte[] value) {
            try {
                target.encodedTime(value);
            } catch (IllegalArgumentException e) {
                throw new SnapshotException(path + " is damaged: its time cannot be read");
            }
        }
    }

    /// Returns the feature level of the data. The restored cluster must start with it, because the
    /// members raise a level only after all of them have started.
    private int featureLevel() throws IOException {
        byte[] value = value(path, file, BucketNames.META, BucketNames.ALTHING_FEATURE_LEVEL);
        if (value == null) {
            return FeatureLevel.FIRST;
        }
        long level = value.length == Long.BYTES ? ByteBuffer.wrap(value).getLong() : 0;
        if (level < FeatureLevel.FIRST || level > Byte.MAX_VALUE) {
            throw new SnapshotException(path + " is damaged: its feature level cannot be read");
        }
        return (int) level;
    }

    static BoltBucket bucket(Path path, BoltFile file, byte[] name) throws IOException {
        var boltBucket = file.root().bucket(name);
        if (boltBucket == null) {
            throw new SnapshotException(path + " is a bbolt file but not etcd's: it has no bucket "
                    + new String(name, StandardCharsets.UTF_8));
        }
        return boltBucket;
    }

    private void keys(BoltBucket boltBucket) throws IOException {
        var boltCursor = boltBucket.cursor();
        for (long count = 0; boltCursor.next(); count++) {
            if (count % RECORDS_PER_PROGRESS == 0) {
                progress.read(Math.min(file.readBytes(), file.sizeBytes()), file.sizeBytes());
            }
            var at = revisionKey(path, boltCursor.key());
            var record = io.etcd.jetcd.api.KeyValue.parseFrom(boltCursor.value());
            lastRevision = Math.max(lastRevision, at.revision());
            // Skip empty records. They only carry a revision, for example after a restore with a bumped revision.
            if (!record.getKey().isEmpty()) {
                target.version(KeyspaceId.CLIENTS, pair(at, record), at.isDelete(), AuthRecords.account(record));
            }
        }
    }

    /// Returns a cursor for each module that has data, positioned after the module's format entry.
    /// It checks the formats of all modules, so that nothing is imported from an incompatible file.
    private SortedMap<Integer, BoltCursor> modules() throws IOException {
        if (file.root().bucket(BucketNames.ALTHING_PROCEDURES) != null) {
            throw otherFormat();
        }
        var modules = new TreeMap<Integer, BoltCursor>();
        for (int module = 1; module <= MODULES_MAX; module++) {
            var boltBucket = file.root().bucket(BucketNames.module(module));
            if (boltBucket != null) {
                var boltCursor = boltBucket.cursor();
                if (!boltCursor.next()
                        || !Arrays.equals(boltCursor.key(), BucketNames.FORMAT)
                        || !Arrays.equals(boltCursor.value(), BucketNames.number(BucketNames.MODULE_FORMAT))) {
                    throw otherFormat();
                }
                modules.put(module, boltCursor);
            }
        }
        return modules;
    }

    private SnapshotException otherFormat() {
        return new SnapshotException(path + " was written by another build of Althing, and holds data of features"
                + " (such as locks, services or configuration) in a format that this build does not read:"
                + " restore it with that build, and copy the keys to a new cluster with"
                + " ctl get --prefix '' -o json and ctl import (docs/operate/upgrade.md)");
    }

    private void module(int number, BoltCursor boltCursor) throws IOException {
        while (boltCursor.next()) {
            var at = revisionKey(path, boltCursor.key());
            var record = io.etcd.jetcd.api.KeyValue.parseFrom(boltCursor.value());
            target.version(number, pair(at, record), at.isDelete(), AuthRecords.account(record));
        }
    }

    private void audit(@Nullable BoltBucket boltBucket) throws IOException {
        if (boltBucket == null) {
            return;
        }
        var boltCursor = boltBucket.cursor();
        while (boltCursor.next()) {
            try {
                target.audit(ByteBuffer.wrap(boltCursor.key()).getLong(), AuditRecord.decode(boltCursor.value()));
            } catch (IllegalArgumentException | BufferUnderflowException e) {
                throw new SnapshotException(path + " is damaged: a record of its audit log cannot be read");
            }
        }
    }

    static RevisionKey revisionKey(Path path, byte[] key) throws SnapshotException {
        var found = RevisionKey.decode(key);
        if (found == null) {
            throw new SnapshotException(
                    path + " is damaged: its bucket key has a key of " + key.length + " bytes that is not a revision");
        }
        return found;
    }

    private KeyValue pair(RevisionKey at, io.etcd.jetcd.api.KeyValue record) throws SnapshotException {
        var key = Bytes.wrap(record.getKey().toByteArray());
        if (at.isDelete() && at.revision() > 0) {
            return new KeyValue(key, 0, at.revision(), 0, Bytes.EMPTY, 0);
        }
        boolean isSound = !at.isDelete()
                && record.getModRevision() == at.revision()
                && record.getCreateRevision() > 0
                && record.getCreateRevision() <= record.getModRevision()
                && record.getVersion() > 0;
        if (!isSound) {
            throw new SnapshotException(
                    path + " is damaged: the record of revision " + at.revision() + " is inconsistent");
        }
        return new KeyValue(
                key,
                record.getCreateRevision(),
                record.getModRevision(),
                record.getVersion(),
                Bytes.wrap(record.getValue().toByteArray()),
                record.getLease());
    }

    /// Returns the compacted revision, or -1 if there was no compaction. An unfinished compaction
    /// counts as finished, because the import removes the remaining old versions.
    private long compactedRevision() throws IOException {
        return Math.max(compaction(BucketNames.SCHEDULED_COMPACTION), compaction(BucketNames.FINISHED_COMPACTION));
    }

    private long compaction(byte[] name) throws IOException {
        byte[] value = value(path, file, BucketNames.META, name);
        return value == null ? -1 : revisionKey(path, value).revision();
    }

    private static byte @Nullable [] value(Path path, BoltFile file, byte[] bucket, byte[] key) throws IOException {
        var boltCursor = bucket(path, file, bucket).cursor();
        while (boltCursor.next()) {
            if (Arrays.equals(boltCursor.key(), key)) {
                return boltCursor.value();
            }
        }
        return null;
    }

    private void leases(long index) throws IOException {
        var boltCursor = bucket(path, file, BucketNames.LEASE).cursor();
        while (boltCursor.next()) {
            var record = LeaseRecord.decode(boltCursor.value());
            var lease = record.lease();
            if (lease.id() == 0 || !lease.ttl().isPositive()) {
                throw new SnapshotException(path + " is damaged: lease " + Long.toHexString(lease.id())
                        + " has a TTL of " + lease.ttlSeconds() + " seconds");
            }
            target.lease(lease, record.isOfModule(), index);
        }
    }

    static AuthState auth(Path path, BoltFile file) throws IOException {
        byte[] enabled = value(path, file, BucketNames.AUTH, BucketNames.AUTH_ENABLED);
        byte[] revisionRow = value(path, file, BucketNames.AUTH, BucketNames.AUTH_REVISION);
        long revision = revisionRow == null || revisionRow.length != Long.BYTES
                ? AuthState.OFF.revision()
                : ByteBuffer.wrap(revisionRow).getLong();
        boolean isEnabled = enabled != null && enabled.length == 1 && enabled[0] == 1;
        var users = new TreeMap<String, User>();
        var boltCursor = bucket(path, file, BucketNames.AUTH_USERS).cursor();
        while (boltCursor.next()) {
            var user = AuthRecords.user(boltCursor.value(), revision);
            users.put(user.name(), user);
        }
        var userRoles = new TreeMap<String, UserRole>();
        boltCursor = bucket(path, file, BucketNames.AUTH_ROLES).cursor();
        while (boltCursor.next()) {
            var userRole = AuthRecords.role(boltCursor.value());
            userRoles.put(userRole.name(), userRole);
        }
        var root = users.get(User.ROOT);
        if (isEnabled && (root == null || !root.roles().contains(UserRole.ROOT))) {
            throw new SnapshotException(path + " is damaged: auth is enabled, but no user root has the role root");
        }
        var deleted = new TreeMap<String, Long>();
        if (value(path, file, BucketNames.AUTH, BucketNames.ALTHING_DELETED_NAMES) instanceof byte[] names) {
            for (var in = new ByteReader(names); in.remaining() > 0; ) {
                deleted.put(in.readText(), in.readLong());
            }
        }
        byte[] personDeleted = value(path, file, BucketNames.AUTH, BucketNames.ALTHING_PERSON_DELETED);
        // The key that signs tokens is not part of a snapshot: the first login creates a new one.
        return new AuthState(isEnabled, revision, Bytes.EMPTY, users, userRoles)
                .with(new DeletedNames(deleted))
                .withPersonDeletedAt(personDeleted == null ? 0 : new ByteReader(personDeleted).readLong());
    }
}
