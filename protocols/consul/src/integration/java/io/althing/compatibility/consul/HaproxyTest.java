package io.althing.compatibility.consul;

import com.ecwid.consul.v1.ConsulClient;
import com.ecwid.consul.v1.agent.model.NewService;
import io.althing.testkit.FreePorts;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import io.althing.testkit.process.Polling;
import io.althing.testkit.process.RunningProgram;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// HAProxy fills its backends from DNS, over UDP only.
class HaproxyTest {
    private static final int INSTANCES = 40;
    private static final Duration LIMIT = Duration.ofSeconds(30);

    /// An instance that one response lacks is removed at once.
    private static final String CONFIGURATION = """
        global
            stats socket ipv4@127.0.0.1:%d
        defaults
            timeout connect 1s
            timeout client 1s
            timeout server 1s
        resolvers consul
            nameserver althing 127.0.0.1:%d
            accepted_payload_size 8192
            hold obsolete 0s
        frontend unused
            bind 127.0.0.1:%d
        backend web
            server-template web 50 _web._tcp.service.consul resolvers consul init-addr none
        """;

    @TempDir
    Path folder;

    @Test
    void allInstancesOfALargeServiceAreInTheBackend() throws IOException {
        Path haproxy = ForeignPrograms.find("haproxy");
        List<Integer> ports = FreePorts.take(3);
        try (TestCluster cluster = TestCluster.start(
                1,
                "--protocols=consul,dns",
                "--consul-listen-urls=tcp://127.0.0.1:0",
                "--dns-listen-tcp=tcp://127.0.0.1:0",
                "--dns-listen-udp=udp://127.0.0.1:" + ports.get(1))) {
            ConsulClient consul = new ConsulClient("127.0.0.1", cluster.protocolPort(0, "consul"));
            for (int i = 1; i <= INSTANCES; i++) {
                NewService service = new NewService();
                service.setId("web-" + i);
                service.setName("web");
                service.setAddress("127.0.1." + i);
                service.setPort(80);
                consul.agentServiceRegister(service);
            }
            Files.writeString(folder.resolve("haproxy.cfg"), CONFIGURATION.formatted(ports.toArray()));
            RunningProgram run = ChildProgram.of(List.of(haproxy.toString(), "-db", "-f", "haproxy.cfg"))
                    .in(folder)
                    .start();
            try {
                Polling.await("HAProxy has all instances", LIMIT, () -> servers(ports.getFirst()) == INSTANCES);
            } finally {
                run.close();
            }
        }
    }

    /// How many servers have the address of an instance; 0 while HAProxy starts.
    private static long servers(int statsPort) {
        try (var socket = new Socket(InetAddress.ofLiteral("127.0.0.1"), statsPort)) {
            socket.getOutputStream().write("show servers state web\n".getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.contains(" 127.0.1."))
                    .count();
        } catch (IOException _) {
            return 0;
        }
    }
}
