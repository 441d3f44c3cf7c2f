package io.althing.protocol.rocketmq.wire;

import com.google.protobuf.Duration;
import com.google.protobuf.Timestamp;

/// Converts protobuf durations and timestamps from and to milliseconds.
public final class WireTimes {
    private static final int SECOND_MILLIS = 1_000;
    private static final int MILLI_NANOS = 1_000_000;

    private WireTimes() {}

    /// Converts a duration to milliseconds.
    ///
    /// @throws ArithmeticException if the result does not fit into a `long`
    public static long millis(Duration duration) {
        return millis(duration.getSeconds(), duration.getNanos());
    }

    /// Converts a timestamp to milliseconds since 1970.
    public static long millis(Timestamp timestamp) {
        return millis(timestamp.getSeconds(), timestamp.getNanos());
    }

    private static long millis(long seconds, int nanos) {
        return Math.addExact(Math.multiplyExact(seconds, (long) SECOND_MILLIS), nanos / MILLI_NANOS);
    }

    public static Duration duration(long millis) {
        return Duration.newBuilder()
                .setSeconds(Math.floorDiv(millis, SECOND_MILLIS))
                .setNanos(Math.floorMod(millis, SECOND_MILLIS) * MILLI_NANOS)
                .build();
    }

    /// Converts milliseconds since 1970 to a timestamp.
    public static Timestamp timestamp(long millis) {
        return Timestamp.newBuilder()
                .setSeconds(Math.floorDiv(millis, SECOND_MILLIS))
                .setNanos(Math.floorMod(millis, SECOND_MILLIS) * MILLI_NANOS)
                .build();
    }
}
