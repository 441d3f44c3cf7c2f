package io.althing.testkit.peer;

import io.althing.testkit.FreePorts;
import io.althing.testkit.process.ChildProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// Starts Seata's coordinator, with a file store that is synced before each response. Its port for
/// clients is open on all interfaces, because Seata has no setting for that address.
public final class SeataServer {
    private SeataServer() {}

    /// Downloads and starts the server. The JVM options override the defaults.
    public static PeerServers start(Path folder, String... jvmOptions) throws IOException {
        List<Integer> ports = FreePorts.take(2);
        ChildProgram server = PeerJvm.springBoot(folder)
                .arguments("-Xmx2g", "-Dserver.port=" + ports.getLast(), "-Dseata.store.file.flush-disk-mode=sync")
                // By default, Seata logs each request, which Althing does not.
                .arguments("-Dlogging.level.root=WARN")
                .arguments(jvmOptions)
                .arguments("-cp", MavenClassPath.of("seata").entries())
                .arguments(
                        "io.seata.server.ServerApplication",
                        "-p",
                        ports.getFirst().toString());
        return new PeerServers(folder).add(ports.getFirst(), server).awaitServing();
    }
}
