package io.althing.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.platform.ProtocolModules;
import io.althing.platform.settings.ListenUrl;
import io.althing.server.address.PlaintextListener;
import io.althing.server.lines.LinesModule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The settings of a protocol module that the server does not know.
class ProtocolFlagsTest {
    @TempDir
    Path directory;

    private static ServerConfig of(Map<String, String> environment, String... flags) throws UsageException {
        return ServerConfigParser.parse(Settings.read(List.of(flags), environment));
    }

    private static EnabledProtocol lines(ServerConfig config) {
        return config.protocols().stream()
                .filter(protocol -> protocol.name().equals("lines"))
                .findFirst()
                .orElseThrow();
    }

    private static int lengthMax(ServerConfig config) {
        return lines(config).settings().get(LinesModule.LENGTH_MAX);
    }

    @Test
    void aProtocolIsOffUnlessItIsNamed() throws UsageException {
        assertThat(of(Map.of()).protocols()).extracting(EnabledProtocol::name).containsExactly("etcd", "native");
        assertThat(of(Map.of(), "--protocols=lines").protocols())
                .extracting(EnabledProtocol::name)
                .containsExactly("etcd", "lines", "native");
        assertThat(of(Map.of(), "--protocols=all").protocols()).hasSameSizeAs(ProtocolModules.installed());
        assertThat(of(Map.of(), "--protocols=all,-zookeeper").protocols())
                .hasSize(ProtocolModules.installed().size() - 1)
                .noneMatch(protocol -> protocol.name().equals("zookeeper"));
    }

    @Test
    void itListensOnItsWellKnownPortOnLoopback() throws UsageException {
        assertThat(lines(of(Map.of(), "--protocols=lines")).listenUrls())
                .extracting(ListenUrl::toString)
                .containsExactly("tcp://127.0.0.1:7079", "udp://127.0.0.1:7079", "tcp://127.0.0.1:7080");
    }

    @Test
    void anOffsetMovesTheDefaultPortsButNotGivenOnes() throws UsageException {
        ServerConfig config =
                of(Map.of(), "--protocols=lines", "--protocol-port-offset=10000", "--lines-listen-urls=tcp://[::1]:2");
        assertThat(lines(config).listenUrls())
                .extracting(ListenUrl::toString)
                .containsExactly("tcp://[::1]:2", "udp://127.0.0.1:17079", "tcp://127.0.0.1:17080");
        assertThatThrownBy(() -> of(Map.of(), "--protocols=lines", "--protocol-port-offset=60000"))
                .hasMessageContaining("--lines-listen-urls has \"tcp://127.0.0.1:67079\"");
    }

    @Test
    void aSettingIsReadFromFlagEnvironmentAndFile() throws UsageException, IOException {
        assertThat(lengthMax(of(Map.of(), "--protocols=lines"))).isEqualTo(80);
        Map<String, String> environment = Map.of("ALTHING_PROTOCOLS", "lines", "ALTHING_LINES_LENGTH_MAX", "20");
        assertThat(lengthMax(of(environment))).isEqualTo(20);
        assertThat(lengthMax(of(Map.of(), "--protocols=lines", "--lines-length-max", "30")))
                .isEqualTo(30);
        Path file = Files.writeString(directory.resolve("althing.yaml"), """
            protocols: [lines]
            lines:
              length-max: 40
              listen-urls: [tcp://127.0.0.1:1, "tcp://[::1]:2"]
            """);
        ServerConfig config = of(Map.of(), "--config-file", file.toString());
        assertThat(lengthMax(config)).isEqualTo(40);
        assertThat(lines(config).listenUrls())
                .extracting(ListenUrl::toString)
                .contains("tcp://127.0.0.1:1", "tcp://[::1]:2");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--lines-length-max=5 | --lines-length-max must be a number from 10 to 1000, not \"5\"",
                "--lines-length-max=long | --lines-length-max must be a number from 10 to 1000, not \"long\"",
                "--lines-listen-urls=0.0.0.0:7079 | --lines-listen-urls has \"0.0.0.0:7079\" where tcp://host:port or",
                "--lines-listen-urls=udp://127.0.0.1:7 | --lines-listen-urls has \"udp://127.0.0.1:7\" where tcp://",
                "--lines-listen-urls=tls://127.0.0.1:7 | protocol lines listens on tls://127.0.0.1:7, which needs the",
                "--lines-lenght-max=50 | unknown flag --lines-lenght-max; did you mean lines-length-max?",
            })
    void aBadValueIsReported(String flag, String message) {
        assertThatThrownBy(() -> of(Map.of(), "--protocols=lines", flag))
                .isInstanceOf(UsageException.class)
                .hasMessageStartingWith(message);
    }

    @Test
    void findingsOfAllProtocolsAreReportedWithTheOthers() {
        assertThatThrownBy(() -> of(Map.of(), "--protocols=zk", "--lines-length-max=20", "--max-txn-ops=0", "--nmae=x"))
                .satisfies(refusal -> assertThat(refusal.getMessage().lines())
                        .satisfiesExactlyInAnyOrder(
                                line -> assertThat(line).startsWith("unknown flag --nmae"),
                                line -> assertThat(line)
                                        .startsWith("--protocols has \"zk\"; there are ")
                                        .contains(" lines, "),
                                line -> assertThat(line)
                                        .isEqualTo("--lines-length-max is given, but the protocol is off: add lines to"
                                                + " --protocols"),
                                line -> assertThat(line).startsWith("--max-txn-ops must be a number from 1")));
    }

    @Test
    void anUnencryptedPortOffLoopbackIsAPlaintextListener() throws UsageException {
        ServerConfig config =
                of(Map.of(), "--protocols=lines", "--lines-listen-urls=tcp://0.0.0.0:7079,tcp://127.0.0.1:7");
        assertThat(PlaintextListener.of(config)).containsExactly(new PlaintextListener("lines", "tcp://0.0.0.0:7079"));
    }
}
