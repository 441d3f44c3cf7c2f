package io.althing.feature.kubernetes.state;

import static io.althing.feature.kubernetes.state.ObjectTables.DELETIONS;
import static io.althing.feature.kubernetes.state.ObjectTables.OBJECTS;

import io.althing.platform.state.Refusal;
import io.althing.platform.state.RefusalException;
import io.althing.store.data.Bytes;
import io.althing.store.module.KeyspaceView;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Reads objects as they were at earlier revisions, from a snapshot of the state. A read of a
/// revision that has been compacted is refused with `OUT_OF_RANGE`.
///
/// @param compactedRevision the revision up to which the store has been compacted
public record PastObjects(KeyspaceView keys, long compactedRevision) {
    /// A batch of objects from a list.
    ///
    /// @param last the last key that was examined, after which the list continues; null at the end
    ///     of the list
    public record Batch(
            List<ObjectVersion> objects, @Nullable StoredKey last) {}

    /// One change in the history of an object: the write of a version, or its deletion.
    ///
    /// @param deletion the deletion of `version`; null if this change wrote it
    public record Change(ObjectVersion version, @Nullable ObjectDeletion deletion) {
        public long revision() {
            return deletion == null ? version.revision() : deletion.revision();
        }
    }

    /// Returns the first revision that can be listed.
    public long oldestRevision() {
        return Math.max(compactedRevision, ObjectMark.FORGOTTEN.revision(keys));
    }

    /// Returns the next batch of a list at a revision.
    ///
    /// @param revision the revision to read; it must not be newer than the snapshot
    /// @param bytesMax the batch ends once its objects have reached this size
    public Batch list(ObjectScope scope, @Nullable StoredKey after, long revision, int countMax, int bytesMax) {
        if (revision < oldestRevision()) {
            throw compacted();
        }
        List<StoredKey> present = scope.in(OBJECTS, after).keys(keys, countMax + 1);
        var candidates = new TreeMap<Bytes, StoredKey>();
        present.forEach(key -> candidates.put(OBJECTS.bytesOf(key), key));
        if (revision < keys.revision()) {
            var deleted = scope.in(DELETIONS, after);
            (present.size() > countMax ? deleted.through(present.getLast()) : deleted)
                    .scan(keys)
                    .filter(row -> row.modRevision() > revision)
                    .limit(countMax + 1)
                    .forEach(row -> candidates.put(OBJECTS.bytesOf(row.key()), row.key()));
        }
        var objects = new ArrayList<ObjectVersion>();
        StoredKey last = null;
        int examined = 0;
        long bytes = 0;
        for (StoredKey key : candidates.values()) {
            if (examined++ == countMax || bytes >= bytesMax) {
                return new Batch(objects, last);
            }
            last = key;
            if (at(key, revision) instanceof ObjectVersion version) {
                objects.add(version);
                bytes += version.content().sizeBytes();
            }
        }
        return new Batch(objects, null);
    }

    /// Returns an object as it was at a revision; null if it did not exist.
    public @Nullable ObjectVersion at(StoredKey key, long revision) {
        Change change = lastChange(key, revision);
        return change == null || change.deletion != null ? null : change.version;
    }

    /// Returns the changes of an object up to a revision that are not compacted, the newest first.
    public List<Change> history(StoredKey key, long revision, int countMax, int bytesMax) {
        var changes = new ArrayList<Change>();
        long bytes = 0;
        try {
            for (Change change = lastChange(key, revision);
                    change != null && changes.size() < countMax && bytes < bytesMax;
                    change = before(change)) {
                changes.add(change);
                bytes += change.version.content().sizeBytes();
            }
        } catch (RefusalException _) {
            // The older changes have been compacted, so the history ends here.
        }
        return changes;
    }

    private @Nullable Change lastChange(StoredKey key, long revision) {
        ObjectVersion latest = ObjectVersion.latest(keys, key);
        Change change = latest != null ? new Change(latest, null) : deleted(key, DELETIONS.get(keys, key), revision);
        while (change != null && change.revision() > revision) {
            change = change.deletion == null && change.version.object().previousDeletion() != null
                    ? deleted(key, change.version.object().previousDeletion(), revision)
                    : before(change);
        }
        return change;
    }

    /// Returns the change for a deletion. Returns null if the deletion is compacted and not after
    /// `revision`, because the object then simply does not exist.
    private @Nullable Change deleted(StoredKey key, @Nullable ObjectDeletion deletion, long revision) {
        if (deletion == null || deletion.revision() <= compactedRevision && deletion.revision() <= revision) {
            return null;
        }
        return new Change(version(key, deletion.lastRevision(), deletion.revision()), deletion);
    }

    private @Nullable Change before(Change change) {
        ObjectVersion version = change.version;
        if (change.deletion != null) {
            return new Change(version, null);
        }
        StoredObject object = version.object();
        if (object.previousDeletion() != null) {
            return deleted(version.key(), object.previousDeletion(), version.revision());
        }
        return object.previousRevision() == 0
                ? null
                : new Change(version(version.key(), object.previousRevision(), version.revision()), null);
    }

    /// Returns a version that was replaced or deleted at `endRevision`. A compacted version is
    /// refused even if it is still on disk, because members remove such versions at different times
    /// and must give the same answer.
    public ObjectVersion version(StoredKey key, long revision, long endRevision) {
        ObjectVersion version =
                endRevision <= compactedRevision ? null : ObjectVersion.of(OBJECTS.version(keys, key, revision));
        if (version == null) {
            throw compacted();
        }
        return version;
    }

    private static RefusalException compacted() {
        return Refusal.Kind.OUT_OF_RANGE.because("the revision is compacted");
    }
}
