package io.althing.store.cluster;

import java.util.Comparator;

/// A problem of one member that concerns all: while the alarm is raised, all members refuse certain
/// writes.
public record MemberAlarm(long memberId, Kind kind) implements Comparable<MemberAlarm> {
    private static final Comparator<MemberAlarm> ORDER =
            Comparator.comparing(MemberAlarm::kind).thenComparingLong(MemberAlarm::memberId);

    /// Ordinals are on disk: constants are only ever added at the end.
    public enum Kind {
        /// The storage quota is reached: new data is refused.
        NO_SPACE,
        /// The members' states differ: all writes are refused.
        CORRUPT,
        /// The member's state differs from the majority's: this member does not serve, the others
        /// do.
        DIVERGED,
        /// The member's disk is nearly full: new data is refused.
        DISK_FULL
    }

    @Override
    public int compareTo(MemberAlarm other) {
        return ORDER.compare(this, other);
    }
}
