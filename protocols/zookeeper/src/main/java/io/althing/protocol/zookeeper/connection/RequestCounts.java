package io.althing.protocol.zookeeper.connection;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;

/// Counts the messages and latencies of one connection, or of all connections. Any thread may read
/// the received, sent and unavailable counts. Use everything else only on the event loop of the
/// connections.
public final class RequestCounts {
    private final LongAdder received = new LongAdder();
    private final LongAdder sent = new LongAdder();
    private final LongAdder unavailable = new LongAdder();
    private long answered;
    private long totalNanos;
    private long minNanos;
    private long maxNanos;
    private long openHandshakes;
    private long failedHandshakes;

    void received() {
        received.increment();
    }

    void sent() {
        sent.increment();
    }

    /// Counts a connection that is closed because the cluster could not serve its request.
    void unavailable() {
        unavailable.increment();
    }

    public long unavailableCount() {
        return unavailable.sum();
    }

    /// Counts a TLS handshake as open until the stage completes, and then as failed if the result
    /// is false.
    public void handshake(CompletionStage<Boolean> isSuccess) {
        openHandshakes++;
        isSuccess.thenAccept(hasSucceeded -> {
            openHandshakes--;
            failedHandshakes += hasSucceeded ? 0 : 1;
        });
    }

    public long openHandshakeCount() {
        return openHandshakes;
    }

    public long failedHandshakeCount() {
        return failedHandshakes;
    }

    void answered(long nanos) {
        minNanos = answered == 0 ? nanos : Math.min(minNanos, nanos);
        maxNanos = Math.max(maxNanos, nanos);
        totalNanos += nanos;
        answered++;
    }

    public void reset() {
        received.reset();
        sent.reset();
        answered = 0;
        totalNanos = 0;
        minNanos = 0;
        maxNanos = 0;
    }

    public long receivedCount() {
        return received.sum();
    }

    public long sentCount() {
        return sent.sum();
    }

    public long minMillis() {
        return minNanos / 1_000_000;
    }

    public long maxMillis() {
        return maxNanos / 1_000_000;
    }

    /// Returns the average latency in milliseconds, rounded to four decimal places.
    public double averageMillis() {
        return answered == 0 ? 0 : Math.round(totalNanos / 100.0 / answered) / 10_000.0;
    }
}
