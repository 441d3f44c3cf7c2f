package io.althing.feature.keys.state;

import io.althing.platform.state.Refusal;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.module.Workspace;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides whether a transaction over ordinary keys commits. Its writes follow in the same batch.
///
/// The first transaction that commits a write to a key wins, which gives snapshot isolation. If all
/// reads still hold too, the transaction is equivalent to one that runs entirely at its commit,
/// which makes it serializable.

final class OrdinaryCommit {

    private OrdinaryCommit() {}

    static KeysResponse apply(Workspace keys, KeysOperation.CommitOrdinary commit) {
        if (commit.digest() != 0
                && KeyOutcomes.ending(keys, commit.transaction(), commit.user()) instanceof KeysTables.Ending first
                && first.digest() == commit.digest()) {
            return new KeysResponse.Repeated(first.revision());
        }
        KeyOutcomes.requireRunning(keys, commit.transaction(), commit.user());
        if (commit.snapshot() < 0 || commit.snapshot() > keys.revision()) {
            throw Refusal.Kind.INVALID_ARGUMENT.because(
                    "the snapshot is not a revision of this cluster: send the snapshot that a" + " read has returned");
        }
        boolean hasLocks = !KeysTables.OPEN.all().isEmpty(keys);
        boolean ownsLocks = hasLocks && !KeyLocks.isOfOtherUser(keys, commit.transaction(), commit.user());
        for (List<Bytes> written : List.of(commit.puts(), commit.deletes())) {
            for (Bytes key : written) {
                var name = new KeyName(false, key);
                if (hasLocks
                        && KeysTables.HOLDERS.get(keys, name) instanceof TxId holder
                        && !(ownsLocks && holder.equals(commit.transaction()))) {
                    return new KeysResponse.Conflict(name, true);
                }
                if (commit.snapshot() != 0 && lastChange(keys, key) > commit.snapshot()) {
                    return new KeysResponse.Conflict(name, false);
                }
            }
        }
        if (changedRead(keys, commit.reads(), commit.snapshot()) instanceof Bytes key) {
            return new KeysResponse.Conflict(new KeyName(false, key), false);
        }
        commit.deletes().forEach(key -> Deletions.record(keys, key));
        if (ownsLocks) {
            KeyLocks.release(keys, commit.transaction());
        }
        return KeyOutcomes.record(
                keys, commit.transaction(), commit.user(), new KeysTables.Ending(keys.nextRevision(), commit.digest()));
    }

    /// Returns the revision of the last change of a key. A deleted key leaves no row that the state
    /// machine can read, so for a missing key this returns the last deletion of any key in the same
    /// hash bucket.
    private static long lastChange(Workspace keys, Bytes key) {
        long revision = revisionOf(keys, key);
        return revision == 0 ? Deletions.revisionOf(keys, key) : revision;
    }

    private static long revisionOf(Workspace keys, Bytes key) {
        List<KeyValue> found = keys.clientKeys(KeyRange.single(key), 1);
        return found.isEmpty() ? 0 : found.getFirst().modRevision();
    }

    /// Validates the reads. Returns a key that has changed, or the start of a range whose number of
    /// keys has changed, or null if all reads still hold.
    private static @Nullable Bytes changedRead(Workspace keys, ReadSet reads, long snapshot) {
        for (ReadSet.Point point : reads.points()) {
            if (revisionOf(keys, point.key()) != point.revision()) {
                return point.key();
            }
        }
        for (ReadSet.Span span : reads.spans()) {
            List<KeyValue> pairs = keys.clientKeys(span.range(), span.count() + 1);
            for (KeyValue pair : pairs) {
                if (pair.modRevision() > snapshot) {
                    return pair.key();
                }
            }
            if (pairs.size() != span.count()) {
                return span.from();
            }
        }
        return null;
    }
}
