package io.althing.bench.system;

import io.althing.bench.load.BenchOperation;
import io.althing.testkit.FreePorts;
import io.althing.testkit.process.ChildProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.zookeeper.Version;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;

/// Runs ZooKeeper as a compared system, with its distribution's default heap and settings. Its
/// reads return the local state of a member, so a `get` guarantees less than in the other systems.
public final class ZooKeeperSystem implements ComparedSystem {
    @Override
    public String name() {
        return "zookeeper";
    }

    @Override
    public Optional<String> unavailableReason() {
        return Optional.empty();
    }

    @Override
    public String version() {
        return "ZooKeeper " + Version.getVersion();
    }

    @Override
    public Set<BenchOperation> supportedOperations() {
        return ZooKeeperConnection.OPERATIONS;
    }

    @Override
    public SystemApi api() {
        return SystemApi.ZOOKEEPER;
    }

    @Override
    public BenchCluster start(Path folder, int members) throws IOException {
        List<Integer> ports = FreePorts.take(3 * members);
        StringBuilder founders = new StringBuilder();
        for (int i = 0; i < members && members > 1; i++) {
            founders.append(String.format(
                    "server.%d=127.0.0.1:%d:%d%n", i + 1, ports.get(members + i), ports.get(2 * members + i)));
        }
        BenchCluster benchCluster =
                new BenchCluster(SystemApi.ZOOKEEPER, folder, ZooKeeperConnection::new, ZooKeeperConnection::serves);
        for (int i = 0; i < members; i++) {
            Path data = Files.createDirectories(folder.resolve("m" + (i + 1)));
            Files.writeString(data.resolve("myid"), Integer.toString(i + 1));
            Path configuration = folder.resolve("m" + (i + 1) + ".cfg");
            Files.writeString(configuration, """
                    tickTime=2000
                    initLimit=10
                    syncLimit=5
                    maxClientCnxns=0
                    admin.enableServer=false
                    autopurge.purgeInterval=1
                    dataDir=%s
                    clientPortAddress=127.0.0.1
                    clientPort=%d
                    %s""".formatted(data, ports.get(i), founders));
            benchCluster.add(
                    "127.0.0.1:" + ports.get(i),
                    ChildProgram.java(QuorumPeerMain.class, configuration.toString())
                            .jvmOptions("-Xmx1000m"));
        }
        return benchCluster.awaitServing();
    }
}
