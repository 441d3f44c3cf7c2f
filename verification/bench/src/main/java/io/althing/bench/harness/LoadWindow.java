package io.althing.bench.harness;

import org.HdrHistogram.Histogram;

/// The requests of a load within a span of time. It reads no clock. Thread-safe.
///
/// A response counts towards the rate if it arrives within the window. At a fixed rate, a latency
/// belongs to the window in which its request was due, so it is complete only after the load has
/// finished.
public final class LoadWindow {
    /// The latency that stands for a request that was due but never sent: one hour.
    private static final long NEVER_MICROS = 3_600_000_000L;

    private final double duePerSecond;
    private final long startNanos;
    private final Histogram micros = new Histogram(3);
    private long lengthNanos = Long.MAX_VALUE;
    private long successes;
    private long failures;

    LoadWindow(double duePerSecond, long startNanos) {
        this.duePerSecond = duePerSecond;
        this.startNanos = startNanos;
    }

    public synchronized void end(long nowNanos) {
        lengthNanos = nowNanos - startNanos;
    }

    synchronized void record(long dueNanos, long nowNanos, boolean isGood) {
        if (isGood && contains(nowNanos)) {
            successes++;
        }
        if (contains(duePerSecond > 0 ? dueNanos : nowNanos)) {
            micros.recordValue((nowNanos - dueNanos) / 1_000);
            failures += isGood ? 0 : 1;
        }
    }

    private boolean contains(long nanos) {
        return nanos - startNanos >= 0 && nanos - startNanos < lengthNanos;
    }

    public synchronized long successes() {
        return successes;
    }

    public synchronized long failures() {
        return failures;
    }

    public synchronized double perSecond() {
        return successes * 1e9 / lengthNanos;
    }

    /// Returns a percentile of the latency, or NaN if the request at that rank was never sent.
    public synchronized double millis(double percentile) {
        var all = new Histogram(3);
        all.add(micros);
        all.recordValueWithCount(
                NEVER_MICROS, Math.max(0, (long) (duePerSecond * lengthNanos / 1e9) - all.getTotalCount()));
        long value = all.getValueAtPercentile(percentile);
        return all.getTotalCount() == 0 || value >= NEVER_MICROS ? Double.NaN : value / 1e3;
    }

    /// Adds the rate and the latencies, with a prefix before their names.
    public void addTo(Figures figures, String prefix) {
        if (duePerSecond > 0) {
            figures.note(prefix + "due/s", duePerSecond);
        }
        figures.higher(prefix + "requests/s", perSecond())
                .lower(prefix + "p50 ms", millis(50))
                .lower(prefix + "p99 ms", millis(99));
    }

    /// Returns the highest latency of the requests that have ended, or NaN if none has.
    public synchronized double slowestMillis() {
        return micros.getTotalCount() == 0 ? Double.NaN : micros.getMaxValue() / 1e3;
    }
}
