package io.althing.store.site;

import io.althing.store.cluster.SiteRole;
import io.althing.store.encoding.RowWriter;
import io.althing.store.encoding.TimeRows;
import io.althing.store.module.ClusterTime;
import io.althing.store.module.EntryTime;

/// Holds the [ClusterTime] of the entry that is being applied, which can be ahead of the time that
/// readers see. Only the entries of a primary advance the steady time. A standby's own entries do
/// not, because the deadlines in its data must stay equal to the primary's. Used on the apply
/// thread only.
public final class PendingTime {
    private ClusterTime time;
    private ClusterTime published;

    public PendingTime(ClusterTime start) {
        this.time = start;
        this.published = start;
    }

    /// Returns the time of the entry of `log` that is being applied.
    public ClusterTime now(PendingLog log) {
        return time.isSteady() ? time : ClusterTime.of(log.time());
    }

    /// Advances the time to that of the next entry of `log`.
    public void advance(PendingLog log, EntryTime entry) {
        ClusterTime before = now(log);
        log.advanceTime(entry);
        if (log.site().role() != SiteRole.PRIMARY) {
            return;
        }
        // A restored cluster has a new log, whose date can be before that of its data.
        time = before.next(log.time().atLeast(before.dates().millis()));
        if (time.isSteady()) {
            log.hash().add(time.millis());
        }
    }

    /// Writes the rows that have changed since the last call.
    public void publish(RowWriter rows) {
        TimeRows.differences(published, time, rows);
        published = time;
    }
}
