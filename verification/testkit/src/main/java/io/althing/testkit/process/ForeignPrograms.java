package io.althing.testkit.process;

import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/// Finds installed programs and client libraries of other projects. They are optional, so every
/// method except [#lookUp] skips the calling test if they are not installed. `.ci/run` installs
/// them.
///
/// A test without a tag finds no program here, even if the program is installed. Such a test must
/// pass on a machine that has only a JDK.
public final class ForeignPrograms {
    private static final boolean ARE_HIDDEN = Boolean.getBoolean("althing.foreign.hidden");

    private ForeignPrograms() {}

    /// Returns the program with this name on the `PATH` or in `/usr/sbin`.
    public static Path find(String name) {
        return lookUp(name).orElseGet(() -> abort(name + " is not on the PATH; .ci/run installs it"));
    }

    /// Returns the first of these programs that is on the `PATH`, in `/usr/sbin`, or in a folder of
    /// Debian's PostgreSQL. Skips no test.
    public static Optional<Path> lookUp(String... names) {
        if (ARE_HIDDEN) {
            return Optional.empty();
        }
        awaitInstallation();
        List<Path> folders = new ArrayList<>();
        for (String folder : System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1)) {
            folders.add(Path.of(folder));
        }
        folders.add(Path.of("/usr/sbin"));
        // Debian installs each major version into a folder of its own, which is not on the PATH.
        File[] versions = new File("/usr/lib/postgresql").listFiles();
        if (versions != null) {
            Stream.of(versions).forEach(version -> folders.add(version.toPath().resolve("bin")));
        }
        return Stream.of(names)
                .flatMap(name -> folders.stream().map(folder -> folder.resolve(name)))
                .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                .findFirst();
    }

    /// Returns a `python3` that can import the module.
    public static Path pythonWith(String module) {
        Path python = find("python3");
        assumeTrue(
                succeeds(List.of(python.toString(), "-c", "import " + module)),
                "Python cannot import " + module + "; .ci/run installs it from .ci/requirements.txt");
        return python;
    }

    /// Returns a `node` that finds the package, for example through `NODE_PATH`.
    public static Path nodeWith(String name) {
        Path node = find("node");
        assumeTrue(
                succeeds(List.of(node.toString(), "-e", "require.resolve(process.argv[1])", name)),
                "Node.js cannot find " + name + "; .ci/run installs it from .ci/node-packages.txt");
        return node;
    }

    /// `.ci/run` installs the programs beside the build, and deletes this file when it has finished.
    private static void awaitInstallation() {
        String marker = System.getenv("INSTALLATION_MARKER");
        while (marker != null && Files.exists(Path.of(marker))) {
            LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
            if (Thread.currentThread().isInterrupted()) {
                throw new IllegalStateException("the installation has not finished; its logs are beside " + marker);
            }
        }
    }

    private static boolean succeeds(List<String> command) {
        try {
            return ChildProgram.of(command).run().exitCode() == 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
