package io.althing.store.keyspace;

import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.encoding.ChangeRecord;
import io.althing.store.encoding.ChangeRows;
import io.althing.store.keyspace.HistoryRows.Deletion;
import io.althing.store.watch.KeyChange;
import io.althing.store.watch.RevisionChanges;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Shows the unpublished revisions of clients' keys as the rows that they will become. It is valid
/// until the next publication or compaction.
final class PendingHistory implements HistoryRows.Unpublished {
    private final PendingKeyspace keyspace;
    private final long compactedRevision;
    private final TreeSet<Deletion> deletions = new TreeSet<>();

    /// How many of the pending revisions are in [#deletions].
    private int indexed;

    PendingHistory(PendingKeyspace keyspace, long compactedRevision) {
        this.keyspace = keyspace;
        this.compactedRevision = compactedRevision;
    }

    @Override
    public @Nullable ChangeRecord change(byte[] key, long revision) {
        if (revision <= keyspace.publishedRevision()) {
            return null;
        }
        KeyChange change = keyspace.pendingChange(Bytes.wrap(key), revision);
        long milestone = keyspace.pendingMilestone(change);
        return ChangeRecord.decodeHead(
                ChangeRecord.put(change, 0, milestone, new ByteWriter(ChangeRecord.MAX_HEAD_BYTES)));
    }

    @Override
    public @Nullable Deletion deletionFrom(Deletion position) {
        for (List<RevisionChanges> pending = keyspace.pending(); indexed < pending.size(); indexed++) {
            long revision = pending.get(indexed).revision();
            for (KeyChange change : pending.get(indexed).keyChanges()) {
                if (revision > compactedRevision && ChangeRows.endsLife(change)) {
                    deletions.add(new Deletion(change.pair().key().array(), revision, change.previousRevision()));
                }
                keyspace.budget().reportProgress();
            }
        }
        return deletions.ceiling(position);
    }

    @Override
    public long compactedRevision() {
        return compactedRevision;
    }
}
