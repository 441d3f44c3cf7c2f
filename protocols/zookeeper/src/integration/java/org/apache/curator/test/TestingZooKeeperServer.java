package org.apache.curator.test;

import io.althing.compatibility.Ensemble;
import io.althing.compatibility.SharedEnsembles;
import io.althing.testkit.FreePorts;
import java.io.Closeable;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import org.apache.curator.test.compatibility.Timing2;

/// Replaces the class of this name in Curator's test library. `TestingServer` and `TestingCluster`
/// use it, so Curator's own tests run on an [Ensemble].
public class TestingZooKeeperServer implements Closeable {
    private final QuorumConfigBuilder config;
    private final int server;
    private final List<Integer> ports;
    private final Ensemble ensemble;
    private boolean isClosed;

    public TestingZooKeeperServer(QuorumConfigBuilder config) {
        this(config, 0);
    }

    public TestingZooKeeperServer(QuorumConfigBuilder config, int server) {
        this.config = config;
        this.server = server;
        try {
            this.ports = config.getInstanceSpec(0).getPort() == 0
                    ? FreePorts.take(1)
                    : config.getInstanceSpecs().stream()
                            .map(InstanceSpec::getPort)
                            .toList();
            this.ensemble = SharedEnsembles.join(ports, new Timing2().tickTime());
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    public Collection<InstanceSpec> getInstanceSpecs() {
        return config.getInstanceSpecs();
    }

    public InstanceSpec getInstanceSpec() {
        return config.getInstanceSpec(server);
    }

    public int getLocalPort() {
        return ports.get(server);
    }

    public void start() throws Exception {
        ensemble.start(server);
    }

    public void stop() throws IOException {
        ensemble.stop(server);
    }

    public void kill() {
        ensemble.stop(server);
    }

    public void restart() throws Exception {
        if (isClosed) {
            throw new IllegalStateException("the server is closed");
        }
        stop();
        start();
    }

    @Override
    public void close() throws IOException {
        if (!isClosed) {
            isClosed = true;
            ensemble.stop(server);
            SharedEnsembles.leave(ports);
            config.close();
        }
    }
}
