package io.althing.platform;

import java.time.Duration;

/// Options of protocols for tests: as [ProtocolOptions#DEFAULT], but password hashes take little
/// time.
public final class TestOptions {
    public static final ProtocolOptions DEFAULT = of(0, 0, ProtocolOptions.DEFAULT.slowAfter());

    private TestOptions() {}

    public static ProtocolOptions of(long responseBytesMax, long responsesBytesMax, Duration slowAfter) {
        return of(responseBytesMax, responsesBytesMax, slowAfter, 0);
    }

    public static ProtocolOptions withQuota(long quotaBytes) {
        return of(0, 0, ProtocolOptions.DEFAULT.slowAfter(), quotaBytes);
    }

    private static ProtocolOptions of(
            long responseBytesMax, long responsesBytesMax, Duration slowAfter, long quotaBytes) {
        return new ProtocolOptions(
                ProtocolOptions.DEFAULT.tokenLife(),
                null,
                4,
                ProtocolOptions.DEFAULT.requestBytesMax(),
                responseBytesMax,
                responsesBytesMax,
                slowAfter,
                quotaBytes,
                ProtocolOptions.DEFAULT.temporaryDirectory(),
                false);
    }
}
