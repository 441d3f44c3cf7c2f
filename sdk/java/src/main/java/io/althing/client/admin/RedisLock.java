package io.althing.client.admin;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// A lock held by a Redis client. A key counts as a lock if it was created in the way that Redis
/// lock libraries create theirs.
///
/// @param database the number of the Redis database, 0 to 15
/// @param holders the key's string value, or the first 10 fields of its hash. Each is truncated to
///     200 bytes.
/// @param token the revision of the key's last change, as the command `ALTHING.REVISION` returns it
/// @param since when the lock was acquired
/// @param expiresAt when the lock expires unless it is renewed; empty if it never expires
/// @param client the address, user and name of the connection that has created the key, if known
public record RedisLock(
        int database,
        String name,
        List<String> holders,
        long token,
        Instant since,
        Optional<Instant> expiresAt,
        String client) {
    public RedisLock(
            int database, String name, List<String> holders, long token, Instant since, Optional<Instant> expiresAt) {
        this(database, name, holders, token, since, expiresAt, "");
    }
}
