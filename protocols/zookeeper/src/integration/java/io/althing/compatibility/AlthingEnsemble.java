package io.althing.compatibility;

import io.althing.testkit.TestCluster;
import java.util.List;

/// Presents a [TestCluster] as the servers that ZooKeeper's own tests expect.
final class AlthingEnsemble implements Ensemble {
    private final TestCluster cluster;

    AlthingEnsemble(List<Integer> ports, int timeoutMinMillis) {
        List<Integer> fixed = List.copyOf(ports);
        cluster = TestCluster.inJvm(ports.size())
                .withPreparedData()
                .withFlags(server -> flags(fixed.get(server), timeoutMinMillis));
    }

    private static List<String> flags(int port, int timeoutMinMillis) {
        return List.of(
                "--protocols=zookeeper",
                "--zookeeper-listen-urls=tcp://127.0.0.1:" + port,
                "--zookeeper-min-session-timeout=" + timeoutMinMillis + "ms",
                "--zookeeper-four-letter-words=*",
                // Tests configure ZooKeeper's server with system properties.
                "--zookeeper-super-digest=" + System.getProperty(SUPER_DIGEST_PROPERTY, SUPER_DIGEST),
                "--zookeeper-cleanup-interval=" + System.getProperty("znode.container.checkIntervalMs", "60000")
                        + "ms");
    }

    @Override
    public void start(int server) {
        cluster.restart(server);
    }

    @Override
    public void stop(int server) {
        cluster.stop(server);
    }

    @Override
    public void close() {
        cluster.close();
    }
}
