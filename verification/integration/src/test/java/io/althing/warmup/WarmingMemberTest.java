package io.althing.warmup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.Althing;
import io.althing.client.Waiting;
import io.althing.client.messaging.TopicSettings;
import io.althing.client.rpc.MemberHealth;
import io.althing.node.condition.Warmth;
import io.althing.testkit.FreePorts;
import io.althing.testkit.MemberPages;
import io.althing.testkit.RestartingCluster;
import io.althing.testkit.TestCluster;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// What clients see of member 0 while it warms up. The tests set that state themselves, and
/// `WarmUpTest` checks when a member enters it.
@Timeout(180)
@Tag("extended")
class WarmingMemberTest {
    private static final String CLASSIC = "rocketmq-classic-listen-urls";
    private static TestCluster cluster;

    @BeforeAll
    static void start() {
        cluster = TestCluster.inJvm(3, "--seata-registries=etcd3")
                .withProtocols("apollo", "kubernetes", "rocketmq", "seata", "zookeeper");
        RestartingCluster.advertise(cluster, "--rocketmq-advertised-addresses", CLASSIC);
        RestartingCluster.startAdvertising(cluster, "--apollo-service-addresses", "apollo");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void warmUp() {
        set(Warmth.State.WARMING_UP);
    }

    private static void set(Warmth.State state) {
        cluster.member(0).condition().warmth().set(state);
        cluster.member(1)
                .condition()
                .warmth()
                .setPeers(Map.of(cluster.member(0).status().memberId(), state));
    }

    private static Socket connect(int member, String port) throws IOException {
        return new Socket(InetAddress.getLoopbackAddress(), cluster.protocolPort(member, port));
    }

    private static String address(int member, String port) {
        return "127.0.0.1:" + cluster.protocolPort(member, port);
    }

    private static String get(Socket socket, String path) throws IOException {
        try (socket) {
            String request = "GET " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    private static String page(String path) throws IOException {
        return get(new Socket(InetAddress.getLoopbackAddress(), cluster.clientPort(0)), path);
    }

    @Test
    void itIsAliveButNotReady() throws IOException {
        assertThat(page("/readyz")).startsWith("HTTP/1.1 503").contains("[-]warm failed: this member has just started");
        assertThat(page("/livez")).startsWith("HTTP/1.1 200");
        assertThat(page("/readyz?exclude=warm")).doesNotContain("warm");
        assertThat(cluster.metrics(0)).contains("althing_warmth{state=\"warming_up\"} 1");

        set(Warmth.State.COLD);

        Waiting.until(() -> cluster.page(0, "/readyz").equals("ok\n"));
    }

    @Test
    void thePortOfKubernetesIsNotReadyEither() throws Exception {
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
        Socket socket = tls.getSocketFactory().createSocket(connect(0, "kubernetes"), "localhost", 0, true);
        assertThat(get(socket, "/readyz")).startsWith("HTTP/1.1 503").contains("warms up");
    }

    private static URI preferred(Althing althing) {
        return althing.members().stream()
                .filter(MemberHealth::isPreferred)
                .findFirst()
                .orElseThrow()
                .endpoint();
    }

    /// Each client begins at a random member, so that all of 12 begin at the other one only once in
    /// 4,096 runs. Such a run passes too.
    @Test
    void theSdkSwitchesToAnotherMember() {
        for (int i = 0; i < 12; i++) {
            try (Althing althing = Althing.connect(cluster.url(0), cluster.url(1))) {
                Waiting.until(() -> {
                    althing.kv().get("key").await();
                    return preferred(althing).equals(cluster.endpoint(1));
                });
            }
        }
    }

    @Test
    void theSdkStaysIfItReachesNoOtherMember() throws IOException {
        String closed = "127.0.0.1:" + FreePorts.take(1).getFirst();
        for (List<String> endpoints : List.of(List.of(cluster.url(0)), List.of(cluster.url(0), closed))) {
            try (Althing althing = Althing.connect(endpoints.toArray(String[]::new))) {
                althing.kv().put("key", "value").await();
                assertThat(preferred(althing)).isEqualTo(cluster.endpoint(0));
            }
        }
    }

    private static boolean zooKeeperResponds(long session) throws IOException {
        try (Socket socket = connect(0, "zookeeper")) {
            var request =
                    ByteBuffer.allocate(48).putInt(44).putInt(0).putLong(0).putInt(30_000);
            socket.getOutputStream().write(request.putLong(session).putInt(16).array());
            return socket.getInputStream().read() >= 0;
        }
    }

    @Test
    void aNewSessionOfZooKeeperIsSentAwayOnce() throws IOException {
        assertThat(zooKeeperResponds(7)).as("a session that is resumed").isTrue();
        assertThat(zooKeeperResponds(0)).as("the first attempt").isFalse();
        assertThat(zooKeeperResponds(0)).as("the second attempt").isTrue();
    }

    @Test
    void apollosListOfServersLeavesItOut() {
        // A member lists all others if the leader is slow to say which are alive.
        Waiting.until(() -> !apolloServers().contains(address(0, "apollo") + "/"));
        set(Warmth.State.WARM);
        Waiting.until(() -> apolloServers().contains(address(0, "apollo") + "/"));
    }

    private static String apolloServers() {
        return MemberPages.page("http://" + address(1, "apollo"), "/services/config");
    }

    private static String rocketMqRoute() {
        byte[] header = "{\"code\":105,\"opaque\":1,\"flag\":0,\"extFields\":{\"topic\":\"orders\"}}".getBytes(UTF_8);
        try (Socket socket = connect(1, CLASSIC)) {
            var frame = ByteBuffer.allocate(8 + header.length).putInt(4 + header.length);
            socket.getOutputStream()
                    .write(frame.putInt(header.length).put(header).array());
            var in = new DataInputStream(socket.getInputStream());
            return new String(in.readNBytes(in.readInt()), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void theRoutesOfRocketMqLeaveItOut() {
        try (Althing althing = Althing.connect(cluster.url(1))) {
            althing.messagingAdmin().create(TopicSettings.of("orders")).await();
        }
        assertThat(rocketMqRoute()).contains(address(1, CLASSIC)).doesNotContain(address(0, CLASSIC) + "\"");
        set(Warmth.State.WARM);
        Waiting.until(() -> rocketMqRoute().contains(address(0, CLASSIC)));
    }

    /// Members check their entries every 2 s. Two checks of member 1 outlast one of member 0.
    @Test
    void itRegistersForSeataOnlyAfterwards() {
        try (Althing althing = Althing.connect(cluster.url(1))) {
            List<String> keys = IntStream.range(0, 2)
                    .mapToObj(member -> "registry-seata-default-" + address(member, "seata"))
                    .toList();
            set(Warmth.State.WARM);
            Waiting.until(() -> althing.kv().get(keys.get(0)).await().isPresent());
            set(Warmth.State.WARMING_UP);
            althing.kv().delete(keys.get(0)).await();
            for (int i = 0; i < 2; i++) {
                althing.kv().delete(keys.get(1)).await();
                Waiting.until(() -> althing.kv().get(keys.get(1)).await().isPresent());
            }
            assertThat(althing.kv().get(keys.get(0)).await()).isEmpty();

            set(Warmth.State.WARM);

            Waiting.until(() -> althing.kv().get(keys.get(0)).await().isPresent());
        }
    }
}
