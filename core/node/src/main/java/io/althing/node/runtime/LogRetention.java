package io.althing.node.runtime;

import io.althing.raft.membership.MemberId;
import io.althing.store.cluster.StandbyReport;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/// Keeps the journal from being compacted while its entries are still needed. Thread-safe.
///
/// It keeps the entries after a snapshot while that snapshot is sent to a peer, and for some time
/// afterwards. Without them, the peer would need one snapshot after another. It also keeps the
/// entries that the backup has not yet archived, or that a standby has not yet read.
final class LogRetention {
    /// How long the entries are kept after a snapshot was delivered. A peer that has not caught up
    /// by then may need another snapshot.
    private static final long AFTER_NANOS = 30_000_000_000L;

    /// A standby that is silent for longer may find its entries gone, and then stops.
    private static final long STANDBY_MILLIS_MAX = 24 * 3_600_000;

    private record Hold(long index, long untilNanos) {}

    private final TreeMap<MemberId, Hold> holds = new TreeMap<>();
    private long archivedIndex = Long.MAX_VALUE;
    private long standbyIndex = Long.MAX_VALUE;

    synchronized void begin(MemberId to, long index) {
        holds.put(to, new Hold(index, Long.MAX_VALUE));
    }

    synchronized void end(MemberId to, boolean isDelivered, long nowNanos) {
        Hold hold = holds.remove(to);
        if (hold != null && isDelivered) {
            holds.put(to, new Hold(hold.index, nowNanos + AFTER_NANOS));
        }
    }

    /// Notes that the backup has the log up to this index. The last archived entry itself is still
    /// kept, so that a new leader can compare it with the backup.
    synchronized void archived(long index) {
        archivedIndex = index;
    }

    /// Notes up to which index the standbys have the log that have reported within the last day.
    synchronized void standbys(List<StandbyReport> reports, long nowMillis) {
        standbyIndex = reports.stream()
                .filter(report -> nowMillis - report.timeMillis() < STANDBY_MILLIS_MAX)
                .mapToLong(StandbyReport::index)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /// Returns the highest index up to which the journal may be compacted.
    ///
    /// @param hasSpace whether the journal is within its part of the disk. Otherwise no entries are
    ///     kept for a backup or a standby, which then starts again with a full copy. It is called
    ///     only if there is a backup or a standby
    synchronized long compactionMax(long nowNanos, BooleanSupplier hasSpace) {
        holds.values().removeIf(hold -> hold.untilNanos != Long.MAX_VALUE && hold.untilNanos - nowNanos <= 0);
        long max = Long.MAX_VALUE;
        for (Hold hold : holds.values()) {
            max = Math.min(max, hold.index);
        }
        long neededAfter = Math.min(archivedIndex, standbyIndex);
        boolean isHeldForArchive = neededAfter != Long.MAX_VALUE && hasSpace.getAsBoolean();
        return isHeldForArchive ? Math.min(max, neededAfter - 1) : max;
    }
}
