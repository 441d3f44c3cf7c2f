package io.althing.store.keyspace;

import io.althing.store.data.ByteReader;
import io.althing.store.encoding.KeyspaceId;
import io.althing.store.encoding.MetaRows;
import io.althing.store.engine.Column;
import io.althing.store.engine.Engine;
import java.util.Arrays;

/// The revision of the last compaction of each keyspace. No older revision of that keyspace can be
/// read or watched. Immutable.
public final class CompactedRevisions {
    /// The value for a keyspace that was never compacted.
    public static final long NEVER = -1;

    private final long[] byKeyspace;

    private CompactedRevisions(long[] byKeyspace) {
        this.byKeyspace = byKeyspace;
    }

    /// Reads the revisions of all keyspaces from the engine, including those whose module is not installed.
    ///
    /// @param ofClients the compacted revision of the keys of clients
    public static CompactedRevisions load(Engine engine, long ofClients) {
        long[] revisions = new long[KeyspaceId.MAX + 1];
        Arrays.fill(revisions, NEVER);
        revisions[KeyspaceId.CLIENTS] = ofClients;
        for (int module = KeyspaceId.CLIENTS + 1; module <= KeyspaceId.MAX; module++) {
            if (engine.get(Column.META, MetaRows.compactedRevisionKey(module)) instanceof byte[] row) {
                revisions[module] = new ByteReader(row).readLong();
            }
        }
        return new CompactedRevisions(revisions);
    }

    public long of(int keyspace) {
        return byKeyspace[keyspace];
    }

    public CompactedRevisions with(int keyspace, long revision) {
        long[] revisions = byKeyspace.clone();
        revisions[keyspace] = revision;
        return new CompactedRevisions(revisions);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof CompactedRevisions that && Arrays.equals(byKeyspace, that.byKeyspace);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(byKeyspace);
    }
}
