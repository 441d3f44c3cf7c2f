package io.althing.client.coordination;

import io.althing.api.mapping.LocalProcess;
import java.time.Duration;

/// The options of a session.
///
/// @param ttl the time without a heartbeat after which the session expires, in whole seconds and at
///     least 1 s. The server raises a value that is too short to survive a leader election.
/// @param lockDelay how long the session's locks stay unavailable after it expires, so that
///     requests which its client has already sent can finish
/// @param label a description that operators see; at most 256 characters
/// @param application the program's name, which operators see with its locks. The name in the
///     client's options also identifies its consumers in dead letters.
public record SessionOptions(Duration ttl, Duration lockDelay, String label, String application) {
    public SessionOptions {
        if (ttl.toSeconds() < 1) {
            throw new IllegalArgumentException("the TTL of a session must be at least 1 s, not " + ttl);
        }
        if (lockDelay.isNegative()) {
            throw new IllegalArgumentException("the lock-delay must not be negative: " + lockDelay);
        }
    }

    /// Creates options whose application is the name of this program's jar or main class.
    public SessionOptions(Duration ttl, Duration lockDelay, String label) {
        this(ttl, lockDelay, label, LocalProcess.application());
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
        return new SessionOptions(other, lockDelay, label, application);
    }

    public SessionOptions lockDelay(Duration other) {
        return new SessionOptions(ttl, other, label, application);
    }

    public SessionOptions label(String other) {
        return new SessionOptions(ttl, lockDelay, other, application);
    }

    public SessionOptions application(String other) {
        return new SessionOptions(ttl, lockDelay, label, other);
    }
}
