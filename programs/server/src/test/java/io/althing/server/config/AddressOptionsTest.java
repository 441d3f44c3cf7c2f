package io.althing.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.platform.ProtocolModules;
import io.althing.platform.settings.ListenUrl;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The settings `--listen`, `--advertise` and `--published-at`. No test here opens a port.
class AddressOptionsTest {
    private static ServerConfig of(String flags) throws UsageException {
        return ServerConfig.of(List.of(flags.split(" ", -1)));
    }

    private static List<String> protocolUrls(ServerConfig config) {
        return config.protocols().stream()
                .flatMap(protocol -> protocol.listenUrls().stream())
                .map(ListenUrl::toString)
                .toList();
    }

    @Test
    void listenMovesEveryPortOfEveryProtocolButNotThePeerPort() throws UsageException {
        ServerConfig config = of("--protocols=all --listen=10.0.0.1");
        assertThat(config.protocols()).hasSameSizeAs(ProtocolModules.installed());
        assertThat(protocolUrls(config))
                .contains("udp://10.0.0.1:8600")
                .isEqualTo(protocolUrls(of("--protocols=all")).stream()
                        .map(url -> url.replace("127.0.0.1", "10.0.0.1"))
                        .toList());
        assertThat(config.urls().listenClient()).containsExactly("http://10.0.0.1:2379");
        assertThat(config.urls().listenPeer()).containsExactly("http://localhost:2380");
    }

    @Test
    void theFlagOfOnePortIsAnException() throws UsageException {
        assertThat(protocolUrls(of("--protocols=nacos --listen=::1 --listen=a --nacos-listen-urls=tcp://b:1"
                        + " --protocol-port-offset=1")))
                .containsExactly("tcp://b:1", "tcp://[::1]:9849", "tcp://a:9849");
    }

    @Test
    void aCertificateEncryptsTheClientPortAndTheSchemeTheOthers() throws UsageException {
        assertThat(of("--listen=a --auto-tls").urls().listenClient()).containsExactly("https://a:2379");
        assertThat(protocolUrls(of("--protocols=dns --listen=tls://a --auto-tls")))
                .containsExactlyInAnyOrder("tls://a:8600", "udp://a:8600");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --listen=0.0.0.0 --advertise=a+1 --advertise=10.0.0.0/8=b                      | http://a:2380
            --listen=0.0.0.0 --advertise=https://a/path                                    | http://a:2379
            --listen=0.0.0.0 --advertise=https://a                                         | https://a:443
            --listen=0.0.0.0 --advertise=a --advertise-client-urls=http://b:1              | http://b:1
            --listen=:: --initial-advertise-peer-urls=http://m1:2380                       | http://m1:2379
            --advertise-client-urls=http://0.0.0.0:1 --initial-cluster=default=http://m1:2 | http://m1:1
            """)
    void theStoredClientUrlHasNoWildcard(String flags, String expected) throws UsageException {
        assertThat(of(flags).urls().advertiseClient()).containsExactly(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --listen=0.0.0.0:2379             | an address without a port
            --listen=tls://a                  | give --cert-file and --key-file, or --auto-tls
            --advertise=0.0.0.0               | has the wildcard
            --advertise=http://[::]:80        | has the wildcard
            --advertise=a:2379                | name the port as in redis@a:2379
            --advertise=etcd@a:0              | HOST+OFFSET, HOST:PORT or a URL
            --advertise=ftp://a               | HOST+OFFSET, HOST:PORT or a URL
            --advertise=office=a              | a network such as 10.0.0.0/8
            --advertise=a --advertise=b       | another entry for the same clients
            --advertise=redis@a               | has only the ports etcd
            --advertise=a+65000               | lower the offset
            --published-at=10.0.0.0/8=a       | takes no network
            --protocols=rocketmq --rocketmq-broker-address=0.0.0.0:9876 | without a wildcard
            """)
    void aWrongAddressIsRefused(String flags, String message) {
        assertThatThrownBy(() -> of(flags)).isInstanceOf(UsageException.class).hasMessageContaining(message);
    }
}
