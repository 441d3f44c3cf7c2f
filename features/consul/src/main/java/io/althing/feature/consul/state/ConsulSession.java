package io.althing.feature.consul.state;

import java.time.Duration;
import java.util.List;
import java.util.UUID;

/// A Consul session, with which a client holds locks on keys. The session ends when its lease ends.
///
/// @param lease the id of the session's lease, which the creator chooses together with `id`;
///     renewing the lease renews the session
/// @param node the name of the node that the session belongs to
/// @param checks the names of the node's health checks that end the session when they become
///     critical
/// @param serviceChecks like `checks`, for the health checks of the service instances on the node
/// @param lockDelay how long the keys that the session held cannot be locked after the session has
///     ended
/// @param deletesKeys whether the locked keys are deleted, instead of released, when the session
///     ends
/// @param ttl the time to live; the session expires twice this time after its last renewal. Zero
///     means that the session does not expire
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
    /// The lease TTL of a session without a TTL. Every lease needs a TTL, so this is 100 years.
    private static final Duration NO_LIMIT = Duration.ofDays(36_500);

    public ConsulSession {
        checks = List.copyOf(checks);
        serviceChecks = List.copyOf(serviceChecks);
    }

    /// Returns the TTL of the session's lease, which is twice the TTL of the session. Consul also
    /// waits twice the TTL, and clients rely on that. For example, Patroni requests half of the
    /// time for which its primary must keep the lock.
    Duration leaseTtl() {
        return ttl.isZero() ? NO_LIMIT : ttl.multipliedBy(2);
    }
}
