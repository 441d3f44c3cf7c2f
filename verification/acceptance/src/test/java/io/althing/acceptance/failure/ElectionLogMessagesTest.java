package io.althing.acceptance.failure;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.acceptance.Requests;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.Polling;
import io.althing.testkit.process.ServerProgram;
import io.etcd.jetcd.api.KVGrpc;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import jdk.jfr.consumer.RecordedEvent;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What logs and recordings of the JDK report about writes and an election.
class ElectionLogMessagesTest {

    @TempDir
    Path root;

    private static List<String> lines(TestCluster cluster, int i) {
        try {
            return Files.readAllLines(cluster.log(i));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Waits until this member has logged an event since the line `from`.
    private static List<String> logged(TestCluster cluster, int i, int from, String event) {
        Polling.await(
                "m" + i + " logs " + event,
                () -> since(cluster, i, from).stream().anyMatch(line -> line.contains(event)));
        return since(cluster, i, from);
    }

    private static List<String> since(TestCluster cluster, int i, int from) {
        List<String> all = lines(cluster, i);
        return all.subList(Math.min(from, all.size()), all.size());
    }

    private static int newLeader(TestCluster cluster, int old) {
        int[] found = {-1};
        Polling.await("another leader", () -> {
            for (int i = 0; i < 3; i++) {
                if (i != old && cluster.isLeader(i)) {
                    found[0] = i;
                }
            }
            return found[0] >= 0;
        });
        return found[0];
    }

    @Test
    @Tag("thorough")
    void logsAndFlightRecordingsDescribeAFailover() throws Exception {
        try (TestCluster cluster = TestCluster.ofProcesses(root, 3)) {
            cluster.startAll();
            int old = cluster.leader();
            FlightRecording recording = FlightRecording.start(cluster, (old + 1) % 3);
            write(cluster, recording.member());
            int[] from = {
                lines(cluster, 0).size(),
                lines(cluster, 1).size(),
                lines(cluster, 2).size()
            };
            cluster.kill(old);
            int winner = newLeader(cluster, old);
            int voter = 3 - old - winner;
            String winners = String.join("\n", logged(cluster, winner, from[winner], "event=elected"));
            assertThat(winners)
                    .containsSubsequence(
                            "event=leader_lost member=m" + winner,
                            "reason=\"",
                            "event=pre_votes_asked member=m" + winner,
                            "event=pre_vote_received member=m" + winner,
                            "answer=granted",
                            "event=campaign member=m" + winner,
                            "reason=\"a majority granted the pre-vote\"",
                            "event=vote_received member=m" + winner,
                            "answer=granted",
                            "event=elected member=m" + winner)
                    .containsPattern("event=elected .*term=\\d+ took_ms=\\d+ leaderless_ms=\\d+");
            String voters = String.join("\n", logged(cluster, voter, from[voter], "event=follows"));
            assertThat(voters)
                    .containsSubsequence(
                            "event=leader_lost member=m" + voter,
                            "event=vote_granted member=m" + voter,
                            "candidate=m" + winner,
                            "event=follows member=m" + voter)
                    .containsPattern("event=follows .*leader=m" + winner + " leaderless_ms=\\d+");
            assertThat(since(cluster, winner, from[winner]))
                    .as("one line per event")
                    .hasSizeLessThan(40);
            assertDescribed(recording.dump(root.resolve("writes.jfr")), recording.member());
        }
    }

    private static void write(TestCluster cluster, int member) {
        ManagedChannel channel = Requests.connect(cluster.clientPort(member));
        try {
            var kv = Requests.of(KVGrpc.newBlockingStub(channel));
            for (int i = 0; i < 20; i++) {
                kv.put(Requests.pair("k" + i, "v").build());
            }
        } finally {
            channel.shutdownNow();
        }
    }

    private static List<RecordedEvent> named(List<RecordedEvent> events, String name) {
        return events.stream()
                .filter(event -> event.getEventType().getName().equals(name))
                .toList();
    }

    /// The stages of a write, and an election.
    private static void assertDescribed(List<RecordedEvent> events, int member) {
        List<RecordedEvent> writes = named(events, "althing.Write");
        assertThat(writes).hasSizeGreaterThanOrEqualTo(20);
        RecordedEvent write = writes.getFirst();
        assertThat(write.getInt("commands")).isPositive();
        assertThat(write.getLong("index")).isPositive();
        assertThat(write.getLong("bytes")).isPositive();
        assertThat(write.getDuration("commit")).isPositive();
        assertThat(write.getDuration("apply")).isPositive();
        assertThat(write.getDuration()).isGreaterThanOrEqualTo(write.getDuration("commit"));
        assertThat(writes).anyMatch(each -> each.getDuration("journal").isPositive());
        assertThat(named(events, "althing.JournalSync"))
                .anyMatch(sync -> sync.getLong("entries") > 0
                        && sync.getLong("bytes") > 0
                        && sync.getDuration().isPositive());
        assertThat(named(events, "althing.Apply"))
                .extracting(each -> each.getLong("index"))
                .contains(write.getLong("index"));
        assertThat(named(events, "althing.Election"))
                .anyMatch(event -> event.getString("member").equals("m" + member)
                        && !event.getString("reason").isEmpty()
                        && event.getLong("term") > 1);
    }

    @Test
    void logsGoOnlyToTheConfiguredOutputs() throws Exception {
        Path file = root.resolve("members.log");
        try (TestCluster cluster = TestCluster.ofProcesses(root, 1, "--log-outputs=" + file, "--log-level=info")) {
            cluster.startAll();
            assertThat(cluster.stop(0)).isZero();
            assertThat(Files.readString(file)).contains("event=elected", "event=serving", "event=stopped");
            assertThat(Files.readString(cluster.log(0))).doesNotContain("event=");
        }
        Path refused = root.resolve("refused.log");
        Process process = ServerProgram.launch(
                refused, List.of("--data-dir=" + root.resolve("d"), "--log-outputs=" + root.resolve("no/where.log")));
        assertThat(ChildProgram.awaitExit(process)).isEqualTo(2);
        assertThat(Files.readString(refused))
                .contains("--log-outputs: cannot write to")
                .hasLineCount(1);
    }
}
