package io.althing.bench.message;

import io.althing.bench.client.TimedWait;
import java.io.IOException;
import java.util.function.BooleanSupplier;

/// Waits for the duration of a measurement, while other threads generate the load.
final class MeasuredTime {
    private static final double LIMIT_SECONDS = 60;

    private MeasuredTime() {}

    /// Waits for `seconds`, and then for up to another minute until there is a result.
    static void measure(double seconds, BooleanSupplier hasResult) throws IOException {
        TimedWait.pause(seconds);
        TimedWait.until("a message during the measurement", LIMIT_SECONDS, hasResult::getAsBoolean, has -> has);
    }
}
