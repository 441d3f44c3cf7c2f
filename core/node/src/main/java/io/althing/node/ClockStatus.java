package io.althing.node;

/// Describes how the cluster time relates to the members' wall clocks, as one member sees it. The
/// *cluster time* is the time that the leader writes into log entries. All values are in
/// milliseconds, and differences up to [#TOLERANCE_MILLIS] are reported as 0.
///
/// @param clusterMillis the cluster time, since 1970
/// @param behindMillis how far the cluster time is behind the clocks of a majority, because it has
///     not yet followed a jump of those clocks. Negative if the cluster time is ahead
/// @param holdMillis how much longer the cluster waits before it follows that jump
/// @param ownErrorMillis how far this member's clock is ahead of the majority's; negative if it is
///     behind
public record ClockStatus(long clusterMillis, long behindMillis, long holdMillis, long ownErrorMillis) {
    /// The largest difference between clocks that is corrected gradually. A larger difference
    /// counts as a jump.
    public static final long TOLERANCE_MILLIS = 1_000;

    /// Returns the time on which the wall clocks of a majority of the members agree, in milliseconds
    /// since 1970. It equals the cluster time, except after a jump of those clocks.
    public long majorityMillis() {
        return clusterMillis + behindMillis;
    }

    /// Converts a point in time that a client has specified, such as a deadline, into cluster time.
    /// The two differ only after the members' clocks have jumped. If it is unknown whether the
    /// client's clock has jumped too, the later of the two possible results is returned.
    ///
    /// @param clientMillis the point in time, in milliseconds since 1970. 0 and negative values are
    ///     returned unchanged
    /// @param clientNowMillis what the client's clock showed when it sent the request; 0 if
    ///     unknown. It reveals whether that clock has jumped with the members' clocks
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
