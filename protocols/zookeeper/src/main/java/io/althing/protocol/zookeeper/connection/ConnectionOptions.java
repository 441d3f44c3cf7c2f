package io.althing.protocol.zookeeper.connection;

import java.time.Duration;
import java.util.Map;

/// The settings that apply to all ZooKeeper connections of a member.
///
/// @param frameBytesMax the maximum size of a request
/// @param isLinearizable whether a read waits until all writes committed before it are applied on
///     this member
/// @param superDigest the `user:hash` of the superuser, to whom ACLs do not apply; empty if there
///     is none
/// @param saslPasswords the SASL password of each user
public record ConnectionOptions(
        int frameBytesMax,
        Duration sessionTimeoutMin,
        Duration sessionTimeoutMax,
        boolean isLinearizable,
        String superDigest,
        Map<String, String> saslPasswords) {
    /// Returns the session timeout that a client gets: the requested timeout, clamped to the
    /// configured range.
    Duration sessionTimeout(int requestedMillis) {
        return Duration.ofMillis(
                Math.clamp(requestedMillis, sessionTimeoutMin.toMillis(), sessionTimeoutMax.toMillis()));
    }
}
