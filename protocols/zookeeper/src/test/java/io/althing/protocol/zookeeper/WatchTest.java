package io.althing.protocol.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.feature.zookeeper.state.SessionAttachment;
import io.althing.feature.zookeeper.state.TreeOperation;
import io.althing.feature.zookeeper.state.ZooKeeperRequest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.RemoveWatchesRequest;
import org.apache.zookeeper.proto.SetDataRequest;
import org.apache.zookeeper.proto.SetWatches;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class WatchTest {
    private static ZooKeeperFixture server;

    @BeforeAll
    static void start() throws Exception {
        server = new ZooKeeperFixture();
    }

    @AfterAll
    static void stop() throws Exception {
        server.close();
    }

    private static void create(ZooKeeperFixture.Client client, String path) throws Exception {
        client.create(path, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }

    @Test
    void aWatchFiresOnceAndOnlyOnceForADeletedNode() throws Exception {
        var client = server.client();
        var writer = server.client();
        create(client, "/once");
        client.getData("/once", true, null);
        client.getChildren("/once", true);
        writer.delete("/once", -1);
        assertThat(client.event()).isEqualTo("NodeDeleted /once");
        create(writer, "/once");
        client.exists("/none", true);
        create(writer, "/none");
        assertThat(client.event()).isEqualTo("NodeCreated /none");
    }

    @Test
    void persistentWatchesFireAlways() throws Exception {
        var client = server.client();
        var writer = server.client();
        client.addWatch("/kept", AddWatchMode.PERSISTENT);
        create(writer, "/kept");
        create(writer, "/kept/child");
        create(writer, "/kept/child/below");
        writer.setData("/kept", new byte[0], -1);
        writer.setData("/kept", new byte[0], -1);
        assertThat(events(client, 4))
                .containsExactly(
                        "NodeCreated /kept",
                        "NodeChildrenChanged /kept",
                        "NodeDataChanged /kept",
                        "NodeDataChanged /kept");
        client.removeAllWatches("/kept", Watcher.WatcherType.Any, false);
    }

    @Test
    void recursiveWatchesCoverAllNodesBelow() throws Exception {
        var client = server.client();
        var writer = server.client();
        client.addWatch("/all", AddWatchMode.PERSISTENT_RECURSIVE);
        create(writer, "/all");
        create(writer, "/all/a");
        create(writer, "/all/a/b");
        writer.setData("/all/a/b", new byte[0], -1);
        writer.delete("/all/a/b", -1);
        assertThat(events(client, 5))
                .containsExactly(
                        "NodeCreated /all",
                        "NodeCreated /all/a",
                        "NodeCreated /all/a/b",
                        "NodeDataChanged /all/a/b",
                        "NodeDeleted /all/a/b");
    }

    private static List<String> events(ZooKeeperFixture.Client client, int count) throws Exception {
        var events = new ArrayList<String>();
        for (int i = 0; i < count; i++) {
            events.add(client.event());
        }
        return events;
    }

    @Test
    void removingAnUnknownWatchIsAnError() throws Exception {
        try (var client = RawClient.connected(server.port())) {
            client.send(1, ZooDefs.OpCode.removeWatches, new RemoveWatchesRequest("/x", 3));
            assertThat(client.header().getErr()).isEqualTo(KeeperException.Code.NOWATCHER.intValue());
        }
    }

    @Test
    void aClientReceivesItsEventBeforeTheResponseThatShowsTheChange() throws Exception {
        create(server.client(), "/own");
        try (var client = RawClient.connected(server.port())) {
            client.send(1, ZooDefs.OpCode.exists, new ExistsRequest("/own", true));
            client.send(2, ZooDefs.OpCode.setData, new SetDataRequest("/own", null, -1));
            assertThat(client.header().getXid()).isEqualTo(1);
            assertThat(client.header().getXid()).as("the event").isEqualTo(-1);
            assertThat(client.header().getXid()).isEqualTo(2);
        }
    }

    @Test
    void aClientThatConnectsAgainLearnsWhatItMissed() throws Exception {
        var writer = server.client();
        create(writer, "/missed");
        long before = writer.exists("/missed", false).getMzxid();
        writer.setData("/missed", null, -1);
        try (var client = RawClient.connected(server.port())) {
            client.send(
                    -8,
                    ZooDefs.OpCode.setWatches,
                    new SetWatches(before, List.of("/missed", "/gone"), List.of("/missed", "/later"), List.of("/")));
            for (int i = 0; i < 3; i++) {
                assertThat(client.header().getXid()).isEqualTo(-1);
            }
            // The list of children of the root has not changed since.
            assertThat(client.header().getXid()).isEqualTo(-8);
            create(writer, "/later");
            assertThat(client.header().getXid()).isEqualTo(-1);
        }
    }

    /// Thousands of requests share a log entry when there is much to do.
    @Test
    void aClientReceivesAllEventsOfALargeBatch() throws Exception {
        var client = server.client();
        create(client, "/busy");
        client.addWatch("/busy", AddWatchMode.PERSISTENT);
        var write = new ZooKeeperRequest.Write(
                new SessionAttachment(client.getSessionId(), 1),
                List.of(),
                false,
                List.of(new TreeOperation.SetData("/busy", null, TreeOperation.ANY_VERSION)));
        server.member.write(Collections.nCopies(3_000, write.command()), _ -> {});
        for (int i = 0; i < 3_000; i++) {
            assertThat(client.event()).as("event %d", i).isEqualTo("NodeDataChanged /busy");
        }
    }

    @Test
    void aClientThatMayNotReadANodeReceivesNoEvents() throws Exception {
        var owner = server.client();
        owner.addAuthInfo("digest", "ann:secret".getBytes(StandardCharsets.UTF_8));
        owner.create("/secret", null, ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
        var client = server.client();
        assertThatThrownBy(() -> client.exists("/secret", true)).isInstanceOf(KeeperException.NoAuthException.class);
        client.addWatch("/secret", AddWatchMode.PERSISTENT);
        client.addWatch("/open", AddWatchMode.PERSISTENT);
        owner.setData("/secret", null, -1);
        create(owner, "/open");
        assertThat(client.event()).isEqualTo("NodeCreated /open");
    }
}
