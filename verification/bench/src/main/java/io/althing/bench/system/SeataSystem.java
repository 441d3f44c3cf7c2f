package io.althing.bench.system;

import io.althing.testkit.FreePorts;
import io.althing.testkit.process.ChildProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// Runs one Seata server as a compared system, with a file store that is synced before each
/// response. Its port for clients is open on all interfaces.
public final class SeataSystem extends Broker {
    public SeataSystem(Path peers) {
        super(peers.resolve("seata.xml"));
    }

    @Override
    public String name() {
        return "seata";
    }

    @Override
    public String version() throws IOException {
        return "Seata " + versionNumber();
    }

    @Override
    public SystemApi api() {
        return SystemApi.OTHER;
    }

    @Override
    public BenchCluster start(Path folder, int members) throws IOException {
        List<Integer> ports = FreePorts.take(2);
        ChildProgram server = java(List.of(
                "-Xmx2g",
                "-Duser.home=" + folder,
                // Log only warnings. By default, Seata logs each request, which Althing does not.
                "-Dlogging.level.root=WARN",
                "-Dserver.address=127.0.0.1",
                "-Dserver.port=" + ports.getLast(),
                "-Dseata.store.file.flush-disk-mode=sync",
                "io.seata.server.ServerApplication",
                "-p",
                ports.getFirst().toString()));
        BenchCluster cluster = cluster(folder);
        cluster.add("127.0.0.1:" + ports.getFirst(), server.in(folder));
        return cluster.awaitServing();
    }
}
