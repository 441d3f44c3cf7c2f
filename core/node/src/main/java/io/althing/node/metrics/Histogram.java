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

    /// @param scale factor from the shown unit to the observed one
    private Histogram(double[] bounds, double scale) {
        this.bounds = bounds;
        this.scale = scale;
        this.scaledBounds = Arrays.stream(bounds)
                .mapToLong(bound -> Math.round(bound * scale))
                .toArray();
        this.counts = new LongAdder[bounds.length + 1];
        Arrays.setAll(counts, i -> new LongAdder());
    }

    /// @param boundsSeconds the upper bounds of all buckets but the last, ascending
    public static Histogram of(double... boundsSeconds) {
        return new Histogram(boundsSeconds.clone(), NANOS);
    }

    /// @param firstSeconds the first bound; each further one is twice the one before
    public static Histogram doubling(double firstSeconds, int buckets) {
        double[] bounds = new double[buckets];
        Arrays.setAll(bounds, i -> firstSeconds * (1L << i));
        return new Histogram(bounds, NANOS);
    }

    /// A histogram of plain numbers.
    ///
    /// @param first the first bound; each further one is four times the one before
    public static Histogram counting(long first, int buckets) {
        double[] bounds = new double[buckets];
        Arrays.setAll(bounds, i -> first << 2 * i);
        return new Histogram(bounds, 1);
    }

    /// @param value nanoseconds, or a plain number after [#counting]
    public void observe(long value) {
        int found = Arrays.binarySearch(scaledBounds, value);
        counts[found < 0 ? -found - 1 : found].increment();
        sum.add(value);
    }

    /// @param bounds upper bounds, the last one infinite
    /// @param cumulative how many observations were at or below each bound; the last is their
    ///     number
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

        /// Adds values with the same bounds, or with the factor -1 takes earlier ones away.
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
