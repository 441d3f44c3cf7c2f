package io.althing.platform.activity;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The most frequent items of a stream in little memory: Space-Saving (Metwally, Agrawal, El Abbadi
/// 2005). Every item with a share above one in `capacity` is among them. A count is never too
/// small, and too large by at most its error. For one thread.
final class HeavyHitters<T> {
    private static final class Counter {
        long count;
        long error;
        long marked;
    }

    /// @param count how often the item occurred, at most
    /// @param error the item occurred at least `count - error` times
    /// @param marked how many of the counted ones had the mark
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
                // Replaces the rarest item, and may have occurred as often before.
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

    /// The number of all items so far.
    long total() {
        return total;
    }

    /// Merges the results of several streams.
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

        /// Ordered by the least possible count, the greatest first.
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
