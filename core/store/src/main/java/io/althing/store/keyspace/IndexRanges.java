package io.althing.store.keyspace;

import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.data.WorkBudget;
import io.althing.store.tree.Tree;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// Counts and lists the keys of a range in an index. It works with ranks: the rank of a key is the
/// number of keys that sort before it.
public final class IndexRanges {
    private IndexRanges() {}

    public static int firstRank(Tree<KeyEntry> keys, KeyRange range) {
        return keys.rank(range.from().array());
    }

    public static int count(Tree<KeyEntry> keys, KeyRange range) {
        int end = range.to() == null ? keys.size() : keys.rank(range.to().array());
        return Math.max(0, end - firstRank(keys, range));
    }

    public static List<KeyEntry> entries(Tree<KeyEntry> keys, KeyRange range) {
        if (range.isSingle()) {
            var entry = keys.get(range.from().array());
            return entry == null ? List.of() : List.of(entry);
        }
        int count = count(keys, range);
        var entries = new ArrayList<KeyEntry>(count);
        var cursor = keys.ascending(firstRank(keys, range));
        while (entries.size() < count && cursor.next()) {
            entries.add(cursor.entry());
        }
        return entries;
    }

    /// Returns at most `limit` pairs of a range, in key order.
    static List<KeyValue> pairs(
            Tree<KeyEntry> keys, KeyRange range, int limit, WorkBudget budget, Function<KeyEntry, KeyValue> pair) {
        budget.lookUp(range.from().length());
        int left = Math.min(limit, count(keys, range));
        budget.step(left);
        var pairs = new ArrayList<KeyValue>(left);
        for (var cursor = keys.ascending(firstRank(keys, range)); left > 0 && cursor.next(); left--) {
            budget.lookUp(cursor.entry().key().length);
            pairs.add(pair.apply(cursor.entry()));
        }
        return pairs;
    }
}
