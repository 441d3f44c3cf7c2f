package io.althing.store.cluster;

import java.util.SortedSet;

/// Everything in a store besides the users' data: the position and the hash of the applied log, the
/// members, the alarms, and the cluster's role. A standby has two of these records: its own, and
/// the primary's as of the last entry that it has received.
///
/// @param timeMillis the time of the last entry that had a time
public record LogState(
        long term,
        long index,
        long timeMillis,
        long stateHash,
        MembershipState membership,
        SortedSet<MemberAlarm> alarms,
        SiteState site) {}
