package io.althing.compatibility.differential;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.compatibility.Ensemble;
import io.althing.testkit.FreePorts;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compares `mntr` of a leader and a follower with that of ZooKeeper's own servers. These run as
/// processes, because their metrics are static.
@Tag("thorough")
class MonitorDifferentialTest {
    private static final Duration LONG = Duration.ofSeconds(90);
    private static final String SUMMARY = "((avg|min|max|cnt|sum|p50|p95|p99|p999)_)?";

    /// What Telegraf, the only one of the usual monitors that gives up at another line, accepts.
    private static final String LINE = "zk_\\w[\\w.-]*\t[\\w.-]+.*";

    /// Lines that ZooKeeper 3.5 has and 3.9 has not, and lines that it prints only on the leader.
    private static final String MORE = "followers|fsync_threshold_exceed_count|pending_syncs|.*_proposal_size";

    private static final String SAME_CHANGE = "(znode|ephemerals|watch|auth_failed)_count|(global|local)_sessions"
            + "|num_alive_connections|watch_bytes|node_.*_watch_count|cnt_readlatency|stale_.*|throttled_ops";

    private final List<Process> originals = new ArrayList<>();

    @TempDir
    Path folder;

    @AfterEach
    void stop() {
        originals.forEach(process -> ChildProgram.awaitExit(process.destroyForcibly()));
    }

    @Test
    void eachLineOfZooKeeperIsThereOrDocumentedAsAbsentAndCountsTheSame() throws Exception {
        List<Integer> ports = FreePorts.take(8);
        List<Integer> theirs = ports.subList(0, 2);
        List<Integer> ours = ports.subList(2, 4);
        try (Ensemble members = Ensemble.create(ours, Ensemble.TIMEOUT_MIN_MILLIS)) {
            for (int server = 0; server < 2; server++) {
                startOriginal(server + 1, theirs.get(server), ports.subList(4, 8));
                members.start(server);
            }
            for (String state : List.of("leader", "follower")) {
                compareNames(awaitState(ours, state), awaitState(theirs, state));
            }

            assertThat(changes(ours.getFirst())).containsAllEntriesOf(changes(theirs.getFirst()));

            var leader = awaitState(ours, "leader");
            assertThat(Long.parseLong(leader.get("leader_uptime"))).isBetween(0L, Long.parseLong(leader.get("uptime")));
            assertThat(leader.get("cnt_leader_unavailable_time")).isNotEqualTo("0");
        }
    }

    private static void compareNames(Map<String, String> ours, Map<String, String> theirs) throws IOException {
        String absent = documentedAsAbsent();
        assertThat(theirs.keySet())
                .filteredOn(name -> !ours.containsKey(name) && !name.matches(absent))
                .as("neither printed nor documented as absent")
                .isEmpty();
        assertThat(ours.keySet())
                .filteredOn(name -> name.matches(absent) || !theirs.containsKey(name) && !name.matches(MORE))
                .as("documented as absent, or unknown to ZooKeeper")
                .isEmpty();
        ours.forEach((name, value) -> {
            if (theirs.getOrDefault(name, "").matches("-?\\d+")) {
                assertThat(value).as(name).matches("-?\\d+");
            }
        });
        assertThat(ours.get("peer_state")).isEqualTo(theirs.get("peer_state"));
    }

    /// Returns a regular expression for the names in the first column of the page's table.
    private static String documentedAsAbsent() throws IOException {
        return Files.readAllLines(Path.of("../../docs/move-from/zookeeper.md")).stream()
                .dropWhile(line -> !line.startsWith("| lines that `mntr` lacks"))
                .skip(2)
                .takeWhile(line -> line.startsWith("|"))
                .flatMap(row -> Pattern.compile("`(.+?)`")
                        .matcher(row.split("\\|", -1)[1])
                        .results())
                .map(name -> name.group(1).replace("*", ".*"))
                .collect(Collectors.joining("|", SUMMARY + "(", ")"));
    }

    /// Uses a server with two clients, and returns by how much that changes its figures.
    @SuppressWarnings("try") // closing a client can be interrupted
    private static Map<String, Double> changes(int port) throws Exception {
        Map<String, String> before = monitor(port);
        try (var one = new ZooKeeper("127.0.0.1:" + port, 40_000, _ -> {});
                var other = new ZooKeeper("127.0.0.1:" + port, 40_000, _ -> {})) {
            one.exists("/a", true);
            other.exists("/a", true);
            one.create("/a", new byte[10], OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            one.getChildren("/a", true);
            one.create("/a/b", new byte[10], OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            one.create("/a/c", new byte[10], OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            other.getData("/a/b", true, null);
            other.getData("/a/c", true, null);
            one.setData("/a/b", new byte[20], -1);
            one.delete("/a/c", -1);
            // Its response follows the events.
            other.exists("/never", true);
            Map<String, Double> changes = new TreeMap<>();
            monitor(port).forEach((name, value) -> {
                if (name.matches(SUMMARY + "(" + SAME_CHANGE + ")")) {
                    changes.put(name, Double.parseDouble(value) - Double.parseDouble(before.get(name)));
                }
            });
            assertThat(changes).containsEntry("sum_node_created_watch_count", 2.0);
            return changes;
        }
    }

    /// Returns the figures of the server that has this state.
    private static Map<String, String> awaitState(List<Integer> ports, String state) {
        Map<String, String> found = new TreeMap<>();
        Polling.await("one of " + ports + " is the " + state, LONG, () -> {
            for (int port : ports) {
                Map<String, String> figures = monitor(port);
                if (state.equals(figures.get("server_state"))
                        && figures.get("peer_state").endsWith("broadcast")) {
                    found.putAll(figures);
                    return true;
                }
            }
            return false;
        });
        return found;
    }

    /// Returns nothing while the server does not serve.
    private static Map<String, String> monitor(int port) {
        String text;
        try (var socket = new Socket("127.0.0.1", port)) {
            socket.setSoTimeout((int) LONG.toMillis());
            socket.getOutputStream().write("mntr".getBytes(UTF_8));
            text = new String(socket.getInputStream().readAllBytes(), UTF_8);
        } catch (IOException _) {
            return Map.of();
        }
        if (!text.startsWith("zk_version\t")) {
            return Map.of();
        }
        assertThat(text.lines()).allMatch(line -> line.matches(LINE));
        Map<String, String> figures = new TreeMap<>();
        text.lines().map(line -> line.substring(3).split("\t", 2)).forEach(each -> figures.put(each[0], each[1]));
        return figures;
    }

    private void startOriginal(int id, int port, List<Integer> peerPorts) throws IOException {
        Path data = Files.createDirectory(folder.resolve("server-" + id));
        Files.writeString(data.resolve("myid"), Integer.toString(id));
        String settings = """
                server.1=127.0.0.1:%d:%d
                server.2=127.0.0.1:%d:%d
                tickTime=2000
                initLimit=30
                syncLimit=30
                forceSync=no
                4lw.commands.whitelist=mntr
                admin.enableServer=false
                clientPortAddress=127.0.0.1
                """.formatted(peerPorts.toArray());
        Path file = Files.writeString(data.resolve("zoo.cfg"), settings + "clientPort=" + port + "\ndataDir=" + data);
        originals.add(ChildProgram.java(QuorumPeerMain.class, file.toString())
                .shortLived()
                .logTo(data.resolve("output"))
                .start()
                .process());
    }
}
