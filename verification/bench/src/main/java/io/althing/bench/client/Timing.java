package io.althing.bench.client;

import org.HdrHistogram.Histogram;

/// Measures durations.
public final class Timing {
    private static final double SECOND = 1e9;
    private static final double WARM_UP_MOST = 5;

    private Timing() {}

    public static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / SECOND;
    }

    /// Runs an action `times` times, and returns its median duration in milliseconds.
    ///
    /// @param warmUp how many seconds to run the action before the measurement; values above 5
    ///     count as 5
    public static double medianMillis(double warmUp, int times, Runnable thing) {
        long warmNanos = System.nanoTime() + (long) (Math.min(warmUp, WARM_UP_MOST) * SECOND);
        while (System.nanoTime() - warmNanos < 0) {
            thing.run();
        }
        Histogram micros = new Histogram(3);
        for (int i = 0; i < times; i++) {
            long fromNanos = System.nanoTime();
            thing.run();
            micros.recordValue((System.nanoTime() - fromNanos) / 1_000);
        }
        return micros.getValueAtPercentile(50) / 1e3;
    }
}
