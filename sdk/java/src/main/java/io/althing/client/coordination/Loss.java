package io.althing.client.coordination;

/// Why a resource is no longer held, other than by a release of this client.
///
/// @param by name of the user that released it by force; empty if unknown, and while authentication
///     is disabled
public record Loss(Reason reason, String by) {
    static final Loss SESSION_LOST = new Loss(Reason.SESSION_LOST, "");
    static final Loss HOLD_EXPIRED = new Loss(Reason.HOLD_EXPIRED, "");

    /// The reasons.
    public enum Reason {
        /// No heartbeat succeeded in time, or the cluster ended the session.
        SESSION_LOST,
        /// The hold limit has expired.
        HOLD_EXPIRED,
        /// An operator released it by force. The session and its other resources remain.
        FORCED_OUT
    }

    static Loss forcedOut(String by) {
        return new Loss(Reason.FORCED_OUT, by);
    }

    /// Describes the loss, such as `it was released by force, by ann`.
    @Override
    public String toString() {
        return switch (reason) {
            case SESSION_LOST -> "its session was lost";
            case HOLD_EXPIRED -> "its hold limit is over";
            case FORCED_OUT -> "it was released by force" + (by.isEmpty() ? "" : ", by " + by);
        };
    }
}
