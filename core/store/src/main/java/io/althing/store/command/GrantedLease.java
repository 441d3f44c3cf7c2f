package io.althing.store.command;

import java.time.Duration;

/// A lease as readers see it.
///
/// @param ttl the granted time to live, not the remaining time
/// @param owner the user who granted the lease; empty if that is not known
public record GrantedLease(long id, Duration ttl, String owner) {
    public static GrantedLease ofSeconds(long id, long ttlSeconds) {
        return new GrantedLease(id, Duration.ofSeconds(ttlSeconds), "");
    }

    /// Returns the time to live in seconds, rounded up, as etcd's API reports it.
    public long ttlSeconds() {
        return Math.ceilDiv(ttl.toMillis(), 1_000L);
    }
}
