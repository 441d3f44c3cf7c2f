package io.althing.address;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.Althing;
import io.althing.client.Waiting;
import io.althing.client.messaging.TopicSettings;
import io.althing.platform.ProtocolModule;
import io.althing.platform.ProtocolModules;
import io.althing.testkit.TestCluster;
import io.althing.testkit.redis.RespClient;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/// Checks that every protocol of the server gives its clients the addresses of `--advertise`. Member
/// N is at 192.0.2.N, and for the clients in one network at 198.51.100.N. No client connects there.
@Timeout(180)
@Tag("extended")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class EveryProtocolAddressTest {
    private static final String NEAR = "127.0.0.1";
    private static final String FAR = "127.0.0.2";
    private static final String CLASSIC = "rocketmq-classic-listen-urls";
    private static final Pattern ADDRESS =
            Pattern.compile("((?:192\\.0\\.2|198\\.51\\.100)\\.\\d)\\D{1,200}?(\\d{4,5})");

    /// The protocols that need no probe, with the reason.
    private static final Map<String, String> WITHOUT_PROBE = Map.of(
            "zookeeper", "its clients have a fixed list of servers",
            "terraform", "its responses have no address",
            "dns", "all clients get the same name servers, which have no port",
            "lines", "it is the sample protocol of the server's tests",
            "native", "it shares the client port and its URLs with etcd");

    /// For each protocol, the request in which a client with a given address learns addresses.
    private static final Map<String, Probe> PROBES = Map.of(
            "etcd", new Probe("etcd", true, from -> http(from, "etcd", "POST /v3/cluster/member/list")),
            "apollo", new Probe("apollo", true, from -> http(from, "apollo", "GET /services/config")),
            "nacos", new Probe("nacos", true, from -> http(from, "nacos", "GET /nacos/v2/core/cluster/node/list")),
            "seata", new Probe("seata", true, from -> seataInNacos(from, "DEFAULT_GROUP")),
            "consul", new Probe("seata", true, EveryProtocolAddressTest::seataInConsul),
            "redis", new Probe("redis", true, EveryProtocolAddressTest::sentinel),
            "rocketmq", new Probe(CLASSIC, true, EveryProtocolAddressTest::rocketMqRoute),
            "kubernetes", new Probe("kubernetes", false, EveryProtocolAddressTest::kubeconfig));

    private static TestCluster cluster;

    /// @param port the port whose addresses the response has
    private record Probe(String port, boolean namesAllMembers, Function<String, String> request) {}

    @BeforeAll
    static void start() {
        cluster = TestCluster.inJvm(3, "--seata-registries=nacos,consul")
                .withFlags("--advertise=192.0.2.{i}," + FAR + "=198.51.100.{i}")
                .withProtocols("all")
                .startAll();
        try (Althing althing = cluster.connect()) {
            althing.messagingAdmin().create(TopicSettings.of("orders")).await();
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void everyProtocolHasAProbeOrAReason() {
        assertThat(Stream.concat(PROBES.keySet().stream(), WITHOUT_PROBE.keySet().stream()))
                .containsAll(ProtocolModules.installed().stream()
                        .map(ProtocolModule::name)
                        .toList());
    }

    @Test
    void everyProtocolGivesEachClientTheAddressesForItsNetwork() {
        PROBES.forEach((protocol, probe) -> {
            int members = probe.namesAllMembers ? 3 : 1;
            awaitAddresses(protocol, () -> probe.request.apply(FAR), expected("198.51.100.", probe.port, members));
            awaitAddresses(protocol, () -> probe.request.apply(NEAR), expected("192.0.2.", probe.port, members));
        });
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aStoppedMemberIsNoCoordinatorForTheClientsOfNacos() {
        // No member registers in this group, so Nacos answers with the members themselves.
        awaitAddresses("three members", () -> seataInNacos(FAR, "shop"), expected("198.51.100.", "seata", 3));
        cluster.kill(2);
        awaitAddresses("two members", () -> seataInNacos(FAR, "shop"), expected("198.51.100.", "seata", 2));
    }

    /// Repeats a request until it has the addresses, because members learn of each other's ports
    /// and register themselves in the background.
    private static void awaitAddresses(String what, Supplier<String> request, Set<String> expected) {
        try {
            Waiting.until(() -> addressesIn(request.get()).equals(expected));
        } catch (AssertionError _) {
            String response = request.get();
            assertThat(addressesIn(response)).as("%s: %s", what, response).isEqualTo(expected);
        }
    }

    private static Set<String> expected(String network, String port, int members) {
        return IntStream.range(0, members)
                .mapToObj(member -> network + member + ":" + port(member, port))
                .collect(Collectors.toSet());
    }

    private static int port(int member, String name) {
        return name.equals("etcd") ? cluster.clientPort(member) : cluster.protocolPort(member, name);
    }

    /// Returns the advertised hosts with their ports. The ids of instances are left out, because
    /// they are stored names.
    private static Set<String> addressesIn(String response) {
        return ADDRESS.matcher(response.replaceAll("\"(instanceId|ID)\":\"[^\"]*\"", ""))
                .results()
                .map(found -> found.group(1) + ":" + found.group(2))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Socket connect(String from, String port) throws IOException {
        return new Socket(InetAddress.ofLiteral(NEAR), port(0, port), InetAddress.ofLiteral(from), 0);
    }

    private static String http(String from, String port, String line) {
        try (Socket socket = connect(from, port)) {
            String request =
                    line + " HTTP/1.1\r\nHost: 127.0.0.1:" + socket.getPort() + "\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String seataInNacos(String from, String group) {
        return http(from, "nacos", "GET /nacos/v1/ns/instance/list?serviceName=seata-server&groupName=" + group);
    }

    /// Returns Consul's instances, each with its port after its address.
    private static String seataInConsul(String from) {
        return http(from, "consul", "GET /v1/health/service/default")
                .replaceAll("(\"Port\":\\d+),(\"Address\":\"[^\"]*\")", "$2,$1");
    }

    private static String kubeconfig(String from) {
        return http(from, "etcd", "POST /kubernetes/kubeconfig");
    }

    private static String sentinel(String from) {
        try (var client = new RespClient(connect(from, "redis"))) {
            // A Sentinel does not list itself, so ask a second one too.
            return client.run("sentinel sentinels mymaster") + sentinelsAtSecondMember(from);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String sentinelsAtSecondMember(String from) throws IOException {
        var socket = new Socket(InetAddress.ofLiteral(NEAR), port(1, "redis"), InetAddress.ofLiteral(from), 0);
        try (var client = new RespClient(socket)) {
            return client.run("sentinel sentinels mymaster") + client.run("sentinel get-master-addr-by-name mymaster");
        }
    }

    private static String rocketMqRoute(String from) {
        byte[] header = "{\"code\":105,\"opaque\":1,\"flag\":0,\"extFields\":{\"topic\":\"orders\"}}".getBytes(UTF_8);
        try (Socket socket = connect(from, CLASSIC)) {
            var frame = ByteBuffer.allocate(8 + header.length).putInt(4 + header.length);
            socket.getOutputStream()
                    .write(frame.putInt(header.length).put(header).array());
            var in = new DataInputStream(socket.getInputStream());
            return new String(in.readNBytes(in.readInt()), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
