package io.althing.protocol.zookeeper.connection;

import java.util.Set;

/// One connection with a session, for operators.
///
/// @param address of the client, with its port
/// @param queued requests without a response
/// @param isReading false while so many requests wait that the member reads no further ones
/// @param isSyncing whether a request waits for the leader's commit index
/// @param watchedPaths not a copy: for immediate use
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
