package io.althing.store.cluster;

import java.util.Comparator;

/// An alarm that reports a problem of one member to the whole cluster. Most kinds of alarm make all
/// members refuse certain writes until the alarm is cleared.
public record MemberAlarm(long memberId, Kind kind) implements Comparable<MemberAlarm> {
    private static final Comparator<MemberAlarm> ORDER =
            Comparator.comparing(MemberAlarm::kind).thenComparingLong(MemberAlarm::memberId);

    /// The kind of problem. The ordinals are stored on disk, so add new constants only at the end.
    public enum Kind {
        /// An operator has raised etcd's alarm NOSPACE: puts are refused until it is disarmed.
        NO_SPACE,
        /// The members' states differ: all writes are refused.
        CORRUPT,
        /// The member's state differs from that of the majority. This member stops serving, and the
        /// other members continue.
        DIVERGED,
        /// The member's disk is nearly full. [FullDisks] says what follows from that.
        DISK_FULL,
        /// The keys of clients have reached their quota: puts are refused. The members clear this
        /// alarm themselves when there is space again.
        QUOTA_FULL;

        /// Returns whether this alarm makes the cluster refuse puts of the keys of clients. Other
        /// features are not affected.
        public boolean refusesPuts() {
            return this == NO_SPACE || this == QUOTA_FULL;
        }
    }

    @Override
    public int compareTo(MemberAlarm other) {
        return ORDER.compare(this, other);
    }
}
