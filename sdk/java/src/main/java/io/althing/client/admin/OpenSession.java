package io.althing.client.admin;

import io.althing.api.v1.SessionClaim;
import io.althing.api.v1.SessionState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// A session of any client, as the cluster sees it. [io.althing.client.lease.Leases#find] returns
/// its remaining time.
///
/// @param user that opened it; empty if authentication was disabled then, and for callers other
///     than root and that user
/// @param label set by the client: a host, a program
/// @param lockDelay how long its locks stay unavailable after it expires
/// @param since approximate time of its opening; empty if the member that was asked does not know
///     it
/// @param holds at most 256
/// @param waitsFor at most 256
public record OpenSession(
        long id,
        String user,
        String label,
        Duration ttl,
        Duration lockDelay,
        Optional<Instant> since,
        List<Claim> holds,
        List<Claim> waitsFor) {
    public OpenSession {
        holds = List.copyOf(holds);
        waitsFor = List.copyOf(waitsFor);
    }

    /// A resource that the session holds or waits for.
    ///
    /// @param owner within the session, such as a thread
    /// @param token fencing token of a held resource; for a waiting request, the revision at which
    ///     it was queued
    public record Claim(ResourceKind kind, String name, String owner, long token) {}

    static OpenSession of(SessionState wire) {
        return new OpenSession(
                wire.getSession(),
                wire.getUser(),
                wire.getLabel(),
                Duration.ofSeconds(wire.getTtlSeconds()),
                Duration.ofSeconds(wire.getLockDelaySeconds()),
                HeldResource.moment(wire.getSinceMillis()),
                claims(wire.getHoldsList()),
                claims(wire.getWaitsForList()));
    }

    private static List<Claim> claims(List<SessionClaim> wire) {
        return wire.stream()
                .map(each ->
                        new Claim(ResourceKind.of(each.getKind()), each.getName(), each.getOwner(), each.getToken()))
                .toList();
    }
}
