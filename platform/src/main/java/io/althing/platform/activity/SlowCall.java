package io.althing.platform.activity;

import io.althing.node.metrics.WriteLatencyMetrics.Timestamps;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One slow request.
///
/// @param operation the method, command or route
/// @param name the first name of the request; null if it had none
/// @param hasMoreNames whether the request had further names
/// @param beganNanos when the request began, by the monotonic clock
/// @param error the protocol's code of the error; empty for a success
public record SlowCall(
        ClientId client,
        String operation,
        @Nullable ReportedName name,
        boolean hasMoreNames,
        long endedMillis,
        long beganNanos,
        long tookNanos,
        String error) {

    /// Returns the slowest batch of writes that was processed during this request, or null if there
    /// was none. The exact batch of a request is not known, so this is an estimate.
    public @Nullable Timestamps slowestBatchAmong(List<Timestamps> batches) {
        return batches.stream()
                .filter(batch ->
                        batch.arrivedNanos() - beganNanos >= 0 && batch.committedNanos() - beganNanos <= tookNanos)
                .max(Comparator.comparingLong(Timestamps::tookNanos))
                .orElse(null);
    }
}
