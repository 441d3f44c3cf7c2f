package io.althing.platform;

import io.althing.platform.authentication.JwtOptions;
import io.althing.store.memory.HeapShare;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Settings that all protocols of a member share.
///
/// @param tokenLife how long a login token is valid
/// @param jwt the settings for JSON Web Tokens; null to use tokens that are signed with the
///     cluster's own key
/// @param bcryptCost the cost factor of password hashes, 4 to 31; each step doubles the work
/// @param requestBytesMax the maximum size of a request
/// @param responseBytesMax the maximum size of one response; 0 for half of the limit for all
///     responses
/// @param responsesBytesMax the maximum total size of all responses in flight; 0 for a quarter of
///     the heap
/// @param slowAfter a request that takes longer is listed as slow
/// @param quotaBytes the quota of etcd's keys with their old versions; 0 for no quota
/// @param temporaryDirectory the directory for large temporary files of requests; it may not exist
///     yet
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

    /// The largest message that gRPC can send.
    private static final long MESSAGE_BYTES_MAX = Integer.MAX_VALUE - (1 << 20);

    /// Returns the limit for the total size of all responses in flight, with the default applied.
    public long allResponsesBytes() {
        return responsesBytesMax > 0 ? responsesBytesMax : HeapShare.ANSWERS.bytes();
    }

    /// Returns the limit for the size of one response, with the default applied.
    public long oneResponseBytes() {
        return Math.min(MESSAGE_BYTES_MAX, responseBytesMax > 0 ? responseBytesMax : allResponsesBytes() / 2);
    }

    /// Logs a warning if the heap leaves responses less memory than these options allow.
    ///
    /// @param bytesMax the memory that responses really get
    void warnIfLimited(long bytesMax) {
        if (Math.max(responsesBytesMax, responseBytesMax) > HeapShare.ANSWERS.bytes()) {
            System.getLogger(ProtocolOptions.class.getName())
                    .log(
                            System.Logger.Level.WARNING,
                            "event=config note=\"responses get only {0} MiB, less than the flags allow: add memory\"",
                            bytesMax >> 20);
        }
    }
}
