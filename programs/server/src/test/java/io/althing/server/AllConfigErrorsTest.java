package io.althing.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.node.MemberStartException;
import io.althing.server.config.ServerConfig;
import io.althing.server.config.ServerConfigParser;
import io.althing.server.config.Settings;
import io.althing.server.config.UsageException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// All errors of a configuration are reported together, before anything is started.
class AllConfigErrorsTest {
    @TempDir
    Path directory;

    @Test
    void eachInvalidSettingHasALine() {
        List<String> flags = List.of(
                "--nmae=x",
                "serve",
                "--proxy=on",
                "--listen-peer-urls=nowhere",
                "--initial-cluster=a",
                "--election-timeout=soon",
                "--cert-file=a",
                "--peer-client-cert-auth",
                "--tls-min-version=SSL3",
                "--log-level=loud",
                "--auth-token=opaque",
                "--backup-to=d",
                "--backup-interval=often",
                "--backup-retention=long",
                "--snapshot-count");
        assertThatThrownBy(() -> ServerConfigParser.parse(Settings.read(flags, Map.of("ETCD_METRICS", "all"))))
                .isInstanceOf(UsageException.class)
                .satisfies(refusal -> assertThat(refusal.getMessage().lines())
                        .map(line -> line.replaceFirst("^(unexpected argument|[^-]*--[a-z-]+).*", "$1"))
                        .containsExactlyInAnyOrder(
                                "unknown flag --nmae",
                                "unexpected argument",
                                "flag --snapshot-count",
                                "--proxy",
                                "--listen-peer-urls",
                                "--initial-cluster",
                                "--election-timeout",
                                "--tls-min-version",
                                "--cert-file",
                                "--peer-trusted-ca-file",
                                "--metrics",
                                "--log-level",
                                "--auth-token",
                                "--backup-interval",
                                "--backup-retention"));
    }

    @Test
    void theValueOfAnUnknownFlagIsNotASecondError() {
        assertThatThrownBy(() -> ServerConfig.of(List.of("--nmae", "x", "--mane", "--name", "y")))
                .satisfies(refusal -> assertThat(refusal.getMessage().lines()).hasSize(2));
    }

    @Test
    void prerequisitesAreCheckedBeforeTheDataDirectoryIsCreated() throws Exception {
        Path data = directory.resolve("data");
        Path none = directory.resolve("none.pem");
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            ServerConfig config = ServerConfig.of(List.of(
                    "--data-dir=" + data,
                    "--listen-client-urls=http://127.0.0.1:" + taken.getLocalPort(),
                    "--listen-peer-urls=https://127.0.0.1:0",
                    "--listen-metrics-urls=http://192.0.2.1:0",
                    "--peer-cert-file=" + none,
                    "--peer-key-file=" + none,
                    "--peer-trusted-ca-file=" + none));
            assertThatThrownBy(() -> AlthingServer.start(config, (reason, cause) -> {}))
                    .isInstanceOf(MemberStartException.class)
                    .satisfies(refusal -> assertThat(refusal.getMessage().lines())
                            .satisfiesExactly(
                                    line -> assertThat(line).contains(none.toString()),
                                    line -> assertThat(line).contains("for clients on 127.0.0.1"),
                                    line -> assertThat(line).contains("for monitors on 192.0.2.1")));
        }
        assertThat(data).doesNotExist();
    }
}
