package io.althing.node.request;

import io.althing.raft.log.LogEntry;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.module.EntryTime;
import org.jspecify.annotations.Nullable;

/// Writes two times into each entry of a leader. The wall-clock time from [ClusterClock] serves for
/// timestamps. The milliseconds since the previous entry, from [SteadyClock], serve for durations,
/// which a jump of the wall clocks must not shorten.
public record EntryStamps(ClusterClock clusterClock, SteadyClock steadyClock) {
    /// Returns the payload of an entry with its stamp. Members of feature level 1 cannot read the
    /// time that has passed.
    public byte[] stamp(byte[] payload, int featureLevel) {
        long passedMillis = steadyClock.takePassedMillis();
        return clusterClock.stamp(payload, featureLevel >= FeatureLevel.SECOND ? passedMillis : EntryTime.NOT_MEASURED);
    }

    /// Continues from the last entry with a command, when this member has become the leader.
    public void leads(long term, @Nullable LogEntry last) {
        clusterClock.leads(term, last == null ? null : ClusterClock.LoggedTime.of(last));
        steadyClock.leads(last == null ? 0 : last.index());
    }

    public void follows() {
        clusterClock.follows();
        steadyClock.follows();
    }
}
