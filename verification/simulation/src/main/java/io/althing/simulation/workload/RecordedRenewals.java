package io.althing.simulation.workload;

import java.util.TreeMap;

/// Records a client's renewals of something with a time to live, such as a session, so that a check
/// can tell whether it expired too early.
public final class RecordedRenewals {
    private final long ttlNanos;

    /// Maps each time at which a renewal was confirmed to the latest send time of all renewals
    /// confirmed until then.
    private final TreeMap<Long, Long> sentNanos = new TreeMap<>();

    private long releasedNanos = Long.MAX_VALUE;

    public RecordedRenewals(long ttlNanos) {
        this.ttlNanos = ttlNanos;
    }

    /// Records a renewal. It took effect at some time between `sent` and `confirmed`.
    public void renewed(long sent, long confirmed) {
        var before = sentNanos.lastEntry();
        sentNanos.put(confirmed, before == null ? sent : Math.max(before.getValue(), sent));
    }

    /// Records that the client began to release the object at `nanos`. From then on, it may end
    /// before its TTL.
    public void released(long nanos) {
        releasedNanos = Math.min(releasedNanos, nanos);
    }

    /// Returns whether the object may legally end at `atNanos`: the client has released it or never
    /// renewed it, or its TTL has passed since the last confirmed renewal was sent.
    ///
    /// @param clockDrift the fraction by which a member's clock may run fast, which shortens the
    ///     TTL
    public boolean mayEnd(long atNanos, double clockDrift, long slackNanos) {
        // Ignore a renewal that was confirmed at exactly this time, because it may have come after the end.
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
