package io.althing.client.coordination;

/// Describes why a client has lost a resource that it did not release itself.
///
/// @param by the user who released the resource by force; empty if unknown or if authentication is
///     disabled
public record Loss(Reason reason, String by) {
    static final Loss SESSION_LOST = new Loss(Reason.SESSION_LOST, "");
    static final Loss HOLD_EXPIRED = new Loss(Reason.HOLD_EXPIRED, "");

    /// The ways in which a resource can be lost.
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
