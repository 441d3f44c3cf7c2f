package io.althing.platform;

import java.time.Duration;

/// Options of protocols for tests: as [ProtocolOptions#DEFAULT], but password hashes take little
/// time.
public final class TestOptions {
    public static final ProtocolOptions DEFAULT = of(0, 0, ProtocolOptions.DEFAULT.slowAfter());

    private TestOptions() {}

    public static ProtocolOptions of(long responseBytesMax, long responsesBytesMax, Duration slowAfter) {
        return new ProtocolOptions(
                ProtocolOptions.DEFAULT.tokenLife(),
                null,
                4,
                ProtocolOptions.DEFAULT.requestBytesMax(),
                responseBytesMax,
                responsesBytesMax,
                slowAfter,
                0,
                ProtocolOptions.DEFAULT.temporaryDirectory(),
                false);
    }
}
