package io.althing.compatibility;

import io.althing.node.MemberStartException;
import io.althing.node.environment.FatalErrorHandler;
import io.althing.server.AlthingServer;
import io.althing.server.config.ServerConfig;
import io.althing.server.config.UsageException;
import io.althing.testkit.process.ClusterStart;
import io.althing.testkit.process.FileTrees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// Members that serve ZooKeeper's protocol, in this process.
final class AlthingEnsemble implements Ensemble {
    private final Path directory = Files.createTempDirectory("althing-zookeeper");
    private final NewCluster cluster;
    private final List<Integer> ports;
    private final int timeoutMinMillis;
    private final TreeMap<Integer, AlthingServer> running = new TreeMap<>();
    private volatile AssertionError halted;

    AlthingEnsemble(List<Integer> ports, int timeoutMinMillis) throws IOException {
        this.ports = List.copyOf(ports);
        this.timeoutMinMillis = timeoutMinMillis;
        this.cluster = NewCluster.of(ports.size());
        cluster.copyTo(directory);
    }

    @Override
    public void start(int server) throws IOException {
        if (running.containsKey(server)) {
            return;
        }
        List<String> flags = new ArrayList<>(cluster.flags(server, directory));
        flags.add("--protocols=zookeeper");
        flags.add("--zookeeper-listen-urls=tcp://127.0.0.1:" + ports.get(server));
        flags.add("--zookeeper-min-session-timeout=" + timeoutMinMillis + "ms");
        flags.add("--zookeeper-four-letter-words=*");
        // Tests configure ZooKeeper's server with system properties.
        flags.add("--zookeeper-super-digest=" + System.getProperty(SUPER_DIGEST_PROPERTY, SUPER_DIGEST));
        String cleanupMillis = System.getProperty("znode.container.checkIntervalMs", "60000");
        flags.add("--zookeeper-cleanup-interval=" + cleanupMillis + "ms");
        ClusterStart start = ClusterStart.inProcess();
        running.put(server, start(flags, (reason, cause) -> halted = new AssertionError("halted: " + reason, cause)));
        start.end();
    }

    static AlthingServer start(List<String> flags, FatalErrorHandler onHalt) throws IOException {
        try {
            return AlthingServer.start(ServerConfig.of(flags), onHalt);
        } catch (MemberStartException | UsageException e) {
            throw new IOException("the member cannot start", e);
        }
    }

    @Override
    public void stop(int server) {
        AlthingServer member = running.remove(server);
        if (member != null) {
            member.close();
        }
        AssertionError failure = halted;
        if (failure != null) {
            throw failure;
        }
    }

    @Override
    public void close() {
        running.values().forEach(AlthingServer::stop);
        running.clear();
        try {
            FileTrees.delete(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
