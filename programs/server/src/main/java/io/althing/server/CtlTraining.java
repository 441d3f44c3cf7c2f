package io.althing.server;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The training run that records a separate ahead-of-time (AOT) cache for `ctl`. A JVM loads all
/// classes of its cache at startup, and `ctl` needs only a fifth of the classes that a member
/// needs.
final class CtlTraining {
    /// The command of `ctl.jar` that runs the training.
    static final String COMMAND = "train-ctl";

    private static final List<List<String>> COMMANDS = List.of(
            List.of("--help"),
            List.of("put", "training", "value"),
            List.of("get", "training"),
            List.of("get", "--prefix", "train/1/", "-o", "json"),
            List.of("lock", "training", "--", "true"),
            List.of("lock", "show", "training", "-o", "json"),
            List.of("member", "list"),
            List.of("del", "training"),
            // With a long timeout, ctl uses gRPC's own transport, as it does for TLS and streams. This records
            // those classes.
            List.of("put", "training", "value", "--timeout", "60"));

    private CtlTraining() {}

    /// Runs the training of `ctl.jar` in a child JVM, which has the same options as this JVM and
    /// writes the cache.
    ///
    /// @param cache the path of the cache to write; `ctl.jar` must be in the same directory
    /// @param endpoint the address of a running member, to which the commands are sent
    static void record(String cache, String endpoint) throws IOException, InterruptedException {
        ProcessHandle.Info self = ProcessHandle.current().info();
        List<String> command = new ArrayList<>();
        command.add(self.command()
                .orElseThrow(() ->
                        new IOException("the operating system does not report the command line of this process")));
        for (String each : self.arguments().orElse(new String[0])) {
            if (each.equals("-jar") || each.equals("-cp")) {
                break;
            }
            command.add(each.startsWith("-XX:AOTCacheOutput=") ? "-XX:AOTCacheOutput=" + cache : each);
        }
        String program = Path.of(cache).resolveSibling("ctl.jar").toString();
        // The launcher script sets this property too. Without it, the cache would hold the wrong classes for
        // reflection.
        command.add("-Djdk.reflect.useNativeAccessorOnly=true");
        command.addAll(List.of("-jar", program, COMMAND, endpoint));
        int exitCode = new ProcessBuilder(command).inheritIO().start().waitFor();
        if (exitCode != 0) {
            throw new IOException("the commands of ctl ended with " + exitCode);
        }
    }

    /// Runs the training commands in this JVM. Returns 0, or the exit code of the first command
    /// that fails.
    static int run(String endpoint) {
        for (List<String> each : COMMANDS) {
            List<String> command = new ArrayList<>(each);
            if (!each.getFirst().startsWith("-")) {
                command.addAll(1, List.of("--endpoints", endpoint));
            }
            int exitCode = CtlMain.run(command);
            if (exitCode != 0) {
                return exitCode;
            }
        }
        return 0;
    }
}
