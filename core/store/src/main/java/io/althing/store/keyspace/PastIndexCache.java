package io.althing.store.keyspace;

import io.althing.store.command.MemoryBudget;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.encoding.ChangeKey;
import io.althing.store.encoding.ChangeRecord;
import io.althing.store.encoding.KeyspaceId;
import io.althing.store.engine.Column;
import io.althing.store.engine.Engine;
import io.althing.store.module.VersionCompactedException;
import io.althing.store.tree.Tree;
import io.althing.store.tree.TreeEditor;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Caches the index of clients' keys as it was at a few past revisions. This speeds up paginated
/// reads, which read all pages at the revision of the first page. Thread-safe.
///
/// A past index is built from the current one by undoing the later changes, so the two share all
/// unchanged entries. The cost of a page then depends only on what it returns. Without the cache,
/// each page would scan the history of the whole range.
public final class PastIndexCache {
    /// The maximum number of cached indexes, and so of paginated reads at different revisions that
    /// profit at the same time.
    private static final int CACHED_MAX = 4;

    /// The maximum number of changes to undo for one index. Undoing a change costs one read of
    /// about 5 us.
    private static final long UNDONE_CHANGES_MAX = 16_384;

    /// The limit for the heap of the pages that one past index does not share with the current one.
    private static final long CHANGED_BYTES_MAX = 4 << 20;

    /// A cached index is dropped when it is this many revisions old, because it then shares little
    /// with the current index.
    private static final long BEHIND_MAX = 32_768;

    private static final int CANCEL_CHECK_EVERY = 256;

    private record Held(long revision, Tree<KeyEntry> keys) {}

    private final Engine engine;

    /// The cached indexes, the newest first. Two readers may build the index of the same revision
    /// at once; only one copy is kept.
    private volatile List<Held> held = List.of();

    public PastIndexCache(Engine engine) {
        this.engine = engine;
    }

    /// Returns the index at a past revision, from the cache or newly built.
    ///
    /// @param present the index at a later revision
    /// @param presentRevision the revision of `present`
    /// @param revision the past revision, which must not be compacted
    /// @return null if scanning the history of the range is probably cheaper than building the
    ///     index
    @Nullable
    public Tree<KeyEntry> at(
            Tree<KeyEntry> present, long presentRevision, KeyRange range, long revision, MemoryBudget memoryBudget) {
        for (Held each : held) {
            if (each.revision == revision) {
                return each.keys;
            }
        }
        long changes = presentRevision - revision;
        if (changes > UNDONE_CHANGES_MAX || changes > IndexRanges.count(present, range)) {
            return null;
        }
        var keys = undoChanges(present, presentRevision, revision, memoryBudget);
        if (keys == null) {
            return null;
        }
        var made = new Held(revision, keys);
        var next = new ArrayList<Held>(CACHED_MAX);
        next.add(made);
        held.stream()
                .filter(each -> each.revision != revision)
                .limit(CACHED_MAX - 1)
                .forEach(next::add);
        held = List.copyOf(next);
        return made.keys;
    }

    /// Builds the past index by undoing changes. Returns null if there are too many changes: a
    /// single revision may have deleted a million keys.
    private @Nullable Tree<KeyEntry> undoChanges(
            Tree<KeyEntry> present, long presentRevision, long revision, MemoryBudget memoryBudget) {
        var keys = new TreeEditor<>(present);
        var seen = new LinkedHashSet<Bytes>();
        byte[] to = ChangeKey.from(KeyspaceId.CLIENTS, presentRevision + 1);
        try (var cursor = engine.scan(Column.CHANGES, ChangeKey.from(KeyspaceId.CLIENTS, revision + 1), to)) {
            while (cursor.next()) {
                byte[] row = cursor.key();
                if (!seen.add(Bytes.wrap(ChangeKey.userKey(row)))) {
                    continue;
                }
                if (seen.size() > UNDONE_CHANGES_MAX || keys.dirtyBytes() > CHANGED_BYTES_MAX) {
                    return null;
                }
                if (seen.size() % CANCEL_CHECK_EVERY == 0) {
                    memoryBudget.reserve(0);
                }
                var first = ChangeRecord.decodeHead(cursor.valueHead(ChangeRecord.MAX_HEAD_BYTES));
                undoChange(keys, ChangeKey.userKey(row), first.previousRevision());
            }
        }
        return keys.current();
    }

    private void undoChange(TreeEditor<KeyEntry> keys, byte[] key, long before) {
        if (before == 0) {
            keys.remove(key);
            return;
        }
        byte[] record = engine.get(Column.CHANGES, ChangeKey.of(KeyspaceId.CLIENTS, key, before));
        if (record == null) {
            throw new VersionCompactedException();
        }
        var change = ChangeRecord.decodeHead(record);
        // The entry needs no milestone, because reads at this revision never look for older versions.
        keys.put(new KeyEntry(change.withoutValue(Bytes.wrap(key), before), change.valueBytes(), 0, 0));
    }

    /// Drops all indexes, because one of them may refer to pages that were deleted.
    public void clear() {
        held = List.of();
    }

    /// Drops the indexes that are far behind the newly published revision, because they keep
    /// replaced entries in memory.
    public void published(long revision) {
        var now = held;
        if (!now.isEmpty() && now.stream().anyMatch(each -> revision - each.revision > BEHIND_MAX)) {
            held = now.stream()
                    .filter(each -> revision - each.revision <= BEHIND_MAX)
                    .toList();
        }
    }
}
