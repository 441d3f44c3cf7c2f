package io.althing.chaos.cluster;

import io.althing.testkit.process.ChildProgram;
import java.io.IOException;
import java.time.Duration;

/// Runs command line tools of the system.
public final class HostTools {
    private static final long LIMIT_SECONDS = 30;

    private HostTools() {}

    /// Runs a command, and waits at most 30 seconds for it to end.
    ///
    /// @throws IOException if the command fails; the message contains its output
    public static void run(String... command) throws IOException {
        ChildProgram.of(command).limit(Duration.ofSeconds(LIMIT_SECONDS)).run().orThrow();
    }
}
