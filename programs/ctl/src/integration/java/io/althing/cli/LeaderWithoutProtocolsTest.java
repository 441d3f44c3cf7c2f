package io.althing.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.althing.client.config.ConfigFile;
import io.althing.client.config.ConfigName;
import io.althing.testkit.LeaderChoice;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What happens without a request also happens while the leader has all optional protocols off. The
/// tests of ZooKeeper's, Nacos', Seata's and RocketMQ's clients have such a leader, too.
@Tag("extended")
class LeaderWithoutProtocolsTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String NETWORKS = "--health-check-networks=127.0.0.1";
    private static final int LEADER = 0;
    private static final int FOLLOWER = 1;

    private static TestCluster cluster;

    @BeforeAll
    static void start() {
        cluster = TestCluster.start(
                2,
                member -> member == LEADER
                        ? List.of(NETWORKS)
                        : List.of(
                                NETWORKS,
                                "--protocols=apollo,consul",
                                "--apollo-listen-urls=tcp://127.0.0.1:0",
                                "--consul-listen-urls=tcp://127.0.0.1:0"));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void moveLeader() {
        LeaderChoice.move(cluster, LEADER);
    }

    private static URI uri(String protocol, String path) {
        return URI.create("http://127.0.0.1:" + cluster.protocolPort(FOLLOWER, protocol) + path);
    }

    private static void awaitText(String protocol, String path, String text) {
        Polling.await(path + " has " + text, LIMIT, () -> {
            try (var in = uri(protocol, path).toURL().openStream()) {
                return new String(in.readAllBytes(), StandardCharsets.UTF_8).contains(text);
            } catch (FileNotFoundException _) {
                return false;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private static void register(String service, String check) throws Exception {
        String json = "{\"Name\":\"" + service + "\",\"Check\":{" + check + "}}";
        var request = HttpRequest.newBuilder(uri("consul", "/v1/agent/service/register"))
                .PUT(HttpRequest.BodyPublishers.ofString(json))
                .build();
        try (var http = HttpClient.newHttpClient()) {
            var response = http.send(request, HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        }
    }

    @Test
    void aScheduledReleaseReachesApollosClients() {
        var name = ConfigName.of("orders", "application");
        try (var althing = cluster.connect()) {
            var drafts = althing.configAdmin().drafts();
            var saved = drafts.save(name, new ConfigFile(ConfigFile.Format.PROPERTIES, "a=later\n"), "", "")
                    .await();
            // Not with ctl, which refuses a time that has passed while a busy machine started the command.
            drafts.release(name, saved.revision(), Instant.now().plusSeconds(2), "")
                    .await();
        }

        awaitText("apollo", "/configs/orders/default/application", "later");
    }

    @Test
    void aCheckThatIsNotReportedInTimeBecomesCritical() throws Exception {
        register("silent", "\"TTL\":\"1s\",\"Status\":\"passing\"");

        awaitText("consul", "/v1/health/checks/silent", "critical");
    }

    /// Both members run a share of them.
    @Test
    void checksThatWereRegisteredAtAFollowerAreRun() throws Exception {
        var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        server.start();
        try {
            String url = "http://127.0.0.1:" + server.getAddress().getPort() + "/";
            for (int i = 0; i < 8; i++) {
                register("web" + i, "\"HTTP\":\"" + url + "\",\"Interval\":\"1s\"");
            }

            for (int i = 0; i < 8; i++) {
                awaitText("consul", "/v1/health/checks/web" + i, "passing");
            }
        } finally {
            server.stop(0);
        }
    }
}
