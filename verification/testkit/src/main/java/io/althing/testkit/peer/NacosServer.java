package io.althing.testkit.peer;

import io.althing.testkit.FreePorts;
import io.althing.testkit.process.ChildProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

/// Starts the release of Nacos in `NACOS_HOME`, standalone and without its console. Its port for
/// Raft is open on all interfaces, because Nacos has no setting for that address.
public final class NacosServer {
    private static final String JAR = "target/nacos-server.jar";

    private NacosServer() {}

    public static Path home() throws IOException {
        return PeerJvm.release("NACOS_HOME", "the folder of an unpacked release of Nacos 3.0");
    }

    public static String version() throws IOException {
        return PeerJvm.version(home().resolve(JAR));
    }

    /// Starts the server on its embedded database. The JVM options override the defaults.
    public static PeerServers start(Path folder, String... jvmOptions) throws IOException {
        int port = FreePorts.take(1).getFirst();
        return new PeerServers(folder)
                .add(port, program(folder, port, List.of(jvmOptions)))
                .awaitServing();
    }

    /// Returns the command of a server, without starting it.
    public static ChildProgram program(Path folder, int port, List<String> jvmOptions) throws IOException {
        String secret = (UUID.randomUUID() + "" + UUID.randomUUID()).replace("-", "");
        return PeerJvm.springBoot(folder)
                // This is the heap of Nacos' start script. The JVM's default would let it grow to gigabytes.
                .arguments("-Xms512m", "-Xmx512m", "-Xmn256m")
                .arguments(
                        "-Dnacos.standalone=true",
                        "-Dnacos.deployment.type=server",
                        "-Dnacos.home=" + folder,
                        "-Dnacos.server.main.port=" + port,
                        "-Dnacos.inetutils.ip-address=127.0.0.1",
                        "-Dnacos.remote.grpc.listen.ip=127.0.0.1",
                        "-Dnacos.core.auth.server.identity.key=peer",
                        "-Dnacos.core.auth.server.identity.value=" + secret,
                        "-Dnacos.core.auth.plugin.nacos.token.secret.key=" + secret,
                        "-Dspring.config.additional-location=file:" + home().resolve("conf") + "/",
                        "-Dlogging.config=" + home().resolve("conf/nacos-logback.xml"),
                        // A busy machine needs more than the default of 3 s to create the database.
                        "-Ddb.pool.config.connectionTimeout=60000",
                        // Althing logs no requests either.
                        "-Dserver.tomcat.accesslog.enabled=false")
                .arguments(jvmOptions)
                .arguments("-jar", home().resolve(JAR).toString());
    }
}
