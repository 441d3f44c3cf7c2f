package io.althing.server.traffic;

import java.util.List;

/// What one member has counted. Members send it to each other as JSON.
///
/// @param protocols those that are on
/// @param leaderChanges the latest ones that the member has seen, the oldest first
public record TrafficReport(List<Use> protocols, List<LeaderChange> leaderChanges) {
    /// The length of the lists of recent counts.
    public static final int RECENT_SECONDS = 300;

    /// @param addresses the protocol's own ports; empty if it is served on the client port
    /// @param requests since the member started, as `errors`
    /// @param recentRequests one number for each second, the oldest first, as `recentErrors`
    public record Use(
            String name,
            List<String> addresses,
            int connections,
            long requests,
            long errors,
            List<Long> recentRequests,
            List<Long> recentErrors) {}

    /// @param atMillis when the member noticed it, at most a second late
    /// @param from the id of the leader before, in hexadecimal, as `to`
    public record LeaderChange(long atMillis, long term, String from, String to) {}

    /// The connections of one protocol from one address with the same users.
    ///
    /// @param users empty while authentication is off, and before the first request
    /// @param sinceMillis when the oldest of the connections began
    public record Client(String protocol, String address, List<String> users, int connections, long sinceMillis) {}
}
