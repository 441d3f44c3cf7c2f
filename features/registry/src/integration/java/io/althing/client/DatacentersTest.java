package io.althing.client;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.althing.client.discovery.InstanceOptions;
import io.althing.client.discovery.Registration;
import io.althing.client.discovery.ServiceAdmin.Datacenter;
import io.althing.client.discovery.ServiceInstance;
import io.althing.client.discovery.ServiceView;
import io.althing.client.discovery.SubscriptionOptions;
import io.althing.testkit.Relay;
import io.althing.testkit.TestCluster;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.Lookup;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/// The cluster of the data centre `dc1` follows that of `dc2`, through a link that can be cut.
@Timeout(120)
@Tag("extended")
class DatacentersTest {
    /// Nothing listens there.
    private static final URI NOWHERE = URI.create("http://127.0.0.1:1");

    private static final HttpClient HTTP = HttpClient.newHttpClient();

    @TempDir
    private static Path folder;

    private static TestCluster remote;
    private static Relay link;
    private static TestCluster local;

    @BeforeAll
    static void connect() throws IOException {
        remote =
                TestCluster.inJvm(1, "--datacenter=dc2").withProtocols("consul").startAll();
        link = new Relay(remote.endpoint(0));
        Path file = folder.resolve("datacenters.yaml");
        Files.writeString(
                file,
                "dc2:\n  endpoints: [" + link.endpoint() + "]\n  consul-url: http://127.0.0.1:"
                        + remote.protocolPort(0, "consul") + "\n");
        local = TestCluster.start(
                3,
                "--follow-datacenters=" + file,
                "--protocols=consul,dns",
                "--consul-listen-urls=tcp://127.0.0.1:0",
                "--dns-listen-udp=udp://127.0.0.1:0",
                "--dns-listen-tcp=tcp://127.0.0.1:0");
    }

    @AfterAll
    static void close() throws IOException {
        HTTP.shutdownNow();
        local.close();
        link.close();
        remote.close();
    }

    @AfterEach
    void heal() {
        link.moveTo(remote.endpoint(0));
        for (int member = 0; member < local.size(); member++) {
            local.restart(member);
        }
        local.leader();
    }

    private static HttpResponse<String> send(int member, String method, String path, String body) {
        URI uri = URI.create("http://127.0.0.1:" + local.protocolPort(member, "consul") + path);
        try {
            return HTTP.send(
                    HttpRequest.newBuilder(uri)
                            .method(method, BodyPublishers.ofString(body))
                            .build(),
                    BodyHandlers.ofString());
        } catch (IOException e) {
            throw new AssertionError(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }

    private static HttpResponse<String> get(int member, String path) {
        return send(member, "GET", path, "");
    }

    private static JsonArray instances(int member, String service) {
        HttpResponse<String> response = get(member, "/v1/health/service/" + service + "?passing&dc=dc2");
        return response.statusCode() == 200
                ? JsonParser.parseString(response.body()).getAsJsonArray()
                : new JsonArray();
    }

    private static Datacenter dc2(Althing althing) {
        return althing.serviceAdmin().datacenters().await().others().getFirst();
    }

    @Test
    void servicesOfAnotherDatacenterAreFoundWithEachProtocol() throws Exception {
        try (Althing owner = remote.connect();
                Althing caller = local.connect()) {
            owner.services()
                    .register(InstanceOptions.of("web", "10.2.0.1", 80))
                    .started()
                    .await();
            Waiting.until(() -> instances(0, "web").size() == 1);

            JsonObject node = instances(0, "web").get(0).getAsJsonObject().getAsJsonObject("Node");
            assertThat(node.get("Datacenter").getAsString()).isEqualTo("dc2");
            assertThat(get(0, "/v1/catalog/datacenters").body()).isEqualTo("[\"dc1\",\"dc2\"]");
            assertThat(get(0, "/v1/health/service/web").body()).isEqualTo("[]");

            var resolver = new SimpleResolver("127.0.0.1");
            resolver.setPort(local.protocolPort(0, "dns"));
            resolver.setTCP(true);
            var lookup = new Lookup("web.service.dc2.consul.", Type.A);
            lookup.setResolver(resolver);
            lookup.setCache(null);
            assertThat(lookup.run())
                    .extracting(each -> ((ARecord) each).getAddress().getHostAddress())
                    .containsExactly("10.2.0.1");

            assertThat(caller.serviceAdmin().report("web", "dc2").await().instances())
                    .extracting(ServiceInstance::address)
                    .containsExactly("10.2.0.1:80");
            assertThat(caller.serviceAdmin().services("web", "").await()).isEmpty();
        }
    }

    @Test
    void aSubscriberFallsBackToTheOtherDatacenterAndReturns() {
        try (Althing owner = remote.connect();
                Althing caller = local.connect()) {
            owner.services().register(InstanceOptions.of("pay", "10.2.0.1", 80));
            ServiceView view = caller.services()
                    .subscribe("pay", SubscriptionOptions.defaults().datacenters("dc2"));
            Waiting.until(() -> !view.instances().isEmpty());
            assertThat(view.pick().datacenter()).isEqualTo("dc2");
            assertThat(view.age()).isLessThan(Duration.ofMinutes(1));

            Registration here = caller.services().register(InstanceOptions.of("pay", "10.1.0.1", 80));
            Waiting.until(() -> view.pick().host().equals("10.1.0.1"));
            here.close();
            Waiting.until(() -> view.pick().host().equals("10.2.0.1"));
        }
    }

    @Test
    void withoutTheLinkTheCopyStaysAndGetsOlder() {
        try (Althing owner = remote.connect();
                Althing caller = local.connect()) {
            owner.services().register(InstanceOptions.of("stock", "10.2.0.1", 80));
            Waiting.until(() -> instances(1, "stock").size() == 1);

            link.moveTo(NOWHERE);
            Waiting.until(() -> !dc2(caller).problem().isEmpty());
            owner.services()
                    .register(InstanceOptions.of("stock", "10.2.0.2", 80))
                    .started()
                    .await();
            Duration before = dc2(caller).age();
            Waiting.until(() -> dc2(caller).age().compareTo(before.plusMillis(500)) > 0);
            HttpResponse<String> response = get(1, "/v1/health/service/stock?dc=dc2");
            assertThat(JsonParser.parseString(response.body()).getAsJsonArray()).hasSize(1);
            assertThat(response.headers()
                            .firstValueAsLong("X-Consul-LastContact")
                            .orElseThrow())
                    .isGreaterThan(before.toMillis());
            assertThat(response.headers().firstValue("X-Consul-Effective-Consistency"))
                    .hasValue("stale");

            link.moveTo(remote.endpoint(0));
            Waiting.until(() -> instances(1, "stock").size() == 2);
            assertThat(dc2(caller).problem()).isEmpty();
        }
    }

    @Test
    void theNextLeaderContinues() {
        try (Althing owner = remote.connect()) {
            owner.services().register(InstanceOptions.of("mail", "10.2.0.1", 80));
            for (int member : List.of(0, 1, 2)) {
                Waiting.until(() -> instances(member, "mail").size() == 1);
            }
            int leader = local.leader();
            local.stop(leader);
            int next = local.leader();
            assertThat(instances(next, "mail")).hasSize(1);
            owner.services().register(InstanceOptions.of("mail", "10.2.0.2", 80));
            Waiting.until(() -> instances(next, "mail").size() == 2);
        }
    }

    @Test
    void aPreparedQueryFailsOver() {
        try (Althing owner = remote.connect()) {
            owner.services().register(InstanceOptions.of("geo", "10.2.0.1", 80));
            Waiting.until(() -> instances(0, "geo").size() == 1);
            for (String failover : List.of("\"NearestN\":1", "\"Datacenters\":[\"dc9\",\"dc2\"]")) {
                String id = JsonParser.parseString(send(
                                        0,
                                        "POST",
                                        "/v1/query",
                                        "{\"Service\":{\"Service\":\"geo\",\"Failover\":{" + failover + "}}}")
                                .body())
                        .getAsJsonObject()
                        .get("ID")
                        .getAsString();
                JsonObject result = JsonParser.parseString(
                                get(0, "/v1/query/" + id + "/execute").body())
                        .getAsJsonObject();
                assertThat(result.get("Datacenter").getAsString()).isEqualTo("dc2");
                assertThat(result.get("Failovers").getAsInt()).isEqualTo(1);
                assertThat(result.getAsJsonArray("Nodes")).hasSize(1);
            }
        }
    }

    @Test
    void otherRequestsArePassedOn() {
        assertThat(send(0, "PUT", "/v1/kv/color?dc=dc2", "blue").body()).isEqualTo("true");
        assertThat(get(0, "/v1/kv/color?dc=dc2&raw").body()).isEqualTo("blue");
        assertThat(get(0, "/v1/kv/color").statusCode()).isEqualTo(404);
        HttpResponse<String> unknown = get(0, "/v1/kv/color?dc=dc9");
        assertThat(unknown.statusCode()).isEqualTo(500);
        assertThat(unknown.body()).isEqualTo("No path to datacenter");
        assertThat(get(0, "/v1/catalog/services?dc=dc9").body()).isEqualTo("No path to datacenter");
    }

    @Test
    void aRequestThatCannotBePassedOnGetsAResponse() throws IOException {
        try (var client = new Socket("127.0.0.1", local.protocolPort(0, "consul"))) {
            client.getOutputStream()
                    .write("GET /v1/kv/a|b?dc=dc2 HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"
                            .getBytes(US_ASCII));
            assertThat(new String(client.getInputStream().readAllBytes(), US_ASCII))
                    .startsWith("HTTP/1.1 400 ");
        }
    }
}
