package io.althing.store.cluster;

import io.althing.store.data.ExpiryTime;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The role of a cluster, and what it knows of the clusters at other sites. A cluster is a primary,
/// a standby, or *retired*: a former primary that no longer accepts writes.
///
/// @param history distinguishes this cluster from one that was created again with the same id. It
///     is the time at which a standby first reported to this cluster; 0 before that
/// @param generation the [Successor#generation] of this cluster's last promotion; 0 if it had none
/// @param predecessor the id of the cluster from which this cluster took over; 0 if there is none
/// @param isPredecessorRetired whether the predecessor is known to accept no writes
/// @param standbyUntilIndex the entry that ended this cluster's last time as a standby. Only
///     members of this cluster can apply the entries before it
/// @param successor the cluster for which this cluster has retired; null for a primary
/// @param standbys the latest report of each standby, the newest first
public record SiteState(
        SiteRole role,
        long history,
        long generation,
        long predecessor,
        boolean isPredecessorRetired,
        long standbyUntilIndex,
        LostWrites lostWrites,
        @Nullable Successor successor,
        List<StandbyReport> standbys) {

    public static final SiteState INITIAL =
            new SiteState(SiteRole.PRIMARY, 0, 0, 0, true, 0, LostWrites.NONE, null, List.of());

    private static final int STANDBYS_MAX = 16;

    /// A standby that has not reported for this long is no longer listed.
    private static final long FORGOTTEN_MILLIS = 24 * 3_600_000L;

    public SiteState {
        standbys = List.copyOf(standbys);
    }

    /// Returns the standbys that have reported within the last day.
    public List<StandbyReport> standbysAt(ExpiryTime now) {
        return standbys.stream()
                .filter(each -> !now.hasEnded(each.timeMillis(), each.timeMillis() + FORGOTTEN_MILLIS))
                .toList();
    }

    /// Returns the lowest generation that would supersede this cluster and its successor.
    public long nextGeneration() {
        return Math.max(generation, successor == null ? 0 : successor.generation()) + 1;
    }

    /// Returns whether this cluster would retire for `next`, or would learn something new about its
    /// successor. A cluster that has retired for one standby does not agree to a switch to another
    /// standby, because both would then believe that they lose nothing.
    public boolean yieldsTo(Successor next) {
        if (role == SiteRole.STANDBY || next.generation() <= generation) {
            return false;
        }
        if (successor == null) {
            return true;
        }
        boolean isSame = successor.clusterId() == next.clusterId();
        return next.generation() > successor.generation()
                ? next.isPromoted() || (isSame && !successor.isPromoted())
                : isSame && next.generation() == successor.generation() && next.isPromoted() && !successor.isPromoted();
    }

    /// Returns whether this cluster has stopped its writes for exactly this switch.
    public boolean hasRetiredFor(long clusterId, long switchGeneration) {
        return successor != null && successor.clusterId() == clusterId && successor.generation() == switchGeneration;
    }

    public SiteState retiredFor(Successor next) {
        return with(SiteRole.RETIRED, history, isPredecessorRetired, next, standbys);
    }

    public SiteState asStandby() {
        return with(SiteRole.STANDBY, history, true, successor, List.of());
    }

    public SiteState withRetiredPredecessor() {
        return with(role, history, true, successor, standbys);
    }

    public SiteState with(StandbyReport report, ExpiryTime now) {
        Stream<StandbyReport> others = standbysAt(now).stream().filter(each -> each.clusterId() != report.clusterId());
        List<StandbyReport> all =
                Stream.concat(Stream.of(report), others).limit(STANDBYS_MAX).toList();
        return with(role, history == 0 ? report.timeMillis() : history, isPredecessorRetired, successor, all);
    }

    private SiteState with(
            SiteRole newRole, long newHistory, boolean isRetired, @Nullable Successor next, List<StandbyReport> all) {
        return new SiteState(
                newRole, newHistory, generation, predecessor, isRetired, standbyUntilIndex, lostWrites, next, all);
    }
}
