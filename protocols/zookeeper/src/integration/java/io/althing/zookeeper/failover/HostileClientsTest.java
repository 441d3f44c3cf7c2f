package io.althing.zookeeper.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.testkit.TestCluster;
import java.io.IOException;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.SetDataRequest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Clients that break the protocol or want too much, while another client works.
@Tag("thorough")
class HostileClientsTest {
    private static final int EFFORT = Integer.getInteger("althing.effort", 1);
    private static final int TIMEOUT_MILLIS = 30_000;

    private static TestCluster cluster;
    private static int port;
    private WellBehavedClient other;

    /// Connections that have sent one byte.
    private static final List<RawSession> IDLE = new ArrayList<>();

    @BeforeAll
    static void startMember() throws IOException {
        cluster = TestCluster.inJvm(1).withProtocols("zookeeper").startAll();
        port = cluster.protocolPort(0, "zookeeper");
        for (int i = 0; i < 500; i++) {
            var connection = new RawSession(2 * TIMEOUT_MILLIS);
            connection.open(port);
            connection.sendBytes((byte) 0);
            IDLE.add(connection);
        }
    }

    @AfterAll
    static void idleConnectionsAreClosed() throws IOException {
        for (RawSession each : IDLE) {
            awaitEnd(each);
            each.close();
        }
        cluster.close();
    }

    @BeforeEach
    void start() throws Exception {
        other = new WellBehavedClient(port);
    }

    @AfterEach
    void theOtherClientDoesNotNotice() throws Exception {
        other.finish();
    }

    private static byte[] numbers(int... numbers) {
        var bytes = ByteBuffer.allocate(numbers.length * Integer.BYTES);
        for (int number : numbers) {
            bytes.putInt(number);
        }
        return bytes.array();
    }

    @Test
    void wrongFrames() throws Exception {
        List<byte[]> wrong = List.of(
                numbers(1 << 20, 0),
                numbers(Integer.MAX_VALUE, 0),
                numbers(-1, 0),
                // Less than the header of a request.
                numbers(4, 0));
        for (int i = 0; i < 40 * EFFORT; i++) {
            try (var client = RawSession.connected(port, TIMEOUT_MILLIS)) {
                client.sendBytes(wrong.get(i % wrong.size()));
                awaitEnd(client);
            }
        }
    }

    private static void awaitEnd(RawSession client) throws IOException {
        try {
            client.awaitEnd();
        } catch (SocketException _) {
            // The server did not read all that this client sent.
        }
    }

    /// Each type of request, with a path or a vector that is longer than the frame.
    @Test
    void wrongRecords() throws Exception {
        try (var client = RawSession.connected(port, TIMEOUT_MILLIS)) {
            for (int i = 0; i < 110 * EFFORT; i++) {
                try {
                    client.sendBytes(numbers(16, i, i % 110, Integer.MAX_VALUE, Integer.MAX_VALUE));
                    client.receive();
                } catch (IOException _) {
                    client.connect(port);
                }
            }
        }
    }

    @Test
    void wrongPasswords() throws Exception {
        try (var owner = RawSession.connected(port, TIMEOUT_MILLIS)) {
            for (int i = 0; i < 20 * EFFORT; i++) {
                try (var thief = new RawSession(TIMEOUT_MILLIS)) {
                    assertThat(thief.connect(port, owner.id(), new byte[16])).isZero();
                }
                try (var stranger = new RawSession(TIMEOUT_MILLIS)) {
                    assertThat(stranger.connect(port, 0x1234_5678_9abcL + i, new byte[16]))
                            .isZero();
                }
            }
            owner.send(1, ZooDefs.OpCode.getData, new GetDataRequest(WellBehavedClient.PATH, false));
            owner.flush();
            assertThat(owner.receive().getErr()).isZero();
        }
    }

    @Test
    void manySessions() throws Exception {
        for (int i = 0; i < 100 * EFFORT; i++) {
            RawSession.connected(port, TIMEOUT_MILLIS).close();
        }
    }

    @Test
    void manyWritesInFlight() throws Exception {
        var clients = new ArrayList<RawSession>();
        for (int i = 0; i < 20; i++) {
            clients.add(RawSession.connected(port, TIMEOUT_MILLIS));
        }
        for (int round = 0; round < EFFORT; round++) {
            for (RawSession client : clients) {
                for (int i = 0; i < 900; i++) {
                    client.send(i, ZooDefs.OpCode.setData, new SetDataRequest("/", null, -1));
                }
                client.flush();
            }
            for (RawSession client : clients) {
                for (int i = 0; i < 900; i++) {
                    assertThat(client.receive().getXid()).isEqualTo(i);
                }
            }
        }
        for (RawSession client : clients) {
            client.disconnect();
        }
    }

    @Test
    void largeIdentities() throws Exception {
        try (var client = RawSession.connected(port, TIMEOUT_MILLIS)) {
            byte[] login = ("x".repeat(900_000) + ":password").getBytes(StandardCharsets.US_ASCII);
            client.send(-4, ZooDefs.OpCode.auth, new AuthPacket(0, "digest", login));
            for (int i = 0; i < 500; i++) {
                client.send(
                        i,
                        ZooDefs.OpCode.create,
                        new CreateRequest("/x", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL.toFlag()));
            }
            client.flush();
            awaitEnd(client);
        }
    }
}
