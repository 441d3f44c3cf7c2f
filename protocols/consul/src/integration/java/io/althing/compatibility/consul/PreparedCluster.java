package io.althing.compatibility.consul;

import io.althing.node.MemberStartException;
import io.althing.server.AlthingServer;
import io.althing.server.config.ServerConfig;
import io.althing.server.config.UsageException;
import io.althing.testkit.EnabledFeatures;
import io.althing.testkit.FreePorts;
import io.althing.testkit.process.ClusterStart;
import io.althing.testkit.process.FileTrees;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The data of a new cluster with one member. Such a cluster needs two or three seconds until it
/// accepts requests to all state machines; one with a copy of this data accepts them at once.
final class PreparedCluster implements AutoCloseable {
    private final Path data = Files.createTempDirectory("althing-consul-prepared");

    PreparedCluster() throws IOException {
        ClusterStart start = ClusterStart.inProcess();
        AlthingServer member = start(data, "m0", List.of());
        try {
            Polling.await(
                    "the member accepts requests to all state machines",
                    Duration.ofSeconds(60),
                    () -> EnabledFeatures.areComplete(member.member()));
            start.end();
        } finally {
            member.stop();
        }
    }

    /// Starts a member with a copy of the data.
    ///
    /// @param folder for its data
    /// @param name of the member, and of its node in the catalog
    AlthingServer startCopy(Path folder, String name, List<String> flags) throws IOException {
        ClusterStart start = ClusterStart.inProcess();
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.filter(file -> !file.equals(data)).toList()) {
                Files.copy(file, folder.resolve(data.relativize(file)));
            }
        }
        AlthingServer member = start(folder, name, flags);
        start.end();
        return member;
    }

    private static AlthingServer start(Path data, String name, List<String> flags) throws IOException {
        List<String> all = new ArrayList<>(List.of(
                "--name=" + name,
                "--data-dir=" + data,
                "--listen-client-urls=http://127.0.0.1:0",
                "--listen-peer-urls=http://127.0.0.1:" + FreePorts.take(1).getFirst()));
        all.addAll(flags);
        try {
            return AlthingServer.start(ServerConfig.of(all), (reason, cause) -> {
                throw new AssertionError("the member halted: " + reason, cause);
            });
        } catch (MemberStartException | UsageException e) {
            throw new IOException("the member cannot start: " + e.getMessage(), e);
        }
    }

    @Override
    public void close() throws IOException {
        FileTrees.delete(data);
    }
}
