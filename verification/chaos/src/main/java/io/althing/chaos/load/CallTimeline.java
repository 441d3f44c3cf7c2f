package io.althing.chaos.load;

import io.althing.simulation.workload.RecordedCall;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;

/// Records the latencies of calls for each second, and the times at which the [ContinuousWriter]
/// succeeded. Thread-safe.
public final class CallTimeline {
    private static final long SECOND = 1_000_000_000L;

    /// The statistics of the calls that ended within one second.
    ///
    /// @param medianMicros the median latency of the successful calls
    /// @param slowMicros the 99th percentile of their latency
    public record Second(int answered, long medianMicros, long slowMicros) {}

    private final long beganNanos;
    private final List<Second> seconds = new ArrayList<>();
    private LongStream.Builder micros = LongStream.builder();
    private long calls;
    private long[] successes = new long[1024];
    private int successCount;

    /// Creates an empty timeline whose first second starts at `beganNanos`.
    public CallTimeline(long beganNanos) {
        this.beganNanos = beganNanos;
    }

    synchronized void ended(RecordedCall recordedCall, long atNanos) {
        turnTo(atNanos);
        calls++;
        if (recordedCall.result() != null) {
            micros.add((atNanos - recordedCall.begunNanos) / 1_000);
        }
    }

    /// Records a successful write of the [ContinuousWriter]. A time before the previous one is
    /// raised to it, so that the times stay sorted.
    synchronized void continuousWriteAnswered(long atNanos) {
        if (successCount == successes.length) {
            successes = Arrays.copyOf(successes, 2 * successCount);
        }
        successes[successCount] = successCount == 0 ? atNanos : Math.max(atNanos, successes[successCount - 1]);
        successCount++;
    }

    private void turnTo(long nowNanos) {
        while (nowNanos - beganNanos >= (seconds.size() + 1) * SECOND) {
            long[] sorted = micros.build().sorted().toArray();
            seconds.add(new Second(sorted.length, at(sorted, 0.5), at(sorted, 0.99)));
            micros = LongStream.builder();
        }
    }

    private static long at(long[] sorted, double share) {
        return sorted.length == 0 ? 0 : sorted[(int) Math.min(sorted.length - 1, (long) (share * sorted.length))];
    }

    /// Returns the statistics of all seconds that have ended by `nowNanos`.
    public synchronized List<Second> seconds(long nowNanos) {
        turnTo(nowNanos);
        return List.copyOf(seconds);
    }

    public synchronized long calls() {
        return calls;
    }

    /// Returns the longest gap between successful writes of the [ContinuousWriter] that overlaps
    /// this interval. A gap that has not ended yet counts until `toNanos`.
    public synchronized long longestGapNanos(long fromNanos, long toNanos) {
        int at = Arrays.binarySearch(successes, 0, successCount, fromNanos);
        int first = Math.max(1, at < 0 ? -at - 1 : at);
        long longest = 0;
        for (int i = first; i <= successCount; i++) {
            boolean isOpen = i == successCount;
            long end = isOpen ? toNanos : successes[i];
            longest = Math.max(longest, end - successes[i - 1]);
            if (end >= toNanos) {
                break;
            }
        }
        return longest;
    }
}
