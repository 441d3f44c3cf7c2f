package io.althing.store.query;

import io.althing.store.command.MemoryBudget;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.data.WorkBudget;
import io.althing.store.encoding.DeferredRows;
import io.althing.store.engine.Engine;
import io.althing.store.keyspace.KeyEntry;
import io.althing.store.keyspace.PastIndexCache;
import io.althing.store.keyspace.VersionReader;
import io.althing.store.module.VersionCompactedException;
import io.althing.store.tree.Tree;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The source for reads of clients' keys in one published state. Any thread can use it. A read
/// throws [VersionCompactedException] if a compaction has deleted a needed version meanwhile.
public record PublishedSource(
        Tree<KeyEntry> keys,
        long revision,
        VersionReader versionReader,
        Engine engine,
        DeferredRows deferredRows,
        PastIndexCache pastIndexCache,
        WorkBudget budget)
        implements RangeReader.Source {
    /// Returns a copy of this source that charges its work to the given budget.
    public PublishedSource charging(WorkBudget other) {
        return new PublishedSource(keys, revision, versionReader, engine, deferredRows, pastIndexCache, other);
    }

    @Override
    public @Nullable Tree<KeyEntry> keysAt(KeyRange range, long pastRevision, MemoryBudget memoryBudget) {
        return pastIndexCache.at(keys, revision, range, pastRevision, memoryBudget);
    }

    @Override
    public void at(KeyRange range, long pastRevision, RangeReader.Visitor visitor) {
        new PastVersionReader(new HistoryRows(engine, deferredRows, budget, null, 0), budget)
                .at(keys, range, pastRevision, visitor);
    }

    @Override
    public List<KeyValue> withValues(List<KeyValue> bare, MemoryBudget memoryBudget) {
        @Nullable List<KeyValue> pairs = versionReader.withValues(bare, memoryBudget);
        if (pairs == null) {
            throw new VersionCompactedException();
        }
        return pairs;
    }
}
