package io.althing.simulation.workload;

import java.util.TreeMap;

/// When a client renewed something that ends a while after the last renewal.
public final class RecordedRenewals {
    private final long ttlNanos;

    /// When the last renewal that was confirmed until a time had been sent.
    private final TreeMap<Long, Long> sentNanos = new TreeMap<>();

    private long releasedNanos = Long.MAX_VALUE;

    public RecordedRenewals(long ttlNanos) {
        this.ttlNanos = ttlNanos;
    }

    /// @param sent when the renewal was sent; it took effect between then and `confirmed`
    public void renewed(long sent, long confirmed) {
        var before = sentNanos.lastEntry();
        sentNanos.put(confirmed, before == null ? sent : Math.max(before.getValue(), sent));
    }

    /// From this moment on the client may have ended it.
    public void released(long nanos) {
        releasedNanos = Math.min(releasedNanos, nanos);
    }

    /// Whether it may end at this time.
    ///
    /// @param clockDrift with a fast clock less time passes than it shows
    public boolean mayEnd(long atNanos, double clockDrift, long slackNanos) {
        // What is confirmed at the same moment may have come later.
        var last = sentNanos.lowerEntry(atNanos);
        return atNanos >= releasedNanos
                || last == null
                || atNanos - last.getValue() >= (long) (ttlNanos / (1 + clockDrift)) - slackNanos;
    }

    @Override
    public String toString() {
        return ttlNanos + " ns, renewals by the time of their confirmation: " + sentNanos;
    }
}
