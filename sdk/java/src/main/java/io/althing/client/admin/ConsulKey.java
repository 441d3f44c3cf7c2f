package io.althing.client.admin;

import io.althing.client.kv.Bytes;
import java.util.Optional;

/// An entry of the key-value store that Consul clients use.
///
/// @param value the value; empty in the results of [ConsulKeys#list]
/// @param sizeBytes the size of the stored value, even if `value` was left out
/// @param flags an unsigned number that clients may set freely
/// @param lockIndex how many times the key's lock has been acquired
/// @param session the session that holds the key's lock, if any
/// @param createIndex the revision at which the key was created
/// @param modifyIndex the revision at which the key was last changed
/// @param isFolder whether this list entry represents all keys that begin with `key`
public record ConsulKey(
        String key,
        Bytes value,
        int sizeBytes,
        long flags,
        long lockIndex,
        Optional<Holder> session,
        long createIndex,
        long modifyIndex,
        boolean isFolder) {
    /// The Consul session that holds a lock. `name` and `node` are empty unless the user may read
    /// `session/NODE`.
    public record Holder(String id, String name, String node) {}
}
