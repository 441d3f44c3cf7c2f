package io.althing.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.server.tls.TestAuthority;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// One port for clients with and without TLS.
class TlsDetectionTest {
    @TempDir
    Path directory;

    @Test
    void aClientChoosesWhetherItUsesTls() throws Exception {
        TestAuthority authority = TestAuthority.in(directory, "ours");
        TestAuthority.Issued own = authority.issue("server", TestAuthority.Wanted.of("server", "127.0.0.1"));
        List<String> flags = List.of(
                "--cert-file=" + own.certificate(),
                "--key-file=" + own.key(),
                "--protocols=zookeeper",
                "--zookeeper-listen-urls=tcp://127.0.0.1:0");
        try (AlthingServer server = TlsTestServer.start(directory, "https", flags)) {
            var address = server.protocolAddresses("zookeeper").getFirst();
            assertThat(health(new Socket(address.getAddress(), address.getPort())))
                    .isEqualTo("imok");
            assertThat(health(authority
                            .clientContext(authority.issue("ann", TestAuthority.Wanted.of("ann")))
                            .getSocketFactory()
                            .createSocket(address.getAddress(), address.getPort())))
                    .isEqualTo("imok");
        }
    }

    @Test
    void aClientOfRedisMayUseTls() throws Exception {
        TestAuthority authority = TestAuthority.in(directory, "ours");
        TestAuthority.Issued own = authority.issue("server", TestAuthority.Wanted.of("server", "127.0.0.1"));
        List<String> flags = List.of(
                "--cert-file=" + own.certificate(),
                "--key-file=" + own.key(),
                "--protocols=redis",
                "--redis-listen-urls=tcp://127.0.0.1:0");
        try (AlthingServer server = TlsTestServer.start(directory, "https", flags);
                Socket socket = authority
                        .clientContext(authority.issue("ann", TestAuthority.Wanted.of("ann")))
                        .getSocketFactory()
                        .createSocket(
                                "127.0.0.1",
                                server.protocolAddresses("redis").getFirst().getPort())) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write("INCR id\r\nQUIT\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(socket.getInputStream()).hasContent(":1\r\n+OK\r\n");
        }
    }

    @Test
    @Timeout(60)
    void theCertificateForRocketMqExistsBeforeTheFirstClient() throws Exception {
        List<String> flags = List.of(
                "--protocols=rocketmq", "--rocketmq-listen-urls=tcp://127.0.0.1:0", "--rocketmq-classic-listen-urls=");
        try (AlthingServer _ = TlsTestServer.start(directory, "http", flags)) {
            while (!Files.exists(directory.resolve("data/fixtures/client/cert.pem"))) {
                LockSupport.parkNanos(1_000_000);
            }
        }
    }

    private static String health(Socket socket) throws IOException {
        try (socket) {
            socket.setSoTimeout(20_000);
            socket.getOutputStream().write("ruok".getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        }
    }
}
