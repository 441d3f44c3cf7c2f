package io.althing.cli.migrate.engine;

import java.io.IOException;
import java.time.Duration;

/// Raises the old system's revision, zxid or index to that of the cluster, after the clients have
/// switched to the cluster. If they return in a rollback, they must not see that number go back.
/// The old system, the *source*, can raise its number only by one with each write, so this takes
/// writes that serve no other purpose.
///
/// Clients of etcd and Consul also use these numbers in conditional writes. If a key had the
/// revision 500 on both sides, but with different values, such a write could wrongly succeed. The
/// cluster therefore skips a range of revisions, the *reservation*, and changes are copied to the
/// source only while its number is in that range. The cluster also compacts its history up to the
/// end of the reservation. So a watch that continues from any revision of the source gets a
/// compaction error.
///
/// The other systems need no reservation. Their numbers only follow the cluster's as closely as
/// they can.
final class SourceNumbers {
    /// Covers the marks, the ends of leases, and the follower's reports during a rollback.
    private static final int MARGIN = 16;

    /// Before a rollback, the reservations are small, because the source must pass through them.
    private static final int SMALL_RESERVATION = 128;

    private static final Duration TURN = Duration.ofSeconds(1);

    private final MigrationSource source;
    private final ClusterSide cluster;
    private final FollowerHost around;

    /// The reservation begins after this number.
    private long floor;

    private long ceiling;
    private long gap;

    SourceNumbers(MigrationSource source, ClusterSide cluster, FollowerHost around) {
        this.source = source;
        this.cluster = cluster;
        this.around = around;
    }

    boolean usesReservations() {
        return source.reservationSize() > 0;
    }

    /// Returns whether the source has reached its reservation, and so could begin a new one.
    boolean isReached() {
        return source.number() >= floor;
    }

    boolean isUsedUp() {
        return usesReservations() && source.number() + 2 * MARGIN > ceiling;
    }

    /// Forgets the reservation, which a restored cluster may no longer have.
    void forget() {
        floor = 0;
        ceiling = 0;
    }

    /// Makes a new reservation, and returns its last number.
    long reserve(boolean isSmall) {
        int size = isSmall ? SMALL_RESERVATION : source.reservationSize();
        ceiling = cluster.reserve(source.number(), size);
        floor = ceiling - size;
        return ceiling;
    }

    /// Raises the source's number for up to a second, and returns whether copies may be written.
    boolean raise(boolean isLast) throws IOException {
        long target = usesReservations() ? floor : cluster.number() + (isLast ? MARGIN : 0);
        long began = around.nanos();
        do {
            gap = source.advancePast(target);
        } while (canShrink() && !around.hasPassed(TURN, began));
        return !usesReservations() || !canShrink();
    }

    private boolean canShrink() {
        return gap > 0 && gap <= MigrationSource.GAP_MAX;
    }

    /// Returns the greatest number that a copy may get.
    long copyNumberMax() {
        return usesReservations() ? ceiling - MARGIN : Long.MAX_VALUE;
    }

    /// Returns how many writes the source needs to reach the cluster; 0 if that is hopeless.
    long behind(boolean isForRollback) {
        if (gap > MigrationSource.GAP_MAX) {
            return 0;
        }
        return usesReservations() && isForRollback ? Math.max(gap, cluster.number() - source.number()) : gap;
    }

    /// Describes the state of the numbers at the end of a rollback.
    String outcome() {
        return gap == 0
                ? "the source's numbers are above the cluster's"
                : "WARNING: the source's numbers are " + gap
                        + " below the cluster's: restart all clients, and reset fencing tokens";
    }
}
