package io.althing.protocol.zookeeper.connection;

import java.time.Duration;
import java.util.Map;

/// @param frameBytesMax longest request
/// @param isLinearizable whether reads wait for everything that was committed before them
/// @param superDigest `user:hash` of a client that may do everything; empty for none
/// @param saslPasswords by user
public record ConnectionOptions(
        int frameBytesMax,
        Duration sessionTimeoutMin,
        Duration sessionTimeoutMax,
        boolean isLinearizable,
        String superDigest,
        Map<String, String> saslPasswords) {
    /// The timeout that a client gets.
    Duration sessionTimeout(int requestedMillis) {
        return Duration.ofMillis(
                Math.clamp(requestedMillis, sessionTimeoutMin.toMillis(), sessionTimeoutMax.toMillis()));
    }
}
