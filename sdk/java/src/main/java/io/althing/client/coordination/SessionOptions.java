package io.althing.client.coordination;

import java.time.Duration;

/// The options of a session.
///
/// @param ttl the time without a heartbeat after which the session expires, in whole seconds and at
///     least 1 s. The server raises a value that is too short to survive a leader election.
/// @param lockDelay how long the session's locks stay unavailable after it expires, so that
///     requests which its client has already sent can finish
/// @param label a description that operators see; at most 256 characters
public record SessionOptions(Duration ttl, Duration lockDelay, String label) {
    public SessionOptions {
        if (ttl.toSeconds() < 1) {
            throw new IllegalArgumentException("the TTL of a session must be at least 1 s, not " + ttl);
        }
        if (lockDelay.isNegative()) {
            throw new IllegalArgumentException("the lock-delay must not be negative: " + lockDelay);
        }
    }

    /// Returns options with a TTL of 15 s, a `lockDelay` of zero, and this process's id as the
    /// label.
    public static SessionOptions defaults() {
        return new SessionOptions(
                Duration.ofSeconds(15),
                Duration.ZERO,
                "pid " + ProcessHandle.current().pid());
    }

    public SessionOptions ttl(Duration other) {
        return new SessionOptions(other, lockDelay, label);
    }

    public SessionOptions lockDelay(Duration other) {
        return new SessionOptions(ttl, other, label);
    }

    public SessionOptions label(String other) {
        return new SessionOptions(ttl, lockDelay, other);
    }
}
