package io.althing.client.admin;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// A session of any client, as the cluster sees it. [io.althing.client.lease.Leases#find] returns
/// its remaining time.
///
/// @param user the user who opened the session. It is empty if authentication was disabled then, or
///     if the caller is neither root nor that user.
/// @param label a description that the client chose, such as its host or program
/// @param lockDelay how long the session's locks stay unavailable after it expires
/// @param since approximately when the session was opened; empty if the responding member does not
///     know
/// @param holds up to 256 resources that the session holds
/// @param waitsFor up to 256 resources that the session waits for
/// @param client where the session was opened; visible to the same callers as `user`
public record OpenSession(
        long id,
        String user,
        String label,
        Duration ttl,
        Duration lockDelay,
        Optional<Instant> since,
        List<Claim> holds,
        List<Claim> waitsFor,
        Client client) {
    public OpenSession {
        holds = List.copyOf(holds);
        waitsFor = List.copyOf(waitsFor);
    }

    public OpenSession(
            long id,
            String user,
            String label,
            Duration ttl,
            Duration lockDelay,
            Optional<Instant> since,
            List<Claim> holds,
            List<Claim> waitsFor) {
        this(id, user, label, ttl, lockDelay, since, holds, waitsFor, Client.UNKNOWN);
    }

    /// The client that has opened a session. A text is empty if it is not known.
    ///
    /// @param address the IP address from which the cluster has received the request
    public record Client(String host, String application, String address, String user) {
        static final Client UNKNOWN = new Client("", "", "", "");
    }

    /// A resource that the session holds or waits for.
    ///
    /// @param owner identifies the holder or waiter within the session, such as a thread
    /// @param token the fencing token of a held resource; for a waiting request, the revision at
    ///     which it was queued
    public record Claim(ResourceKind kind, String name, String owner, long token) {}
}
