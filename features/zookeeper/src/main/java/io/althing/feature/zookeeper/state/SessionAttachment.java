package io.althing.feature.zookeeper.state;

/// A session and the connection that it is attached to.
///
/// @param session its id, which is that of its lease
/// @param attachment counts the connections of the session; only the last one may send requests
public record SessionAttachment(long session, long attachment) {
    /// For requests of operators, which belong to no session.
    public static final SessionAttachment NONE = new SessionAttachment(0, 0);
}
