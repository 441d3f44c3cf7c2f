package io.althing.store.query;

import io.althing.store.command.CommandResult;
import io.althing.store.command.MemoryBudget;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import java.util.Comparator;
import java.util.List;

/// Filters and sorts the pairs of a range, which it must receive in key order. With a limit, it
/// keeps only about twice that many pairs, so the memory does not depend on the size of the range.
final class PairSorter extends RangeReader.PairCollector {
    /// With a small limit, this many further pairs are collected between two sorts.
    private static final int SPARE_PAIRS = 16;

    private final RangeReader.Source source;
    private final RangeQuery query;
    private final int limit;
    private final boolean isByValue;

    /// The number of pairs at which those beyond the limit are dropped.
    private final long capacity;

    /// The number of pairs at the start of the list that the last sort has kept.
    private int sorted;

    private long heldBytes;
    private long reservedBytes;
    private boolean hasMore;

    PairSorter(RangeReader.Source source, RangeQuery query, MemoryBudget memoryBudget) {
        super(memoryBudget);
        this.source = source;
        this.query = query;
        this.limit = query.limit() > 0 ? Math.clamp(query.limit(), 1, Integer.MAX_VALUE) : Integer.MAX_VALUE;
        this.isByValue = query.target() == RangeQuery.Target.VALUE;
        // Version 1.0 kept all pairs, and a command was charged only for those that fitted into memory.
        this.capacity = source.budget().isOfFirstLevel() ? Long.MAX_VALUE : 2L * limit + SPARE_PAIRS;
    }

    @Override
    public boolean visit(KeyValue bare, int valueBytes) {
        count();
        if (query.passes(bare)) {
            hold(MemoryBudget.sizeWithoutValue(bare));
            pairs.add(bare);
            if (pairs.size() >= capacity) {
                sortAndCut();
            }
        }
        return true;
    }

    /// A reservation cannot be returned, so the memory of dropped pairs is used again.
    private void hold(long bytes) {
        heldBytes += bytes;
        if (heldBytes > reservedBytes) {
            memoryBudget.reserve(heldBytes - reservedBytes);
            reservedBytes = heldBytes;
        }
    }

    private void sortAndCut() {
        if (isByValue) {
            List<KeyValue> added = pairs.subList(sorted, pairs.size());
            List<KeyValue> loaded = source.withValues(List.copyOf(added), this::hold);
            added.clear();
            pairs.addAll(loaded);
        }
        // The sort is stable, so equal pairs stay in key order.
        pairs.sort(query.order() == RangeQuery.Order.DESCEND ? order().reversed() : order());
        sorted = Math.min(limit, pairs.size());
        hasMore |= sorted < pairs.size();
        pairs.subList(sorted, pairs.size()).clear();
        heldBytes = 0;
        pairs.forEach(pair ->
                heldBytes += MemoryBudget.sizeWithoutValue(pair) + pair.value().length());
    }

    private Comparator<KeyValue> order() {
        return switch (query.target()) {
            case KEY -> Comparator.comparing(KeyValue::key);
            case VERSION -> Comparator.comparingLong(KeyValue::version);
            case CREATE -> Comparator.comparingLong(KeyValue::createRevision);
            case MOD -> Comparator.comparingLong(KeyValue::modRevision);
            case VALUE -> Comparator.comparing(KeyValue::value);
        };
    }

    /// Returns the result, after all pairs of the range were visited.
    CommandResult.Range result() {
        sortAndCut();
        if (query.keysOnly()) {
            pairs.replaceAll(pair -> RangeReader.withValue(pair, Bytes.EMPTY));
        }
        var result = query.keysOnly() || isByValue ? List.copyOf(pairs) : source.withValues(pairs, memoryBudget);
        return new CommandResult.Range(source.revision(), result, seen, hasMore);
    }
}
