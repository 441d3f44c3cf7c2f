package io.althing.feature.config.state.model;

/// Which release a client has.
///
/// @param release the last one that it received
/// @param message why it failed; empty for none
/// @param millis since 1970, by the clock of the member that received the report
public record ClientReport(ConfigClient client, long release, ReportStatus status, String message, long millis) {
    private static final int MESSAGE_LENGTH_MAX = 4_096;

    /// @throws IllegalArgumentException if the message is longer than 4,096 characters
    public ClientReport {
        if (message.length() > MESSAGE_LENGTH_MAX) {
            throw new IllegalArgumentException("the message of a report has " + message.length()
                    + " characters, the limit is " + MESSAGE_LENGTH_MAX);
        }
    }
}
