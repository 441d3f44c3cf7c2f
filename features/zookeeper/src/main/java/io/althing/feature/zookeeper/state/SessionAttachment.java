package io.althing.feature.zookeeper.state;

/// Identifies a session together with one of its connections.
///
/// @param session the id of the session, which is also the id of its lease
/// @param attachment the number of the connection, which increases each time the client reconnects;
///     only the latest connection may send requests
public record SessionAttachment(long session, long attachment) {
    /// The placeholder for requests that belong to no session, such as the requests of operators.
    public static final SessionAttachment NONE = new SessionAttachment(0, 0);
}
