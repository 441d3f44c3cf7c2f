package io.althing.bench;

import io.althing.bench.migration.MigrationProof;
import io.althing.bench.overview.OverviewRun;
import io.althing.bench.system.AlthingSystem;
import io.althing.testkit.process.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;

/// The entry point of `./althing bench`. See [BenchOptions] for its options.
public final class Main {
    private static final int FAILED = 1;
    private static final int MISUSED = 2;
    private static final int REGRESSION = 3;

    /// A strong reference: a logger that is garbage collected loses its level.
    private static final Logger LOGS = Logger.getLogger("");

    private Main() {}

    public static void main(String[] arguments) {
        // Kill the child processes on exit, because a signal to this process alone would leave the servers running.
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly)));
        // Log only warnings, because ZooKeeper's client logs every step.
        LOGS.setLevel(Level.WARNING);
        System.setProperty("logback.configurationFile", "io/althing/bench/log.xml");
        try {
            System.exit(run(List.of(arguments)));
        } catch (IllegalArgumentException e) {
            System.err.println("althing bench: " + e.getMessage() + "\nTry './althing bench --help'.");
            System.exit(MISUSED);
        } catch (Exception | AssertionError e) {
            System.err.println("althing bench: " + (e instanceof IOException ? e.getMessage() : e));
            System.exit(FAILED);
        }
    }

    private static int run(List<String> arguments) throws Exception {
        if (arguments.contains("--help") || arguments.contains("help")) {
            System.out.print(BenchOptions.usage());
            return 0;
        }
        BenchOptions options = BenchOptions.parse(arguments);
        Path checkout = Path.of(System.getProperty("althing.sources", "."));
        Path program = Path.of(System.getProperty("althing.program", "programs/server/target/althing"));
        String jvmOptions =
                System.getenv().getOrDefault("ALTHING_JVM_OPTIONS", "").strip();
        var althing =
                new AlthingSystem(program, jvmOptions.isEmpty() ? List.of() : List.of(jvmOptions.split("\\s+", -1)));
        switch (options.command()) {
            case "overview" -> OverviewRun.run(options.flags(), althing, checkout);
            case "migration" -> MigrationProof.run(options.flags(), program, System.out::println);
            case "start" ->
                System.out.print(StartComparison.run(options.flags().words("--archives").stream()
                        .map(Path::of)
                        .toList()));
            case "redis-failover" -> {
                // The members run in this process, and would log into its output.
                LOGS.setLevel(Level.OFF);
                Path folder = Files.createTempDirectory("althing-bench");
                FailoverComparison.observe(folder, System.out::println);
                FileTrees.delete(folder);
            }
            default -> {
                return new LoadComparison(options, althing, checkout).run() ? REGRESSION : 0;
            }
        }
        return 0;
    }
}
