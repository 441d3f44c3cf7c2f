package io.althing.bench.migration;

import io.althing.testkit.TestCluster;
import io.althing.testkit.migration.MigrationRun;
import io.althing.testkit.migration.OldSystem;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.FileTrees;
import io.althing.testkit.process.RunningProgram;
import io.althing.testkit.process.ServerProgram;
import io.althing.testkit.process.ToolFlags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/// Runs a [MigrationRun] with three processes on each side, and prints its figures.
public final class MigrationProof {
    /// The heap of the commands of a live migration. It shows that they do not keep the data.
    static final String SMALL_HEAP = "-Xmx256m";

    private static final int MEMBERS = 3;
    private static final List<String> SYSTEMS =
            List.of("etcd", "zookeeper", "consul", "nacos", "apollo", "kubernetes", "redis", "rocketmq");

    private MigrationProof() {}

    /// Runs the proof.
    ///
    /// @throws IOException if a write was lost or revived, or if a lock had two holders
    public static void run(ToolFlags flags, Path program, Consumer<String> out) throws IOException {
        String system = ToolFlags.named(flags.text("--system").orElse("etcd"), "system", SYSTEMS, name -> name);
        int items = Math.ceilDiv((int) flags.number("--items", 1, 1e9, 20_000), 100) * 100;
        int rate = (int) flags.number("--rate", 1, 1e6, 500);
        Path folder = Files.createTempDirectory("althing-migration");
        long began = System.nanoTime();
        Consumer<String> log =
                line -> out.accept(String.format(Locale.ROOT, "%5.0f s  %s", (System.nanoTime() - began) / 1e9, line));
        log.accept("the logs are in " + folder);
        switch (system) {
            case "nacos", "apollo" -> ConfigurationProof.run(system, items, rate, program, folder, log);
            case "kubernetes" -> new KubernetesCrossing(program, folder, log).run();
            case "redis" -> new CopyTime(program, folder, items, log).redis();
            case "rocketmq" -> new CopyTime(program, folder, items, log).rocketMq();
            default -> live(OldSystem.Kind.valueOf(system.toUpperCase(Locale.ROOT)), items, rate, program, folder, log);
        }
        FileTrees.delete(folder);
    }

    /// Starts the members as `./althing serve` does, with both JIT compilers and the default heap.
    static TestCluster cluster(Path folder, String protocol) {
        return TestCluster.ofProcesses(folder, MEMBERS)
                .withJvmOptions("-Xmx1g", "-XX:TieredStopAtLevel=4", "-Djdk.reflect.useNativeAccessorOnly=false")
                .withProtocols(protocol)
                .startAll();
    }

    private static void live(OldSystem.Kind kind, int items, int rate, Path program, Path folder, Consumer<String> log)
            throws IOException {
        // Each of Consul's blocking queries needs a connection with its buffers.
        String heap = kind == OldSystem.Kind.CONSUL ? "-Xmx512m" : SMALL_HEAP;
        try (var old = OldSystem.start(kind, MEMBERS, folder);
                var cluster = cluster(folder, kind.label());
                var run = new MigrationRun(
                        old, cluster, words -> start(program, cluster, folder, heap, words), items, log)) {
            log.accept("filling " + kind.label() + " with " + items + " items");
            run.fill();
            log.accept("following");
            List<MigrationRun.Command> verify = new ArrayList<>();
            try {
                MigrationRun.Result result = run.run(rate, () -> {
                    // Its own comparison in the background would only slow the two checks down.
                    run.follower().kill();
                    verify.add(run.start("verify"));
                });
                report(result, log);
                log.accept(
                        "verify: " + MigrationRun.output(verify.getFirst(), 0).strip());
            } finally {
                verify.forEach(MigrationRun.Command::kill);
            }
        }
    }

    private static void report(MigrationRun.Result result, Consumer<String> out) throws IOException {
        out.accept("first copy: " + result.itemsPerSecond() + " items a second");
        out.accept("pause of the switch: " + result.switchPause().toMillis() + " ms");
        out.accept("pause of the rollback: " + result.rollbackPause().toMillis() + " ms");
        out.accept("acknowledged writes: " + result.writes());
        out.accept("lost or revived writes, numbers that went back, locks with two holders: "
                + result.violations().size());
        if (!result.violations().isEmpty()) {
            throw new IOException("the history is violated: "
                    + result.violations().stream().limit(10).toList());
        }
    }

    /// Starts `ctl migrate` as the launcher does.
    static MigrationRun.Command start(Path program, TestCluster cluster, Path folder, String heap, List<String> words)
            throws IOException {
        RunningProgram running = ChildProgram.of(
                        ServerProgram.in(program).javaCommand(List.of(heap, "-XX:+UseSerialGC")))
                .arguments("ctl", "migrate")
                .arguments(words)
                .arguments("--endpoints", String.join(",", cluster.urls()))
                // Valkey runs without a password, and would refuse one.
                .environment("ALTHING_FROM_PASSWORD", words.getFirst().equals("from") ? "" : OldSystem.SECRET)
                .logTo(Files.createTempFile(folder, words.getFirst(), ".log"))
                .start();
        return new MigrationRun.Command() {
            @Override
            public String output() {
                return running.output();
            }

            @Override
            public int exitCode() {
                return running.process().isAlive() ? -1 : running.process().exitValue();
            }

            @Override
            public void kill() {
                ChildProgram.kill(running.process());
            }
        };
    }
}
