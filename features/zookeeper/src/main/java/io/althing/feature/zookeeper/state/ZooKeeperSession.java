package io.althing.feature.zookeeper.state;

/// A session as operators see it.
///
/// @param client the client's address on the session's latest connection
public record ZooKeeperSession(SessionAttachment attachment, long timeoutMillis, String client) {}
