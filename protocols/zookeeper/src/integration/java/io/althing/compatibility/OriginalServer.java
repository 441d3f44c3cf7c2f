package io.althing.compatibility;

import io.althing.testkit.process.FileTrees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;

/// ZooKeeper's own server in this process.
public final class OriginalServer implements Ensemble {
    private static final int TICK_MILLIS = 2000;
    private static final int CONNECTIONS_MAX = 1000;

    private final Path directory = Files.createTempDirectory("zookeeper");
    private final int port;
    private final int timeoutMinMillis;
    private ServerCnxnFactory running;

    public OriginalServer(List<Integer> ports, int timeoutMinMillis) throws IOException {
        if (ports.size() > 1) {
            throw new IllegalArgumentException("the original runs alone here");
        }
        port = ports.getFirst();
        this.timeoutMinMillis = timeoutMinMillis;
        System.getProperties().putIfAbsent(SUPER_DIGEST_PROPERTY, SUPER_DIGEST);
        System.setProperty("zookeeper.extendedTypesEnabled", "true");
        System.setProperty("zookeeper.4lw.commands.whitelist", "*");
        System.setProperty("zookeeper.admin.enableServer", "false");
        // A sync of the log for each request takes most of the time of a test.
        System.setProperty("zookeeper.forceSync", "no");
    }

    @Override
    public void start(int server) throws IOException {
        if (running != null) {
            return;
        }
        ServerCnxnFactory connections =
                ServerCnxnFactory.createFactory(new InetSocketAddress("127.0.0.1", port), CONNECTIONS_MAX);
        try {
            ZooKeeperServer zookeeper = new ZooKeeperServer(directory.toFile(), directory.toFile(), TICK_MILLIS);
            zookeeper.setMinSessionTimeout(timeoutMinMillis);
            connections.startup(zookeeper);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
        running = connections;
    }

    @Override
    public void stop(int server) {
        if (running != null) {
            running.shutdown();
            running = null;
        }
    }

    @Override
    public void close() {
        stop(0);
        try {
            FileTrees.delete(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
