package io.althing.feature.zookeeper.state;

import io.althing.store.data.Bytes;

/// What is stored of a session. The key is attached to its lease, which has the same id.
///
/// @param attachment counts its connections
/// @param client address of the last one
record SessionRecord(long attachment, long timeoutMillis, Bytes password, String client) {
    SessionRecord attached(String newClient) {
        return new SessionRecord(attachment + 1, timeoutMillis, password, newClient);
    }
}
