package io.althing.bench.migration;

import io.althing.bench.client.RocketMqMessages;
import io.althing.bench.system.PeerSystems;
import io.althing.testkit.TestCluster;
import io.althing.testkit.load.LoadDriver;
import io.althing.testkit.migration.MigrationRun;
import io.althing.testkit.peer.PeerServers;
import io.althing.testkit.redis.RespClient;
import io.althing.testkit.redis.ValkeyProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/// Measures the one-time copy, `ctl migrate from`, for the systems that have no live migration.
///
/// @param items the number of keys or messages
record CopyTime(Path program, Path folder, int items, Consumer<String> out) {
    private static final int MESSAGE_BYTES = 1_024;
    private static final String VALUE = "0".repeat(100);

    void redis() throws IOException {
        Path server = PeerSystems.redisProgram();
        try (var valkey = ValkeyProcess.start(server, folder.resolve("valkey"));
                var client = new RespClient(valkey.port());
                var cluster = MigrationProof.cluster(folder, "redis")) {
            for (int first = 0; first < items; first += 100) {
                List<String> words = new ArrayList<>(List.of("MSET"));
                for (int item = first; item < first + 100; item++) {
                    words.addAll(List.of("key:" + item, VALUE));
                }
                client.call(words.toArray(String[]::new));
            }
            out.accept(PeerServers.version(server) + " has " + items + " strings of 100 bytes");
            String target = cluster.protocolAddresses("redis").getFirst();
            measure(cluster, List.of("from", "redis", "--from", "127.0.0.1:" + valkey.port(), "--to", target));
        }
    }

    void rocketMq() throws IOException {
        try (PeerServers broker = PeerSystems.rocketMq(Files.createDirectories(folder.resolve("rocketmq")))) {
            try (var client = new RocketMqMessages(broker.endpoints().getLast())) {
                LoadDriver.sendAll(items, 100, (_, number) -> {
                    byte[] body = new byte[MESSAGE_BYTES];
                    new SplittableRandom(number).nextBytes(body);
                    return client.send(body);
                });
            }
            out.accept("RocketMQ has " + items + " messages of 1 KiB");
            try (var cluster = MigrationProof.cluster(folder, "rocketmq")) {
                measure(
                        cluster,
                        List.of("from", "rocketmq", "--from", broker.endpoints().getFirst()));
            }
        }
    }

    /// The second run finds nothing to write. It is the shortest pause that a first run can buy.
    private void measure(TestCluster cluster, List<String> words) throws IOException {
        for (String run : List.of("first run", "second run")) {
            long began = System.nanoTime();
            MigrationRun.Command command = MigrationProof.start(program, cluster, folder, "-Xmx1g", words);
            String output = MigrationRun.output(command, 0).strip();
            double seconds = (System.nanoTime() - began) / 1e9;
            out.accept(output.lines().toList().getLast());
            out.accept(String.format(Locale.ROOT, "%s: %.1f s, %.0f items a second", run, seconds, items / seconds));
        }
    }
}
