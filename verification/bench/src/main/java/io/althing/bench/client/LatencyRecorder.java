package io.althing.bench.client;

import io.althing.bench.load.LoadGenerator;
import java.io.IOException;
import org.HdrHistogram.Histogram;

/// Counts events during a measurement, and records their latency. Callers must record all events on
/// one thread or under one lock.
public final class LatencyRecorder implements LoadGenerator.MeasurementListener {
    private static final double SECOND = 1e9;

    private final String things;
    private final Histogram micros = new Histogram(3);
    private volatile boolean isCounting;
    private volatile boolean hasResults;
    private long beginNanos;
    private long endNanos;

    /// Creates a recorder.
    ///
    /// @param things the name of the events, for error messages
    public LatencyRecorder(String things) {
        this.things = things;
    }

    @Override
    public void begins() {
        beginNanos = System.nanoTime();
        isCounting = true;
    }

    @Override
    public boolean hasResults() {
        return hasResults;
    }

    @Override
    public void ends() {
        isCounting = false;
        endNanos = System.nanoTime();
    }

    /// Records the latency from `sentNanos` until now. Does nothing outside the measurement.
    public void record(long sentNanos) {
        if (isCounting) {
            micros.recordValue(Math.max(0, System.nanoTime() - sentNanos) / 1_000);
            hasResults = true;
        }
    }

    /// Returns whether no event was recorded. Call it on the thread that records events, or under
    /// the same lock.
    public boolean isEmpty() {
        return micros.getTotalCount() == 0;
    }

    public long count() {
        return micros.getTotalCount();
    }

    public double perSecond() {
        return micros.getTotalCount() * SECOND / (endNanos - beginNanos);
    }

    /// Returns a percentile of the latency, in milliseconds.
    ///
    /// @param percentile from 0 to 100
    /// @throws IOException if no event was recorded
    public double millis(double percentile) throws IOException {
        if (micros.getTotalCount() == 0) {
            throw new IOException("no " + things + " during the measurement");
        }
        return micros.getValueAtPercentile(percentile) / 1e3;
    }
}
