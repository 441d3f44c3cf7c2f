package io.althing.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.cli.command.CommandFailure;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.Tls;
import io.althing.node.MemberStartException;
import io.althing.server.config.ServerConfig;
import io.althing.server.config.UsageException;
import io.althing.server.tls.TestAuthority;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Members whose clients and peers come over Unix sockets.
@Timeout(60)
class UnixSocketTest {
    @TempDir
    Path root;

    private AlthingServer start(String name, String scheme, String... more)
            throws UsageException, MemberStartException {
        List<String> flags = new ArrayList<>(List.of(
                "--name=" + name,
                "--data-dir=" + root.resolve(name),
                "--listen-client-urls=" + scheme + "://" + clients(name),
                "--listen-peer-urls=" + peers(scheme, name),
                "--initial-cluster=a=" + peers(scheme, "a") + ",b=" + peers(scheme, "b")));
        flags.addAll(List.of(more));
        return AlthingServer.start(ServerConfig.of(flags), (reason, cause) -> {
            throw new AssertionError(reason, cause);
        });
    }

    private Path clients(String name) {
        return root.resolve(name + ".sock");
    }

    private String peers(String scheme, String name) {
        return scheme + "://" + root.resolve(name + ".peers");
    }

    private static String post(Path socket, String path, String body) throws IOException {
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            channel.write(ByteBuffer.wrap(
                    ("POST " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: "
                                    + body.length() + "\r\n\r\n" + body)
                            .getBytes(UTF_8)));
            return new String(Channels.newInputStream(channel).readAllBytes(), UTF_8);
        }
    }

    @Test
    void aClusterServesOverThem() throws Exception {
        try (AlthingServer a = start("a", "unix");
                AlthingServer b = start("b", "unix")) {
            assertThat(post(clients("a"), "/v3/kv/put", "{\"key\":\"a2V5\",\"value\":\"dmFsdWU=\"}"))
                    .startsWith("HTTP/1.1 200");
            assertThat(post(clients("b"), "/v3/kv/range", "{\"key\":\"a2V5\"}")).contains("dmFsdWU=");
            assertThat(a.clientAddresses()).isEmpty();
            assertThat(b.clientAddresses()).isEmpty();
        }
        assertThat(clients("a")).doesNotExist();
    }

    @Test
    @Tag("extended")
    void theSdkAndCtlConnectToThem() throws Exception {
        String endpoint = "unix://" + clients("a");
        try (AlthingServer _ = start("a", "unix");
                AlthingServer _ = start("b", "unix");
                Althing althing = Althing.connect(endpoint)) {
            althing.kv().put("key", "value").await();
            assertThat(new CtlRunner().run(List.of("get", "key", "--endpoints", endpoint)))
                    .isEqualTo("value");
            CtlRunner ctl = new CtlRunner();
            ctl.execute(List.of("doctor", "--all", "--endpoints", endpoint));
            assertThat(ctl.shown()).as("what needs HTTP").containsPattern("clocks .*(difference|apart)");
        }
        assertThatThrownBy(() -> new CtlRunner().run(List.of("get", "key", "--endpoints", endpoint)))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining(endpoint + " (there is no such socket)");
    }

    @Test
    @Tag("extended")
    void aClusterServesOverThemWithTls() throws Exception {
        TestAuthority authority = TestAuthority.in(root, "authority");
        TestAuthority.Issued own = authority.issue("member", TestAuthority.Wanted.of("m", "localhost", "127.0.0.1"));
        String[] tls = {
            "--cert-file=" + own.certificate(),
            "--key-file=" + own.key(),
            "--peer-cert-file=" + own.certificate(),
            "--peer-key-file=" + own.key(),
            "--peer-trusted-ca-file=" + authority.certificate(),
            "--listen-client-http-urls=unix://" + root.resolve("plain.sock")
        };
        try (AlthingServer a = start("a", "unixs", tls)) {
            tls[tls.length - 1] = "--listen-client-http-urls=";
            try (AlthingServer b = start("b", "unixs", tls)) {
                assertThat(post(root.resolve("plain.sock"), "/v3/kv/put", "{\"key\":\"a2V5\"}"))
                        .startsWith("HTTP/1.1 200");
                assertThat(post(clients("b"), "/v3/kv/range", "{}")).contains("TLS");
                AlthingOptions options = AlthingOptions.defaults().tls(Tls.trusting(authority.certificate()));
                try (Althing althing = Althing.connect(List.of("unixs://" + clients("b")), options)) {
                    assertThat(althing.kv().get("key").await()).isPresent();
                }
                assertThat(a.member().status().leaderId())
                        .isEqualTo(b.member().status().leaderId());
            }
        }
    }

    @Test
    void aStaleSocketFileIsReplacedAndOneInUseIsNot() throws Exception {
        UnixDomainSocketAddress address = UnixDomainSocketAddress.of(clients("a"));
        try (ServerSocketChannel other = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            other.bind(address);
            assertThatThrownBy(() -> start("a", "unix"))
                    .isInstanceOf(MemberStartException.class)
                    .hasMessage("cannot listen for clients on " + clients("a") + ": another process listens there");
        }
        assertThat(clients("a")).exists();
        start("a", "unix").close();
        Files.writeString(clients("a"), "mine");
        assertThatThrownBy(() -> start("a", "unix")).hasMessageContaining("a file that is not a socket");
        assertThat(clients("a")).hasContent("mine");
    }
}
