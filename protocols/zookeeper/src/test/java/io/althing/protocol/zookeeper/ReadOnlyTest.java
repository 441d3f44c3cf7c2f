package io.althing.protocol.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.node.Outcome;
import io.althing.platform.SoloMember;
import java.io.IOException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A member without a majority, and ZooKeeper's own client, which accepts that.
/// The client declares that closing it may be interrupted.
@SuppressWarnings("try")
@Tag("extended")
class ReadOnlyTest {
    private final BlockingQueue<KeeperState> states = new LinkedBlockingQueue<>();
    private ZooKeeperFixture server;

    @BeforeEach
    void start() throws Exception {
        server = new ZooKeeperFixture();
        server.client().create("/known", "value".getBytes(UTF_8), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }

    @AfterEach
    void stop() throws Exception {
        electLeader();
        server.close();
    }

    private void loseMajority() {
        server.member.leaderId = 0;
        server.member.trouble = Outcome.Reason.NO_LEADER;
    }

    private void electLeader() {
        server.member.trouble = null;
        server.member.leaderId = SoloMember.ID;
    }

    private ZooKeeper client() throws Exception {
        return new ZooKeeper(
                "127.0.0.1:" + server.port(),
                ZooKeeperFixture.SESSION_MILLIS,
                event -> {
                    if (event.getType() == Watcher.Event.EventType.None) {
                        states.add(event.getState());
                    }
                },
                true);
    }

    private void awaitState(KeeperState expected) throws InterruptedException {
        KeeperState next;
        do {
            next = states.poll(60, TimeUnit.SECONDS);
        } while (next == KeeperState.Disconnected);
        assertThat(next).isEqualTo(expected);
    }

    @Test
    void aNewClientReadsAndGetsAFullSessionWithTheNextLeader() throws Exception {
        loseMajority();
        try (ZooKeeper client = client()) {
            awaitState(KeeperState.ConnectedReadOnly);
            assertThat(client.getData("/known", true, null)).isEqualTo("value".getBytes(UTF_8));
            assertThatThrownBy(() -> client.setData("/known", null, -1))
                    .isInstanceOf(KeeperException.NotReadOnlyException.class);
            electLeader();
            awaitState(KeeperState.SyncConnected);
            assertThat(client.setData("/known", null, -1).getVersion()).isEqualTo(1);
        }
    }

    @Test
    void aSessionSurvivesTheLossOfTheMajority() throws Exception {
        try (ZooKeeper client = client()) {
            awaitState(KeeperState.SyncConnected);
            long session = client.getSessionId();
            client.create("/owned", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            loseMajority();
            awaitState(KeeperState.ConnectedReadOnly);
            assertThat(client.exists("/owned", false).getEphemeralOwner()).isEqualTo(session);
            electLeader();
            awaitState(KeeperState.SyncConnected);
            assertThat(client.getSessionId()).isEqualTo(session);
            assertThat(client.exists("/owned", false).getEphemeralOwner()).isEqualTo(session);
        }
    }

    @Test
    void otherClientsGetNoConnection() throws Exception {
        loseMajority();
        try (ZooKeeper reader = client();
                var client = new RawClient(server.port())) {
            awaitState(KeeperState.ConnectedReadOnly);
            assertThatThrownBy(() -> client.connect(0, 0, new byte[16])).isInstanceOf(IOException.class);
            assertThat(reader.exists("/known", false)).isNotNull();
        }
    }

    @Test
    void theAdminServerShowsTheMode() throws Exception {
        loseMajority();
        try (ZooKeeper _ = client()) {
            awaitState(KeeperState.ConnectedReadOnly);
            var readOnly = server.get("/commands/is_read_only").json();
            assertThat(readOnly.get("read_only").getAsBoolean()).isTrue();
            var leader = server.get("/commands/leader").json();
            assertThat(leader.get("is_leader").getAsBoolean()).isFalse();
        }
    }
}
