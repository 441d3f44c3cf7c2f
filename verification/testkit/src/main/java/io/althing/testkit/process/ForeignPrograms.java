package io.althing.testkit.process;

import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// Finds programs and client libraries of other projects. The build does not need them, so each
/// method skips the calling test if what it looks for is not installed. `.ci/run` installs them.
public final class ForeignPrograms {
    private ForeignPrograms() {}

    /// Returns the program with this name on the `PATH` or in `/usr/sbin`.
    public static Path find(String name) {
        String folders = System.getenv().getOrDefault("PATH", "") + File.pathSeparator + "/usr/sbin";
        return Stream.of(folders.split(File.pathSeparator))
                .map(folder -> Path.of(folder, name))
                .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                .findFirst()
                .orElseGet(() -> abort(name + " is not on the PATH; .ci/run installs it"));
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

    private static boolean succeeds(List<String> command) {
        try {
            Process process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            return ServerProgram.awaitEnd(process) == 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
