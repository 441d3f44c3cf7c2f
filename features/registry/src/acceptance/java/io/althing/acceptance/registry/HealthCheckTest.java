package io.althing.acceptance.registry;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.althing.testkit.TestCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/// Services registered through Consul's API, checked by the members, and found with DNS.
class HealthCheckTest {
    private static final int SERVICES = 12;

    private static void register(HttpClient client, int port, String service, String check) throws Exception {
        String registration = """
                {"Name": "%s", "Address": "127.0.0.1", "Port": 80, "Check": {%s, "Interval": "1s"}}""";
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/v1/agent/service/register"))
                .PUT(HttpRequest.BodyPublishers.ofString(registration.formatted(service, check)))
                .build();
        HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }

    private static int found(int port) throws IOException {
        var resolver = new SimpleResolver(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        resolver.setTCP(true);
        int found = 0;
        for (int i = 0; i < SERVICES; i++) {
            Name name = Name.fromString("web" + i + ".service.consul.");
            Message response = resolver.send(Message.newQuery(Record.newRecord(name, Type.SRV, DClass.IN)));
            found += response.getSection(Section.ANSWER).size();
        }
        return found;
    }

    private static void awaitFound(int port, int count) throws IOException {
        long end = System.nanoTime() + Duration.ofSeconds(30).toNanos();
        while (found(port) != count) {
            assertThat(System.nanoTime()).as("%d services found", found(port)).isLessThan(end);
            LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
        }
    }

    @Test
    void theOtherMembersTakeOverTheChecksOfAFailedOneExceptThoseOfItsLoopback() throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        server.start();
        try (TestCluster cluster = TestCluster.start(
                        3,
                        "--protocols=consul,dns",
                        "--consul-listen-urls=tcp://127.0.0.1:0",
                        "--dns-listen-udp=udp://127.0.0.1:0",
                        "--dns-listen-tcp=tcp://127.0.0.1:0",
                        "--health-check-networks=127.0.0.1");
                HttpClient client = HttpClient.newHttpClient()) {
            // The server keeps responding, but only the member that fails may check it. Any member may
            // run an alias.
            int port = cluster.protocolPort(2, "consul");
            String url = "http://localhost:" + server.getAddress().getPort();
            register(client, port, "web0", "\"HTTP\": \"" + url + "\"");
            for (int i = 1; i < SERVICES; i++) {
                register(client, port, "web" + i, "\"AliasService\": \"web0\"");
            }
            awaitFound(cluster.protocolPort(1, "dns"), SERVICES);
            cluster.stop(2);
            awaitFound(cluster.protocolPort(1, "dns"), 0);
        } finally {
            server.stop(0);
        }
    }
}
