package io.althing.node.metrics;

import java.util.Arrays;
import java.util.concurrent.atomic.LongAdder;

/// Durations or sizes, counted in buckets with fixed upper bounds. May be used from any thread.
public final class Histogram {
    private static final double NANOS = 1e9;

    private final double[] bounds;
    private final long[] scaledBounds;
    private final double scale;
    private final LongAdder[] counts;
    private final LongAdder sum = new LongAdder();

    /// Creates a histogram with the given upper bounds.
    ///
    /// @param scale how many observed units make one reported unit, such as 1e9 for nanoseconds and
    ///     seconds
    private Histogram(double[] bounds, double scale) {
        this.bounds = bounds;
        this.scale = scale;
        this.scaledBounds = Arrays.stream(bounds)
                .mapToLong(bound -> Math.round(bound * scale))
                .toArray();
        this.counts = new LongAdder[bounds.length + 1];
        Arrays.setAll(counts, i -> new LongAdder());
    }

    /// Creates a histogram of durations.
    ///
    /// @param boundsSeconds the upper bounds of the buckets in ascending order. A last bucket
    ///     without a bound is added
    public static Histogram of(double... boundsSeconds) {
        return new Histogram(boundsSeconds.clone(), NANOS);
    }

    /// Creates a histogram of durations in which each bucket's bound is twice the previous one.
    ///
    /// @param firstSeconds the upper bound of the first bucket
    public static Histogram doubling(double firstSeconds, int buckets) {
        double[] bounds = new double[buckets];
        Arrays.setAll(bounds, i -> firstSeconds * (1L << i));
        return new Histogram(bounds, NANOS);
    }

    /// Creates a histogram of counts or sizes in which each bucket's bound is four times the
    /// previous one.
    ///
    /// @param first the upper bound of the first bucket
    public static Histogram counting(long first, int buckets) {
        double[] bounds = new double[buckets];
        Arrays.setAll(bounds, i -> first << 2 * i);
        return new Histogram(bounds, 1);
    }

    /// Counts one observation.
    ///
    /// @param value a duration in nanoseconds, or a plain number for a histogram from [#counting]
    public void observe(long value) {
        int found = Arrays.binarySearch(scaledBounds, value);
        counts[found < 0 ? -found - 1 : found].increment();
        sum.add(value);
    }

    /// The counts of a histogram at one moment.
    ///
    /// @param bounds the upper bounds of the buckets; the last one is infinite
    /// @param cumulative how many observations were at or below each bound; the last element is the
    ///     total
    public record Values(double[] bounds, long[] cumulative, double sum) {
        public long count() {
            return cumulative[cumulative.length - 1];
        }

        /// Estimates a quantile from 0 to 1, as if the values of a bucket were spread evenly. Returns NaN
        /// if there are none.
        public double quantile(double quantile) {
            double rank = quantile * count();
            for (int i = 0; i < cumulative.length; i++) {
                long below = i == 0 ? 0 : cumulative[i - 1];
                if (cumulative[i] > below && cumulative[i] >= rank) {
                    double from = i == 0 ? 0 : bounds[i - 1];
                    double width = Double.isInfinite(bounds[i]) ? 0 : bounds[i] - from;
                    return from + width * (rank - below) / (cumulative[i] - below);
                }
            }
            return Double.NaN;
        }

        /// Returns the sum of these counts and `other`, which must have the same bounds. With the
        /// factor -1, returns the difference, such as the observations since an earlier reading.
        public Values plus(Values other, int factor) {
            long[] both = new long[cumulative.length];
            Arrays.setAll(both, i -> cumulative[i] + factor * other.cumulative[i]);
            return new Values(bounds, both, sum + factor * other.sum);
        }
    }

    public Values values() {
        double[] upper = Arrays.copyOf(bounds, counts.length);
        upper[counts.length - 1] = Double.POSITIVE_INFINITY;
        long[] cumulative = new long[counts.length];
        long count = 0;
        for (int i = 0; i < counts.length; i++) {
            count += counts[i].sum();
            cumulative[i] = count;
        }
        return new Values(upper, cumulative, sum.sum() / scale);
    }
}
