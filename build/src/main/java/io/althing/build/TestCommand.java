package io.althing.build;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// The main class of `./althing test`: see [TestRun].
public final class TestCommand {
    private static final int MISUSED = 2;

    private TestCommand() {}

    /// Runs the tests. The working directory must be the checkout.
    ///
    /// @param arguments the arguments of `./althing test`
    public static void main(String[] arguments) throws IOException, InterruptedException {
        try {
            System.exit(new TestRun(Path.of("").toAbsolutePath(), System.out).run(List.of(arguments)));
        } catch (IllegalArgumentException e) {
            System.err.println("althing test: " + e.getMessage());
            System.exit(MISUSED);
        }
    }
}
