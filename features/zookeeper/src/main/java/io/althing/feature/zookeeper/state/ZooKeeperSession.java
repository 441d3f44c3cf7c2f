package io.althing.feature.zookeeper.state;

/// A session as operators see it.
///
/// @param client address of its connection
public record ZooKeeperSession(SessionAttachment attachment, long timeoutMillis, String client) {}
