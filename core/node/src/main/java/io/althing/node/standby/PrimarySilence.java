package io.althing.node.standby;

import io.althing.store.cluster.StandbyState;
import java.time.Duration;

/// Measures how long a standby has not heard from its primary. It uses this member's monotonic
/// clock, because the dates of two clusters can differ by any amount. Thread-safe.
final class PrimarySilence {
    /// The primary's date at the last contact. It serves only to notice the next contact.
    private long contactMillis;

    private long noticedNanos;

    /// Notes the standby's state, and returns how long the primary has provably been silent. That
    /// is zero for a standby that has stopped, because its source may still run and grant locks.
    synchronized Duration observe(StandbyState standby, long nowNanos) {
        if (standby.progress().completeMillis() != contactMillis) {
            contactMillis = standby.progress().completeMillis();
            noticedNanos = nowNanos;
        }
        return contactMillis == 0 || standby.isStopped() ? Duration.ZERO : Duration.ofNanos(nowNanos - noticedNanos);
    }
}
