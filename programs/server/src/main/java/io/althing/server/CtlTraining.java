package io.althing.server;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Records what `ctl` needs, for a separate ahead-of-time cache: a JVM loads all classes of its
/// cache when it starts, and `ctl` needs a fifth of a member's.
final class CtlTraining {
    /// The command of `ctl.jar` that runs the training.
    static final String COMMAND = "train-ctl";

    private static final List<List<String>> COMMANDS = List.of(
            List.of("--help"),
            List.of("put", "training", "value"),
            List.of("get", "training"),
            List.of("get", "--prefix", "train/1/", "-o", "json"),
            List.of("lock", "training", "--", "true"),
            List.of("del", "training"),
            // A long wait uses gRPC's transport, as TLS and streams do.
            List.of("put", "training", "value", "--timeout", "60"));

    private CtlTraining() {}

    /// Lets another JVM with the options of this one run `ctl.jar` and write the cache beside it.
    ///
    /// @param endpoint of a member that serves meanwhile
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
        // The launcher sets it too; without it, the cache would have other classes for reflection.
        command.add("-Djdk.reflect.useNativeAccessorOnly=true");
        command.addAll(List.of("-jar", program, COMMAND, endpoint));
        int exitCode = new ProcessBuilder(command).inheritIO().start().waitFor();
        if (exitCode != 0) {
            throw new IOException("the commands of ctl ended with " + exitCode);
        }
    }

    /// Executes the commands in this JVM.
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
