package io.althing.store.keyspace;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import io.althing.store.encoding.ChangeKey;
import io.althing.store.encoding.ChangeRecord;
import io.althing.store.engine.Column;
import io.althing.store.engine.Engine;
import io.althing.store.watch.ChangeHistory;
import io.althing.store.watch.KeyChange;
import io.althing.store.watch.RevisionChanges;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Reads the past changes of one keyspace from the engine, for watchers that have fallen behind.
///
/// @param published returns the last published revision
/// @param compacted returns the revision of the last compaction, or -1 if there was none
public record KeyspaceHistory(
        Engine engine, VersionReader versionReader, int keyspace, LongSupplier published, LongSupplier compacted)
        implements ChangeHistory {
    @Override
    public long revision() {
        return published.getAsLong();
    }

    @Override
    public long compactedRevision() {
        return compacted.getAsLong();
    }

    @Override
    public @Nullable Window changes(long fromRevision, long toRevision, Predicate<Bytes> matches, int maxBytes) {
        var found = new ArrayList<RevisionChanges>();
        var together = new TreeMap<Integer, KeyChange>();
        long revision = 0;
        long next = toRevision;
        long bytes = 0;
        byte[] from = ChangeKey.from(keyspace, Math.max(0, fromRevision));
        try (var cursor = engine.scan(Column.CHANGES, from, ChangeKey.from(keyspace, toRevision))) {
            while (cursor.next()) {
                byte[] row = cursor.key();
                if (ChangeKey.revision(row) != revision) {
                    add(found, revision, together);
                    revision = ChangeKey.revision(row);
                    if (bytes >= maxBytes && !found.isEmpty()) {
                        next = revision;
                        break;
                    }
                }
                var key = Bytes.wrap(ChangeKey.userKey(row));
                if (matches.test(key)) {
                    byte[] record = cursor.value();
                    var head = ChangeRecord.decodeHead(record);
                    together.put(head.subRevision(), change(head, key, revision, record));
                    bytes += key.length() + head.valueBytes();
                }
            }
        }
        add(found, revision, together);
        // Check after the scan, because a compaction may have deleted rows before the scan reached them.
        return fromRevision < compactedRevision() ? null : new Window(found, next);
    }

    /// Moves the collected changes of one revision to `found`, in the order in which they happened.
    private static void add(List<RevisionChanges> found, long revision, TreeMap<Integer, KeyChange> together) {
        if (!together.isEmpty()) {
            found.add(new RevisionChanges(revision, List.copyOf(together.values())));
            together.clear();
        }
    }

    private static KeyChange change(ChangeRecord head, Bytes key, long revision, byte[] record) {
        return head.isDelete()
                ? KeyChange.delete(key, revision, head.previous())
                : new KeyChange(false, head.pair(key, revision, record), head.previous(), head.account());
    }

    @Override
    public @Nullable KeyValue pair(Bytes key, long modRevision) {
        return versionReader.pair(key, modRevision);
    }
}
