package io.althing.store.query;

import io.althing.store.command.Command;
import io.althing.store.command.KeyOperation;
import io.althing.store.command.MemoryBudget;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.KeyRange;
import io.althing.store.engine.CacheOnly;
import io.althing.store.keyspace.IndexRanges;
import io.althing.store.keyspace.KeyEntry;
import io.althing.store.tree.Tree;
import java.util.List;

/// Estimates the size of a write's result, so that a write with too large a result can be refused
/// before it is applied.
public final class ResultSizeEstimator {
    /// At most this many keys of a range are measured. The remaining keys are assumed to have the
    /// same average size.
    private static final int KEYS_MAX = 1_000;

    private ResultSizeEstimator() {}

    public static long of(Tree<KeyEntry> keys, KeyOperation keyOperation) {
        return switch (keyOperation) {
            case Command.Put _ -> 0;
            case Command.DeleteRange delete -> delete.returnPrevious() ? of(keys, delete.range(), Long.MAX_VALUE) : 0;
            case RangeQuery query -> isPlain(query) ? of(keys, query.range(), limit(query)) : 0;
            case Command.Transaction transaction ->
                Math.max(sum(keys, transaction.success()), sum(keys, transaction.failure()));
        };
    }

    private static long sum(Tree<KeyEntry> keys, List<KeyOperation> keyOperations) {
        long sum = 0;
        for (KeyOperation keyOperation : keyOperations) {
            sum += of(keys, keyOperation);
        }
        return sum;
    }

    /// Returns whether the query reads current pairs with values, in key order and without filters.
    /// Other queries may return far less than their range holds, and are not estimated.
    private static boolean isPlain(RangeQuery query) {
        return query.target() == RangeQuery.Target.KEY
                && !query.isFiltered()
                && !query.keysOnly()
                && !query.countOnly()
                && query.revision() <= 0;
    }

    private static long limit(RangeQuery query) {
        return query.limit() > 0 ? query.limit() : Long.MAX_VALUE;
    }

    private static long of(Tree<KeyEntry> keys, KeyRange range, long limit) {
        long count = Math.min(limit, IndexRanges.count(keys, range));
        long looked = Math.min(count, KEYS_MAX);
        CacheOnly.spend((int) looked);
        var cursor = keys.ascending(IndexRanges.firstRank(keys, range));
        long bytes = 0;
        for (long i = 0; i < looked && cursor.next(); i++) {
            bytes += MemoryBudget.PAIR_BYTES + cursor.entry().sizeBytes();
        }
        return looked == 0 ? 0 : bytes / looked * count;
    }
}
