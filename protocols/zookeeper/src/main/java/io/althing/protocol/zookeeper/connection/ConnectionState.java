package io.althing.protocol.zookeeper.connection;

import java.util.Set;

/// Describes one connection for the operator commands.
///
/// @param address the client's address, with its port
/// @param queued the number of requests that have no response yet
/// @param isReading false while the member has paused reading, because too many requests are queued
/// @param isSyncing whether a request waits for the leader's commit index
/// @param watchedPaths a live view of the watched paths, which must be used immediately
public record ConnectionState(
        String address,
        long session,
        long timeoutMillis,
        long establishedMillis,
        int queued,
        boolean isReading,
        boolean isSyncing,
        RequestCounts counts,
        Set<String> watchedPaths) {}
