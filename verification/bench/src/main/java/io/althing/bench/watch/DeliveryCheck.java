package io.althing.bench.watch;

import io.althing.bench.client.AsyncFailures;
import io.althing.bench.client.LatencyRecorder;
import io.althing.bench.client.PartialWatchResponse;
import java.util.function.Consumer;

/// Checks the events that a watcher receives for [TimestampedValues], and records their latency.
/// For each key, every version must arrive exactly once and in order.
final class DeliveryCheck implements Consumer<PartialWatchResponse.Put> {
    private final long[] versions;
    private final LatencyRecorder latencyRecorder;
    private final PendingEvents pendingEvents;
    private final AsyncFailures asyncFailures;

    DeliveryCheck(int keys, LatencyRecorder latencyRecorder, PendingEvents pendingEvents, AsyncFailures asyncFailures) {
        this.versions = new long[keys];
        this.latencyRecorder = latencyRecorder;
        this.pendingEvents = pendingEvents;
        this.asyncFailures = asyncFailures;
    }

    @Override
    public void accept(PartialWatchResponse.Put put) {
        int number = TimestampedValues.number(put.value());
        versions[number]++;
        if (put.version() != versions[number]) {
            asyncFailures.fail(
                    "received version " + put.version() + " of a key instead of version " + versions[number], null);
        }
        latencyRecorder.record(TimestampedValues.sentNanos(put.value()));
        pendingEvents.received();
    }
}
