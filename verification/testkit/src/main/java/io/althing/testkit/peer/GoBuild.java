package io.althing.testkit.peer;

import io.althing.testkit.process.ChildProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/// Builds programs that distributions do not package.
public final class GoBuild {
    private GoBuild() {}

    /// Builds a Go program.
    ///
    /// @param source a folder with a Go module
    /// @param program the output file
    /// @throws IOException if the build fails; the message contains the reason
    public static void build(Path source, Path program) throws IOException {
        ChildProgram go = ChildProgram.of("go", "build", "-mod=readonly", "-o", program.toString(), ".")
                .in(source);
        // Without this, go would download another version of itself when go.mod requires one.
        go.environment("GOTOOLCHAIN", "local");
        go.limit(Duration.ofMinutes(15)).run().orThrow();
    }
}
