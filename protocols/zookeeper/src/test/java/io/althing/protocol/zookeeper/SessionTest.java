package io.althing.protocol.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.node.Outcome;
import io.althing.store.command.Command;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SessionTest {
    private ZooKeeperFixture server;

    @BeforeEach
    void start() throws Exception {
        server = new ZooKeeperFixture(Map.of(
                ZooKeeperProtocolModule.MIN_SESSION_TIMEOUT, "200ms",
                ZooKeeperProtocolModule.MAX_SESSION_TIMEOUT, "10s"));
    }

    @AfterEach
    void stop() throws Exception {
        server.close();
    }

    @Test
    void aSessionMovesToItsLastConnection() throws Exception {
        try (var first = new RawClient(server.port());
                var second = new RawClient(server.port());
                var stranger = new RawClient(server.port())) {
            ConnectResponse session = first.connect(0, 0, new byte[16]);
            first.send(
                    1,
                    ZooDefs.OpCode.create,
                    new CreateRequest("/owned", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL.toFlag()));
            assertThat(first.header().getErr()).isZero();
            assertThat(stranger.connect(0, session.getSessionId(), new byte[16]).getTimeOut())
                    .as("with a wrong password")
                    .isZero();
            first.send(2, ZooDefs.OpCode.getData, new GetDataRequest("/owned", false));
            assertThat(first.header().getErr()).isZero();
            ConnectResponse moved = second.connect(0, session.getSessionId(), session.getPasswd());
            assertThat(moved.getSessionId()).isEqualTo(session.getSessionId());
            assertThat(first.rest()).as("the former connection").isEmpty();
            second.send(3, ZooDefs.OpCode.getData, new GetDataRequest("/owned", false));
            assertThat(second.header().getErr()).isZero();
        }
    }

    @Test
    void aShortestTimeoutAboveTheLongestIsRefused() {
        assertThatThrownBy(() -> new ZooKeeperFixture(Map.of(ZooKeeperProtocolModule.MIN_SESSION_TIMEOUT, "60s")))
                .hasCauseInstanceOf(IOException.class)
                .hasMessageContaining("--zookeeper-max-session-timeout");
    }

    /// The client counts the timeout from that request.
    @Test
    void theLastRequestBeforeADisconnectRenewsTheSession() throws Exception {
        try (var client = RawClient.connected(server.port())) {
            client.send(-2, ZooDefs.OpCode.ping);
            client.header();
        }

        long endNanos = System.nanoTime() + 10_000_000_000L;
        while (server.member.renewals.get() == 0 && System.nanoTime() - endNanos < 0) {
            LockSupport.parkNanos(1_000_000);
        }
        assertThat(server.member.renewals).hasPositiveValue();
    }

    @Test
    void aSilentClientIsDisconnected() throws Exception {
        try (var client = new RawClient(server.port())) {
            assertThat(client.connect(0, 0, new byte[16], 1).getTimeOut()).isEqualTo(200);
            assertThat(client.rest()).isEmpty();
        }
    }

    @Test
    void aClientLearnsThatItsSessionHasEnded() throws Exception {
        try (var client = new RawClient(server.port())) {
            long session = client.connect(0, 0, new byte[16], 300).getSessionId();
            server.member.write(new Command.RevokeLease(session), _ -> {});
            pingUntilDisconnected(client);
        }
    }

    @Test
    void aMemberWithoutALeaderDisconnectsItsClients() throws Exception {
        try (var client = new RawClient(server.port())) {
            client.connect(0, 0, new byte[16], 300);
            server.member.trouble = Outcome.Reason.NO_LEADER;
            pingUntilDisconnected(client);
            server.member.trouble = null;
        }
    }

    private static void pingUntilDisconnected(RawClient client) {
        long endNanos = System.nanoTime() + 10_000_000_000L;
        try {
            while (System.nanoTime() < endNanos) {
                client.send(-2, ZooDefs.OpCode.ping);
                client.header();
                LockSupport.parkNanos(1_000_000);
            }
        } catch (IOException _) {
            return;
        }
        throw new AssertionError("the client is still connected");
    }
}
