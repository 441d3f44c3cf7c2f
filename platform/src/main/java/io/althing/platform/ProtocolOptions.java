package io.althing.platform;

import io.althing.platform.authentication.JwtOptions;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Settings that all protocols of a member share.
///
/// @param tokenLife how long a token is valid
/// @param jwt null for tokens that members sign with the key of the cluster
/// @param bcryptCost binary logarithm of the work that a password hash takes, 4 to 31
/// @param requestBytesMax longest request that a protocol accepts
/// @param responseBytesMax most bytes of one response; 0 for half of what all may take
/// @param responsesBytesMax most bytes of all responses in flight; 0 for a quarter of the heap
/// @param slowAfter a request that takes longer is listed as slow
/// @param quotaBytes most bytes of current keys and values; 0 for no quota
/// @param temporaryDirectory for large files that a request needs; may not exist yet
/// @param isPlaintextAllowed whether passwords and data may be sent to other systems without TLS
public record ProtocolOptions(
        Duration tokenLife,
        @Nullable JwtOptions jwt,
        int bcryptCost,
        int requestBytesMax,
        long responseBytesMax,
        long responsesBytesMax,
        Duration slowAfter,
        long quotaBytes,
        Path temporaryDirectory,
        boolean isPlaintextAllowed) {
    public static final ProtocolOptions DEFAULT = new ProtocolOptions(
            Duration.ofMinutes(5), null, 10, 1_572_864, 0, 0, Duration.ofMillis(300), 0, Path.of("temporary"), false);

    private static final int RESPONSES_PART_OF_HEAP = 4;

    /// The limit of gRPC.
    private static final long MESSAGE_BYTES_MAX = Integer.MAX_VALUE - (1 << 20);

    /// Most bytes of all responses in flight in this process.
    public long allResponsesBytes() {
        return responsesBytesMax > 0 ? responsesBytesMax : Runtime.getRuntime().maxMemory() / RESPONSES_PART_OF_HEAP;
    }

    /// Most bytes of one response in this process.
    public long oneResponseBytes() {
        return Math.min(MESSAGE_BYTES_MAX, responseBytesMax > 0 ? responseBytesMax : allResponsesBytes() / 2);
    }
}
