package io.althing.store.query;

import io.althing.store.command.CommandResult;
import io.althing.store.command.MemoryBudget;
import io.althing.store.command.RangePageQuery;
import io.althing.store.command.RangeQuery;
import io.althing.store.command.RangeQuery.Order;
import io.althing.store.command.RangeQuery.Target;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.data.WorkBudget;
import io.althing.store.keyspace.IndexRanges;
import io.althing.store.keyspace.KeyEntry;
import io.althing.store.tree.Tree;
import io.althing.store.tree.TreeCursor;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads ranges: finds keys, filters, sorts and applies the limit; values are read last, and only
/// for the returned pairs.
public final class RangeReader {
    private RangeReader() {}

    /// A state to read from.
    public interface Source {
        /// The current revision of this state.
        long revision();

        Tree<KeyEntry> keys();

        WorkBudget budget();

        /// Returns the index at an older revision, or null if it is cheaper to scan the range with
        /// [#at].
        @Nullable
        Tree<KeyEntry> keysAt(KeyRange range, long revision, MemoryBudget memoryBudget);

        /// Passes the pairs that a range had at an older revision to the visitor, in key order.
        void at(KeyRange range, long revision, Visitor visitor);

        /// Loads the values for pairs that were read from this source without them.
        List<KeyValue> withValues(List<KeyValue> bare, MemoryBudget memoryBudget);
    }

    /// Receives pairs without their values.
    public interface Visitor {
        /// Receives one pair and the size of its value. Returns true to continue, false to stop.
        boolean visit(KeyValue bare, int valueBytes);
    }

    /// Executes a query. The caller must have checked that its revision is neither compacted nor in
    /// the future.
    public static CommandResult.Range read(Source source, RangeQuery query, MemoryBudget memoryBudget) {
        boolean isInKeyOrder = query.target() == Target.KEY && !query.isFiltered();
        source.budget().lookUp(query.range().from().length());
        var keys = keys(source, query.range(), query.revision(), memoryBudget);
        if (keys == null) {
            // The scan also visits keys that were created after that revision, although it does not return them.
            source.budget().step(IndexRanges.count(source.keys(), query.range()));
            return scanHistory(source, query, isInKeyOrder && query.order() != Order.DESCEND, memoryBudget);
        }
        if (isInKeyOrder && query.range().isSingle()) {
            return readSingle(source, keys, query, memoryBudget);
        }
        int count = IndexRanges.count(keys, query.range());
        if (query.countOnly() || count == 0) {
            return new CommandResult.Range(source.revision(), List.of(), count, false);
        }
        if (isInKeyOrder) {
            return readInKeyOrder(source, keys, query, count, memoryBudget);
        }
        var sorter = new PairSorter(source, query, memoryBudget);
        visitRange(keys, query.range(), charged(source, false, sorter));
        return sorter.result();
    }

    /// Reads one page of a range in key order. The caller must have checked the revision. The
    /// result has a count of keys only if counting is cheap.
    public static CommandResult.Range page(Source source, RangePageQuery pageQuery, MemoryBudget memoryBudget) {
        if (!pageQuery.keysOnly() && isUnchangedKey(source, pageQuery)) {
            return readSingle(source, source.keys(), RangeQuery.of(pageQuery.range()), memoryBudget);
        }
        var keys = keys(source, pageQuery.range(), pageQuery.revision(), memoryBudget);
        var taken = new PageCollector(pageQuery, memoryBudget);
        if (keys == null) {
            source.at(pageQuery.range(), pageQuery.revision(), taken);
        } else {
            visitRange(keys, pageQuery.range(), taken);
        }
        var pairs = pageQuery.keysOnly() ? taken.pairs : source.withValues(taken.pairs, memoryBudget.alreadyReserved());
        long count = keys == null ? RangePageQuery.NOT_COUNTED : IndexRanges.count(keys, pageQuery.range());
        return new CommandResult.Range(source.revision(), pairs, count, taken.hasMore);
    }

    /// Returns whether the query is for a single key that has not changed since the query's
    /// revision. Such a read needs no history, and is common when a transaction reads at its
    /// snapshot.
    private static boolean isUnchangedKey(Source source, RangePageQuery pageQuery) {
        return pageQuery.range().isSingle()
                && source.keys().get(pageQuery.range().from().array()) instanceof KeyEntry entry
                && (pageQuery.revision() <= 0 || entry.modRevision <= pageQuery.revision());
    }

    private static @Nullable Tree<KeyEntry> keys(
            Source source, KeyRange range, long revision, MemoryBudget memoryBudget) {
        boolean isPresent = revision <= 0 || revision == source.revision();
        return isPresent ? source.keys() : source.keysAt(range, revision, memoryBudget);
    }

    /// Wraps a visitor so that each visited pair is charged to the work budget.
    ///
    /// @param isPast whether the pairs belong to an older revision, and so may have to be read from
    ///     disk
    private static Visitor charged(Source source, boolean isPast, Visitor visitor) {
        return (bare, valueBytes) -> {
            source.budget().lookUp(bare.key().length());
            source.budget().load(0, isPast);
            return visitor.visit(bare, valueBytes);
        };
    }

    private static void visitRange(Tree<KeyEntry> keys, KeyRange range, Visitor visitor) {
        int left = IndexRanges.count(keys, range);
        var cursor = keys.ascending(IndexRanges.firstRank(keys, range));
        while (left-- > 0
                && cursor.next()
                && visitor.visit(cursor.entry().withoutValue(), cursor.entry().valueBytes)) {}
    }

    /// Reads a range at a past revision. Scans the whole range to count its keys, but keeps only
    /// the pairs that may be returned.
    private static CommandResult.Range scanHistory(
            Source source, RangeQuery query, boolean isInOrder, MemoryBudget memoryBudget) {
        if (query.countOnly()) {
            var none = new LimitCollector(0, false, memoryBudget);
            source.at(query.range(), query.revision(), charged(source, true, none));
            return new CommandResult.Range(source.revision(), List.of(), none.seen, false);
        }
        if (isInOrder) {
            long limit = query.limit() > 0 ? query.limit() : Long.MAX_VALUE;
            var limitCollector = new LimitCollector(limit, !query.keysOnly(), memoryBudget);
            source.at(query.range(), query.revision(), charged(source, true, limitCollector));
            var pairs = query.keysOnly()
                    ? limitCollector.pairs
                    : source.withValues(limitCollector.pairs, memoryBudget.alreadyReserved());
            return new CommandResult.Range(
                    source.revision(), pairs, limitCollector.seen, limitCollector.pairs.size() < limitCollector.seen);
        }
        var sorter = new PairSorter(source, query, memoryBudget);
        source.at(query.range(), query.revision(), charged(source, true, sorter));
        return sorter.result();
    }

    /// Reads a single key with one index lookup. This is the most frequent kind of read.
    private static CommandResult.Range readSingle(
            Source source, Tree<KeyEntry> keys, RangeQuery query, MemoryBudget memoryBudget) {
        KeyEntry entry = keys.get(query.range().from().array());
        if (entry == null) {
            return new CommandResult.Range(source.revision(), List.of(), 0, false);
        }
        if (query.countOnly()) {
            return new CommandResult.Range(source.revision(), List.of(), 1, false);
        }
        List<KeyValue> bare = List.of(entry.withoutValue());
        memoryBudget.reserve(
                MemoryBudget.sizeWithoutValue(bare.getFirst()) + (query.keysOnly() ? 0 : entry.valueBytes));
        var pairs = query.keysOnly() ? bare : source.withValues(bare, memoryBudget.alreadyReserved());
        return new CommandResult.Range(source.revision(), pairs, 1, false);
    }

    /// Reads an unfiltered range in key order, and visits only the keys that it returns.
    private static CommandResult.Range readInKeyOrder(
            Source source, Tree<KeyEntry> keys, RangeQuery query, int count, MemoryBudget memoryBudget) {
        int wanted = query.limit() > 0 ? (int) Math.min(query.limit(), count) : count;
        int first = IndexRanges.firstRank(keys, query.range());
        boolean isDescending = query.order() == Order.DESCEND;
        TreeCursor<KeyEntry> cursor = isDescending ? keys.descending(first + count - 1) : keys.ascending(first);
        var taken = new LimitCollector(wanted, !query.keysOnly(), memoryBudget);
        while (taken.seen < wanted && cursor.next()) {
            source.budget().lookUp(cursor.entry().key().length);
            taken.visit(cursor.entry().withoutValue(), cursor.entry().valueBytes);
        }
        var pairs = query.keysOnly() ? taken.pairs : source.withValues(taken.pairs, memoryBudget.alreadyReserved());
        return new CommandResult.Range(source.revision(), pairs, count, wanted < count);
    }

    public static KeyValue withValue(KeyValue bare, Bytes value) {
        return new KeyValue(bare.key(), bare.createRevision(), bare.modRevision(), bare.version(), value, bare.lease());
    }

    /// Collects pairs, and stops when the client has cancelled the request.
    abstract static class PairCollector implements Visitor {
        private static final int CANCEL_CHECK_EVERY = 1_024;

        final List<KeyValue> pairs = new ArrayList<>();
        final MemoryBudget memoryBudget;
        long seen;

        PairCollector(MemoryBudget memoryBudget) {
            this.memoryBudget = memoryBudget;
        }

        void count() {
            if (++seen % CANCEL_CHECK_EVERY == 0) {
                memoryBudget.reserve(0);
            }
        }
    }

    /// Keeps the first pairs and counts the others. Also reserves memory for their values, so that
    /// all of it is reserved before a value is read.
    private static final class LimitCollector extends PairCollector {
        private final long limit;
        private final boolean withValues;

        LimitCollector(long limit, boolean withValues, MemoryBudget memoryBudget) {
            super(memoryBudget);
            this.limit = limit;
            this.withValues = withValues;
        }

        @Override
        public boolean visit(KeyValue bare, int valueBytes) {
            count();
            if (pairs.size() < limit) {
                memoryBudget.reserve(MemoryBudget.sizeWithoutValue(bare) + (withValues ? valueBytes : 0));
                pairs.add(bare);
            }
            return true;
        }
    }

    /// Keeps pairs until the page is full.
    private static final class PageCollector extends PairCollector {
        private final RangePageQuery pageQuery;
        private long bytes;
        private boolean hasMore;

        PageCollector(RangePageQuery pageQuery, MemoryBudget memoryBudget) {
            super(memoryBudget);
            this.pageQuery = pageQuery;
        }

        @Override
        public boolean visit(KeyValue bare, int valueBytes) {
            if (pairs.size() >= pageQuery.pairsMax() || bytes >= pageQuery.bytesMax()) {
                hasMore = true;
                return false;
            }
            long taken = MemoryBudget.sizeWithoutValue(bare) + (pageQuery.keysOnly() ? 0 : valueBytes);
            memoryBudget.reserve(taken);
            bytes += taken;
            pairs.add(bare);
            return true;
        }
    }
}
