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
    /// Lists up to this length are not charged as memory. Scans read in batches of this size, and
    /// keep only one batch.
    private static final int SHORT_LIST = 1_024;

    /// The heap that a listed key is charged with, besides its bytes.
    private static final int LISTED_KEY_BYTES = 120;

    private IndexRanges() {}

    public static int firstRank(Tree<KeyEntry> keys, KeyRange range) {
        return keys.rank(range.from().array());
    }

    public static int count(Tree<KeyEntry> keys, KeyRange range) {
        return countFrom(firstRank(keys, range), keys, range);
    }

    public static KeyEntry entryAt(Tree<KeyEntry> keys, KeyRange range, int position, WorkBudget budget) {
        KeyEntry entry =
                keys.slice(firstRank(keys, range) + position, 1, _ -> {}).getFirst();
        budget.lookUp(entry.key().length);
        return entry;
    }

    private static int countFrom(int firstRank, Tree<KeyEntry> keys, KeyRange range) {
        int end = range.to() == null ? keys.size() : keys.rank(range.to().array());
        return Math.max(0, end - firstRank);
    }

    /// Returns all entries of a range, and charges the memory of a long list.
    ///
    /// @param keys a version that later changes do not affect
    public static List<KeyEntry> entries(Tree<KeyEntry> keys, KeyRange range, WorkBudget budget) {
        int first = firstRank(keys, range);
        int[] listed = {0};
        return keys.slice(first, countFrom(first, keys, range), bytes -> chargeMemory(budget, ++listed[0], bytes));
    }

    /// Returns at most `limit` pairs of a range, in key order.
    static List<KeyValue> pairs(
            Tree<KeyEntry> keys, KeyRange range, int limit, WorkBudget budget, Function<KeyEntry, KeyValue> pair) {
        budget.lookUp(range.from().length());
        int first = firstRank(keys, range);
        int left = Math.min(limit, countFrom(first, keys, range));
        budget.step(left);
        var pairs = new ArrayList<KeyValue>(left);
        for (var cursor = keys.ascending(first); left > 0 && cursor.next(); left--) {
            KeyEntry entry = cursor.entry();
            budget.lookUp(entry.key().length);
            pairs.add(pair.apply(entry));
            // Callers decode these keys, so each is in memory twice.
            chargeMemory(budget, pairs.size(), 2L * entry.key().length);
        }
        return pairs;
    }

    private static void chargeMemory(WorkBudget budget, int listed, long keyBytes) {
        if (listed > SHORT_LIST) {
            budget.read(LISTED_KEY_BYTES + keyBytes);
        }
    }
}
