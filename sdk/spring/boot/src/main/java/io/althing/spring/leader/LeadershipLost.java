package io.althing.spring.leader;

/// This process no longer leads an election. Published once for each [LeadershipAcquired], after
/// it.
///
/// @param election its name
/// @param token the fencing token under which it led
/// @param reason if it is [Reason#LOST] or [Reason#FORCED_OUT], another process may lead already
public record LeadershipLost(String election, long token, Reason reason) {
    /// Why a leadership ended.
    public enum Reason {
        /// The session was lost: no heartbeat succeeded in time, or the cluster ended it.
        LOST,
        /// An operator ended it by force. This process is a candidate again, after those that are
        /// waiting.
        FORCED_OUT,
        /// [LeaderElections#resign(String)] was called: the next candidate leads when the listeners
        /// of this event have returned.
        RESIGNED,
        /// The application stops: the next candidate leads when the listeners of this event have
        /// returned.
        STOPPED
    }
}
