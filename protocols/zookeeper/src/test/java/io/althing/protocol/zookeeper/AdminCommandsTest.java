package io.althing.protocol.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import io.althing.platform.SoloMember;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.junit.jupiter.api.Test;

/// The commands of ZooKeeper's admin server.
class AdminCommandsTest {
    private static JsonElement value(ZooKeeperFixture server, String command, String name) throws Exception {
        var response = server.get("/commands/" + command);
        assertThat(response.status()).isEqualTo(200);
        assertThat(response.json().get("error").isJsonNull()).isTrue();
        return response.json().get(name);
    }

    @Test
    void onlyTheLeaderSaysThatItLeads() throws Exception {
        try (var server = new ZooKeeperFixture()) {
            assertThat(value(server, "leader", "is_leader").getAsBoolean()).isTrue();
            server.member.leaderId = SoloMember.ID + 1;
            server.member.isLearner = true;
            assertThat(value(server, "leader", "is_leader").getAsBoolean()).isFalse();
        }
    }

    @Test
    void mntrCountsWhatClientsDo() throws Exception {
        try (var server = new ZooKeeperFixture()) {
            assertThat(server.figure("zk_last_proposal_size")).isEqualTo(-1);
            var client = server.client();
            client.create("/large", new byte[5_000], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            client.getData("/large", false, null);
            for (String size : List.of(
                    "approximate_data_size", "max_proposal_size", "max_client_response_size", "bytes_received_count")) {
                assertThat(server.figure("zk_" + size)).as(size).isBetween(5_000L, 7_000L);
            }
            for (String count : List.of("cnt_updatelatency", "cnt_readlatency", "connection_request_count")) {
                assertThat(server.figure("zk_" + count)).as(count).isOne();
            }
            assertThat(server.figure("zk_pending_syncs")).isZero();
        }
    }

    @Test
    void commandsShowTheStateOfTheMember() throws Exception {
        try (var server = new ZooKeeperFixture(Map.of(ZooKeeperProtocolModule.TEXT_COMMANDS, "*"))) {
            var client = server.client();
            client.exists("/watched", true);
            assertThat(server.ask("srvr"))
                    .containsPattern(
                            "^Zookeeper version: [\\w.-]+, built on \\d\\d/\\d\\d/\\d{4} \\d\\d:\\d\\d \\w+\n");
            assertThat(value(server, "ruok", "command").getAsString()).isEqualTo("ruok");
            assertThat(value(server, "is_read_only", "read_only").getAsBoolean())
                    .isFalse();
            assertThat(value(server, "mntr", "global_sessions").getAsInt()).isEqualTo(1);
            assertThat(value(server, "stats", "node_count").getAsInt()).isEqualTo(4);
            assertThat(value(server, "watch_summary", "num_total_watches").getAsInt())
                    .isEqualTo(1);
            assertThat(value(server, "connections", "connections").toString())
                    .contains("\"session_id\":" + client.getSessionId());
            assertThat(value(server, "watches", "session_id_to_watched_paths"))
                    .hasToString("{\"0x%x\":[\"/watched\"]}", client.getSessionId());
        }
    }

    @Test
    void unknownAndDisabledCommandsAreRefused() throws Exception {
        try (var server = new ZooKeeperFixture()) {
            assertThat(server.get("/commands/none").status()).isEqualTo(404);
            var disabled = server.get("/commands/watches");
            assertThat(disabled.status()).isEqualTo(403);
            assertThat(disabled.json().get("error").getAsString())
                    .isEqualTo("add wchc to --zookeeper-four-letter-words");
        }
    }

    /// Scripts take any mode as a sign of health.
    @Test
    void aMemberThatServesNoClientReportsNoMode() throws Exception {
        try (var server = new ZooKeeperFixture(Map.of(ZooKeeperProtocolModule.LINEARIZABLE_READS, "true"))) {
            server.member.leaderId = 0;

            for (String word : List.of("srvr", "stat", "mntr", "conf")) {
                assertThat(server.ask(word)).isEqualTo("This ZooKeeper instance is not currently serving requests\n");
            }
            assertThat(server.ask("isro")).isEqualTo("null");
            assertThat(server.ask("ruok")).isEqualTo("imok");
            assertThat(server.get("/commands/monitor").json().get("error").getAsString())
                    .contains("not currently serving");
        }
    }
}
