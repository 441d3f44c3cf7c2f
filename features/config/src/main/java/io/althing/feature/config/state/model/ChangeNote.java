package io.althing.feature.config.state.model;

/// Who made a change, when and why.
///
/// @param user the authenticated user; empty while authentication is off, and for changes that the
///     cluster makes by itself
/// @param millis since 1970: in a request, by the clock of the member that received it; in the log, by that
///     of the cluster
/// @param reason for people; may be empty
public record ChangeNote(String user, long millis, String reason) {
    private static final int REASON_LENGTH_MAX = 4_096;

    /// @throws IllegalArgumentException if the reason is longer than 4,096 characters
    public ChangeNote {
        if (reason.length() > REASON_LENGTH_MAX) {
            throw new IllegalArgumentException(
                    "the reason has " + reason.length() + " characters, the limit is " + REASON_LENGTH_MAX);
        }
    }

    public ChangeNote at(long otherMillis) {
        return new ChangeNote(user, otherMillis, reason);
    }
}
