package io.althing.client.admin;

import io.althing.client.kv.Bytes;
import java.util.Optional;

/// A key of Consul's clients.
///
/// @param value empty in a list
/// @param sizeBytes of the value, also in a list
/// @param flags a number that clients choose; unsigned
/// @param lockIndex how often its lock was acquired
/// @param session that holds its lock
/// @param createIndex the revision of its creation
/// @param modifyIndex the revision of its last change
/// @param isFolder whether this entry of a list stands for all keys that begin with `key`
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
    /// A session. Its name and node are empty unless the user may read `session/NODE`.
    public record Holder(String id, String name, String node) {}

    static ConsulKey of(io.althing.api.v1.ConsulKey wire) {
        var session = wire.getSession();
        return new ConsulKey(
                wire.getKey(),
                Bytes.of(wire.getValue()),
                wire.getSizeBytes(),
                wire.getFlags(),
                wire.getLockIndex(),
                wire.hasSession()
                        ? Optional.of(new Holder(session.getId(), session.getName(), session.getNode()))
                        : Optional.empty(),
                wire.getCreateIndex(),
                wire.getModifyIndex(),
                wire.getFolder());
    }
}
