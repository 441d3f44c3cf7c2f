package io.althing.protocol.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.platform.SoloMember;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.GetDataResponse;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.WatcherEvent;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// The store has no cache, so every read is repeated on a reader thread. Closing the fixture fails
/// if the event loop has read from the disk.
class CacheMissTest {
    private static final int EVENT_XID = -1;

    private static ZooKeeperFixture server;
    private static ZooKeeperFixture.Client writer;

    @BeforeAll
    static void start() throws Exception {
        server = new ZooKeeperFixture(Map.of(ZooKeeperProtocolModule.TEXT_COMMANDS, "*"), SoloMember.WITHOUT_CACHE);
        writer = server.client();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static void create(String path, String data) throws Exception {
        writer.create(path, data.getBytes(StandardCharsets.UTF_8), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }

    /// Returns the next frame, which is an event or the response to `getData`, as text.
    private static String next(RawClient client) throws IOException {
        var frame = client.frame();
        var header = new ReplyHeader();
        header.deserialize(frame, "header");
        if (header.getXid() == EVENT_XID) {
            var event = new WatcherEvent();
            event.deserialize(frame, "event");
            return "event " + event.getPath();
        }
        var response = new GetDataResponse();
        response.deserialize(frame, "response");
        assertThat(header.getZxid()).isGreaterThanOrEqualTo(response.getStat().getMzxid());
        return header.getXid() + " " + new String(response.getData(), StandardCharsets.UTF_8);
    }

    @Test
    void changesDuringAReadFollowItsResponseAndFireTheWatchThatItSets() throws Exception {
        create("/slow", "old");
        create("/above", "");
        try (var client = RawClient.connected(server.port())) {
            client.send(
                    1,
                    ZooDefs.OpCode.addWatch,
                    new AddWatchRequest("/above", AddWatchMode.PERSISTENT_RECURSIVE.getMode()));
            assertThat(client.header().getErr()).isZero();
            try (var stalled = server.member.stallReadOf("ReadRequests")) {
                client.send(2, ZooDefs.OpCode.getData, new GetDataRequest("/slow", true));
                stalled.await();
                // The writer shares the event loop with the stalled client.
                create("/above/child", "");
                writer.setData("/slow", "new".getBytes(StandardCharsets.UTF_8), -1);
                writer.setData("/slow", "newer".getBytes(StandardCharsets.UTF_8), -1);
                client.send(3, ZooDefs.OpCode.getData, new GetDataRequest("/slow", false));
            }
            assertThat(List.of(next(client), next(client), next(client), next(client)))
                    .containsExactly("2 old", "event /above/child", "event /slow", "3 newer");
        }
    }

    @Test
    void pipelinedReadsAreAnsweredInOrder() throws Exception {
        create("/even", "even");
        create("/odd", "odd");
        var expected = new ArrayList<String>();
        var received = new ArrayList<String>();
        try (var client = RawClient.connected(server.port())) {
            for (int xid = 1; xid <= 100; xid++) {
                String name = xid % 2 == 0 ? "even" : "odd";
                client.send(xid, ZooDefs.OpCode.getData, new GetDataRequest("/" + name, false));
                expected.add(xid + " " + name);
            }
            while (received.size() < expected.size()) {
                received.add(next(client));
            }
        }
        assertThat(received).isEqualTo(expected);
    }

    @Test
    void aDeletionFiresTheWatchOfItsNode() throws Exception {
        create("/deleted", "");
        writer.getChildren("/deleted", true);
        writer.delete("/deleted", -1);
        assertThat(writer.event()).isEqualTo("NodeDeleted /deleted");
    }

    @Test
    void operatorsCommandsReadTheTree() throws Exception {
        writer.create("/ephemeral", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        assertThat(server.figure("zk_ephemerals_count")).isEqualTo(1);
        assertThat(server.ask("dump")).contains("/ephemeral");
        assertThat(server.ask("srvr")).contains("Node count: ");
        assertThat(server.get("/commands/monitor")
                        .json()
                        .get("ephemerals_count")
                        .getAsInt())
                .isEqualTo(1);
    }
}
