package io.althing.bench.message;

import io.althing.bench.client.LatencyRecorder;

/// Measures how old [TimedMessages] are when a consumer receives them.
final class MessageAges {
    private LatencyRecorder latencies = new LatencyRecorder("messages");

    synchronized void add(byte[] body) {
        latencies.record(TimedMessages.sentNanos(body));
    }

    /// Begins a measurement.
    synchronized void measure() {
        latencies = new LatencyRecorder("messages");
        latencies.begins();
    }

    /// Ends the measurement.
    synchronized LatencyRecorder end() {
        latencies.ends();
        return latencies;
    }

    synchronized boolean hasResult() {
        return !latencies.isEmpty();
    }
}
