package io.althing.feature.zookeeper.state;

import io.althing.store.data.Bytes;

/// The stored form of a session. Its row is attached to the lease that has the same id as the
/// session.
///
/// @param attachment the number of the session's latest connection, counted from 1
/// @param client the client's address on the latest connection
record SessionRecord(long attachment, long timeoutMillis, Bytes password, String client) {
    SessionRecord attached(String newClient) {
        return new SessionRecord(attachment + 1, timeoutMillis, password, newClient);
    }
}
