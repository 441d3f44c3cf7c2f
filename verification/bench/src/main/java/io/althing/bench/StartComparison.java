package io.althing.bench;

import io.althing.testkit.TestCluster;
import io.althing.testkit.peer.NacosServer;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.EachProtocol;
import io.althing.testkit.process.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Measures the very first start of archives: the time until one member has answered a request of
/// each protocol. Each round unpacks each archive again, so that no start prepares the next one. If
/// `NACOS_HOME` is set, each round also measures the time until a new Nacos serves.
final class StartComparison {
    private static final int ROUNDS = 5;

    private StartComparison() {}

    /// Returns a table with the milliseconds of each archive.
    static String run(List<Path> archives) throws IOException {
        if (archives.isEmpty()) {
            throw new IllegalArgumentException("start needs --archives, with archives of releases");
        }
        Map<String, List<Long>> millis = new LinkedHashMap<>();
        for (int round = 0; round < ROUNDS; round++) {
            Path folder = Files.createTempDirectory("althing-start");
            try {
                for (Path archive : archives) {
                    millis.computeIfAbsent(archive.toString(), _ -> new ArrayList<>())
                            .add(startAlthing(archive, Files.createTempDirectory(folder, "althing")));
                }
                if (System.getenv("NACOS_HOME") != null) {
                    millis.computeIfAbsent("Nacos " + NacosServer.version(), _ -> new ArrayList<>())
                            .add(startNacos(Files.createTempDirectory(folder, "nacos")));
                }
            } finally {
                FileTrees.delete(folder);
            }
        }
        var table = new StringBuilder("| first start | median in ms | all rounds |\n|---|--:|---|\n");
        millis.forEach((name, all) -> table.append("| %s | %d | %s |\n"
                .formatted(name, all.stream().sorted().toList().get(ROUNDS / 2), all)));
        return table.toString();
    }

    private static long startAlthing(Path archive, Path folder) throws IOException {
        ChildProgram.of("tar", "-xzf", archive.toString(), "--strip-components=1", "-C", folder.toString())
                .run()
                .orThrow();
        // The member's own syncs must not wait for the files of the archive.
        ChildProgram.of("sync").run().orThrow();
        try (var cluster = TestCluster.ofProcesses(folder, 1)
                .withProtocols("all")
                .withCommand(_ -> ChildProgram.of(folder.resolve("bin/althing").toString()))) {
            long beginNanos = System.nanoTime();
            cluster.restart(0);
            EachProtocol.awaitResponses(flag -> flag.isEmpty() ? cluster.clientPort(0) : cluster.protocolPort(0, flag));
            return Duration.ofNanos(System.nanoTime() - beginNanos).toMillis();
        }
    }

    private static long startNacos(Path folder) throws IOException {
        long beginNanos = System.nanoTime();
        try (var _ = NacosServer.start(folder)) {
            return Duration.ofNanos(System.nanoTime() - beginNanos).toMillis();
        }
    }
}
