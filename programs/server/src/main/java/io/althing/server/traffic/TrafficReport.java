package io.althing.server.traffic;

import java.util.List;

/// The traffic statistics of one member. Members send these reports to each other as JSON.
///
/// @param protocols the statistics of each enabled protocol
/// @param leaderChanges the most recent leader changes that the member has seen, oldest first
public record TrafficReport(List<Use> protocols, List<LeaderChange> leaderChanges) {
    /// The number of seconds that the lists of recent counts cover.
    public static final int RECENT_SECONDS = 300;

    /// The traffic of one protocol.
    ///
    /// @param addresses the URLs of the protocol's own ports; empty if it is served on the client
    ///     port
    /// @param requests the number of requests since the member started
    /// @param errors the number of errors since the member started
    /// @param recentRequests the number of requests in each recent second, oldest first
    /// @param recentErrors the number of errors in each recent second, oldest first
    public record Use(
            String name,
            List<String> addresses,
            int connections,
            long requests,
            long errors,
            List<Long> recentRequests,
            List<Long> recentErrors) {}

    /// A change of leader.
    ///
    /// @param atMillis when the member noticed the change, which is up to a second after it
    ///     happened
    /// @param from the hexadecimal id of the previous leader
    /// @param to the hexadecimal id of the new leader
    public record LeaderChange(long atMillis, long term, String from, String to) {}

    /// The connections to one protocol that come from the same address and have the same users.
    ///
    /// @param users the users' names; empty while authentication is disabled, and before the first
    ///     request
    /// @param sinceMillis when the oldest of these connections was opened, in milliseconds since
    ///     1970
    public record Client(String protocol, String address, List<String> users, int connections, long sinceMillis) {}
}
