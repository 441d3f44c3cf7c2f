package io.althing.client.admin;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// A lock of Redis' clients: a key that was created as lock libraries do it.
///
/// @param database from 0 to 15
/// @param holders what the clients have written: the string, or the first 10 fields of the hash.
///     Each is cut after 200 bytes
/// @param token the revision of its last change, as the command `ALTHING.REVISION` returns it
/// @param since when it was taken
/// @param expiresAt when it ends unless it is renewed; empty for never
public record RedisLock(
        int database, String name, List<String> holders, long token, Instant since, Optional<Instant> expiresAt) {
    static RedisLock of(io.althing.api.v1.RedisLock wire) {
        return new RedisLock(
                wire.getDatabase(),
                wire.getName(),
                List.copyOf(wire.getHoldersList()),
                wire.getToken(),
                Instant.ofEpochMilli(wire.getSinceMillis()),
                wire.getExpiresAtMillis() == 0
                        ? Optional.empty()
                        : Optional.of(Instant.ofEpochMilli(wire.getExpiresAtMillis())));
    }
}
