package io.althing.platform.activity;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Finds the most frequent items of a stream in bounded memory, with the Space-Saving algorithm
/// (Metwally, Agrawal, El Abbadi 2005). It keeps every item whose share of the stream is above `1 /
/// capacity`. A count is never too small, and is too large by at most its error. Not thread-safe.
final class HeavyHitters<T> {
    private static final class Counter {
        long count;
        long error;
        long marked;
    }

    /// A frequent item with its estimated count.
    ///
    /// @param count an upper bound for how often the item occurred
    /// @param error the item occurred at least `count - error` times
    /// @param marked how many of the counted occurrences were added with `isMarked`
    record Hitter<T>(T item, long count, long error, long marked) {}

    private final int capacity;
    private final Map<T, Counter> counters = new HashMap<>();
    private long total;

    HeavyHitters(int capacity) {
        this.capacity = capacity;
    }

    void add(T item, boolean isMarked) {
        total++;
        Counter counter = counters.get(item);
        if (counter == null) {
            counter = new Counter();
            if (counters.size() >= capacity) {
                // The new item replaces the rarest one, and inherits its count as the possible error.
                counter.error = evictRarest();
                counter.count = counter.error;
            }
            counters.put(item, counter);
        }
        counter.count++;
        counter.marked += isMarked ? 1 : 0;
    }

    private long evictRarest() {
        T rarest = null;
        long least = Long.MAX_VALUE;
        for (var each : counters.entrySet()) {
            if (each.getValue().count < least) {
                least = each.getValue().count;
                rarest = each.getKey();
            }
        }
        counters.remove(rarest);
        return least;
    }

    /// Returns how many items have been added in total.
    long total() {
        return total;
    }

    /// Merges the counts of several [HeavyHitters].
    static final class Sum<T> {
        private final Map<T, Counter> counters = new HashMap<>();

        void add(HeavyHitters<T> stream) {
            stream.counters.forEach((item, counter) -> {
                Counter sum = counters.computeIfAbsent(item, any -> new Counter());
                sum.count += counter.count;
                sum.error += counter.error;
                sum.marked += counter.marked;
            });
        }

        /// Returns the items, sorted by their guaranteed count (`count - error`), highest first.
        List<Hitter<T>> hitters() {
            List<Hitter<T>> all = new ArrayList<>();
            counters.forEach(
                    (item, counter) -> all.add(new Hitter<>(item, counter.count, counter.error, counter.marked)));
            all.sort(Comparator.comparingLong((Hitter<T> each) -> each.count - each.error)
                    .reversed());
            return all;
        }
    }
}
