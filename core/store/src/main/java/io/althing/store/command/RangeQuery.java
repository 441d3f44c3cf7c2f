package io.althing.store.command;

import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;

/// A query for the key-value pairs in a range. The four last components filter the pairs by their
/// revisions. Their bounds are inclusive, and 0 means no bound.
///
/// @param limit the maximum number of pairs after filtering and sorting; 0 or less for no limit
/// @param revision the revision to read at; 0 or less for the current revision
public record RangeQuery(
        KeyRange range,
        long limit,
        long revision,
        Order order,
        Target target,
        boolean keysOnly,
        boolean countOnly,
        long minModRevision,
        long maxModRevision,
        long minCreateRevision,
        long maxCreateRevision)
        implements KeyOperation {
    public enum Order {
        NONE,
        ASCEND,
        DESCEND
    }

    public enum Target {
        KEY,
        VERSION,
        CREATE,
        MOD,
        VALUE
    }

    /// Returns a plain read of the current pairs of a range.
    public static RangeQuery of(KeyRange range) {
        return new RangeQuery(range, 0, 0, Order.NONE, Target.KEY, false, false, 0, 0, 0, 0);
    }

    /// Returns a read of the current pairs of a range without their values.
    public static RangeQuery withoutValues(KeyRange range) {
        return withoutValues(range, 0);
    }

    public static RangeQuery withoutValues(KeyRange range, int limit) {
        return new RangeQuery(range, limit, 0, Order.NONE, Target.KEY, true, false, 0, 0, 0, 0);
    }

    /// Returns a copy of this query that reads at another revision.
    public RangeQuery at(long other) {
        return with(other, countOnly);
    }

    /// Returns a copy of this query that only counts the keys.
    public RangeQuery counting() {
        return with(revision, true);
    }

    private RangeQuery with(long otherRevision, boolean isCount) {
        return new RangeQuery(
                range,
                limit,
                otherRevision,
                order,
                target,
                keysOnly,
                isCount,
                minModRevision,
                maxModRevision,
                minCreateRevision,
                maxCreateRevision);
    }

    public boolean isFiltered() {
        return minModRevision != 0 || maxModRevision != 0 || minCreateRevision != 0 || maxCreateRevision != 0;
    }

    /// Returns whether the revisions of the pair pass the query's filters.
    public boolean passes(KeyValue pair) {
        return isWithin(pair.modRevision(), minModRevision, maxModRevision)
                && isWithin(pair.createRevision(), minCreateRevision, maxCreateRevision);
    }

    private static boolean isWithin(long revision, long min, long max) {
        return (min == 0 || revision >= min) && (max == 0 || revision <= max);
    }
}
