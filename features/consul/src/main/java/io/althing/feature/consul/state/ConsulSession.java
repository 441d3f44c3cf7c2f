package io.althing.feature.consul.state;

import java.time.Duration;
import java.util.List;
import java.util.UUID;

/// A session, which can hold locks. It ends with its lease.
///
/// @param lease its id, chosen with that of the session; to be renewed like any other
/// @param node the name of the node that it belongs to
/// @param checks names of the checks of the node that end the session when they become critical
/// @param serviceChecks the same for checks of the node's instances
/// @param lockDelay for how long no session can acquire the locks that it held when it ended
/// @param deletesKeys whether the keys that it has locked are deleted when it ends, not released
/// @param ttl it lives twice as long after each renewal; zero for a session that has no limit
public record ConsulSession(
        UUID id,
        long lease,
        String name,
        String node,
        List<String> checks,
        List<String> serviceChecks,
        Duration lockDelay,
        boolean deletesKeys,
        Duration ttl) {
    /// Longer than any session lives: a lease always has an end.
    private static final Duration NO_LIMIT = Duration.ofDays(36_500);

    public ConsulSession {
        checks = List.copyOf(checks);
        serviceChecks = List.copyOf(serviceChecks);
    }

    /// Consul promises the TTL and waits twice as long. Clients count on that: Patroni asks for half of
    /// the time for which its primary must keep the lock.
    Duration leaseTtl() {
        return ttl.isZero() ? NO_LIMIT : ttl.multipliedBy(2);
    }
}
