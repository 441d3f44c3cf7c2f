package io.althing.node;

/// How the cluster's time relates to the wall clocks, as one member sees it. All values are
/// milliseconds. Differences of up to [#TOLERANCE_MILLIS] are reported as 0.
///
/// @param clusterMillis the cluster's time, since 1970
/// @param behindMillis how far the cluster's time is behind the clocks of a majority: a jump that is
///     held back. Negative if it is ahead of them
/// @param holdMillis how much longer that jump is held back
/// @param ownErrorMillis how far this member's clock is ahead of the majority's; negative if behind
public record ClockStatus(long clusterMillis, long behindMillis, long holdMillis, long ownErrorMillis) {
    /// A larger difference is a jump. A smaller one is corrected gradually.
    public static final long TOLERANCE_MILLIS = 1_000;

    /// The time of day by the clocks of a majority, since 1970.
    public long majorityMillis() {
        return clusterMillis + behindMillis;
    }

    /// Returns the cluster's time at which a time that a client has named will come. Where the
    /// client's clock is not known, the result is the later of the two possible ones.
    ///
    /// @param clientMillis since 1970; 0 and negative values are returned as they are
    /// @param clientNowMillis what the client's clock showed when it sent the request; 0 if unknown.
    ///     It tells whether that clock has jumped with those of the members
    public long toClusterMillis(long clientMillis, long clientNowMillis) {
        boolean hasJumped = clientNowMillis <= 0
                ? behindMillis < 0
                : Math.abs(clientNowMillis - majorityMillis()) < Math.abs(clientNowMillis - clusterMillis);
        if (clientMillis <= 0 || !hasJumped || clientMillis > Long.MAX_VALUE - Math.abs(behindMillis)) {
            return clientMillis;
        }
        long convertedMillis = Math.max(1, clientMillis - behindMillis);
        return behindMillis < 0 || convertedMillis < clusterMillis + holdMillis ? convertedMillis : clientMillis;
    }
}
