package io.althing.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.cli.CliRunner.Ran;
import io.althing.client.Althing;
import io.althing.client.Waiting;
import io.althing.testkit.AlthingTest;
import io.althing.testkit.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The commands for members, with a cluster of three.
@AlthingTest(members = 3)
@Timeout(180)
@Tag("extended")
class MembersTest {
    private CliRunner cliRunner;
    private @TempDir Path directory;

    @BeforeEach
    void open(TestCluster cluster) {
        cliRunner = CliRunner.of(cluster);
        cluster.leader();
        awaitApplied(cluster);
    }

    /// Hashes and lists of members show what the member that is asked has applied.
    private static void awaitApplied(TestCluster cluster) {
        for (int member = 0; member < cluster.size(); member++) {
            try (Althing one = Althing.connect(cluster.endpoint(member).toString())) {
                one.kv().get("k").await();
            }
        }
    }

    @Test
    void membersAreListedWithTheirStatus() {
        Ran list = cliRunner.run("member", "list");
        assertThat(list.lines()).hasSize(4);
        assertThat(list.lines().getFirst()).matches("ID +NAME +ROLE +PEERS REACH IT AT +CLIENTS");
        assertThat(list.lines().subList(1, 4)).allMatch(line -> line.contains(" voter "));
        assertThat(cliRunner.run("member", "list", "-o", "json").lines())
                .hasSize(3)
                .allMatch(line -> line.startsWith("{\"id\":\"") && line.contains("\"role\":\"voter\""));
        Ran status = cliRunner.run("endpoint", "status");
        assertThat(status.lines()).hasSize(4);
        assertThat(status.lines().subList(1, 4))
                .filteredOn(line -> line.contains(" leader "))
                .hasSize(1);
        assertThat(cliRunner.run("endpoint", "health").lines())
                .hasSize(3)
                .allMatch(line -> line.contains("is healthy"));
        assertThat(cliRunner.run("endpoint", "health", "-o", "json").lines())
                .allMatch(line -> line.contains("\"health\":true"));
    }

    @Test
    void membersWithEqualDataHaveEqualHashes(TestCluster cluster, Althing althing) {
        long revision = althing.kv().put("k", "v").await().revision();
        awaitApplied(cluster);
        Ran hashes = cliRunner.run("endpoint", "hashkv", "--cluster", "--rev", String.valueOf(revision), "-o", "json");
        assertThat(hashes.code()).isZero();
        assertThat(hashes.lines().stream()
                        .map(line -> line.replaceFirst(".*\"hash\":(\\d+).*", "$1"))
                        .distinct())
                .hasSize(1);
    }

    @Test
    void anUnreachableMemberIsNamedAndTheOthersAreShown(TestCluster cluster) {
        int stopped = (cluster.leader() + 1) % 3;
        cluster.stop(stopped);
        try {
            for (String what : new String[] {"health", "status", "hashkv"}) {
                Ran ran = cliRunner.run("endpoint", what, "--timeout", "2");
                assertThat(ran.code()).as(what).isEqualTo(1);
                assertThat(ran.out() + ran.err())
                        .as(what)
                        .contains(cluster.endpoint(stopped).toString())
                        .contains("--endpoints");
            }
        } finally {
            cluster.restart(stopped);
        }
    }

    /// The shared cluster has the check of changes switched off, so this test starts its own.
    @Test
    void aChangeThatEndangersTheMajorityNamesTheStoppedVotersAsTheCause() {
        try (TestCluster cluster = TestCluster.start(3, "--strict-reconfig-check=true")) {
            cluster.stop(2);
            int leader = cluster.leader();
            Waiting.until(() -> cluster.metrics(leader)
                            .lines()
                            .filter(line -> line.matches("etcd_network_active_peers\\{.*} 1"))
                            .count()
                    == 1);
            CliRunner ctl = CliRunner.of(cluster);
            ctl.with("ALTHING_ENDPOINTS", cluster.url(leader));
            for (String change : List.of("add m9 --peer-urls http://127.0.0.1:1", "remove m0 --yes", "replace m0")) {
                Ran refused = ctl.run(("member " + change + " --timeout 2").split(" "));
                assertThat(refused.code()).as(change).isEqualTo(1);
                assertThat(refused.err())
                        .as(change)
                        .contains("start the voters that are down")
                        .doesNotContain("--timeout", "--endpoints");
            }
        }
    }

    @Test
    void leadershipIsTransferred(TestCluster cluster) {
        int next = (cluster.leader() + 1) % 3;
        String name = cliRunner.run("member", "list").lines().stream()
                .filter(line ->
                        line.contains(String.valueOf(cluster.endpoint(next).getPort())))
                .findFirst()
                .orElseThrow()
                .split(" +")[1];
        Ran moved = cliRunner.run("move-leader", name);
        assertThat(moved.code()).as(moved.err()).isZero();
        Waiting.until(() -> cluster.leader() == next);
        assertThat(cliRunner.run("move-leader", "unknown").err()).contains("there is no member unknown, only");
    }

    @Test
    void theDoctorDoesNotCountAnAddedMemberAsAVoterBeforeItHasStarted(TestCluster cluster) {
        cliRunner.with("ALTHING_ENDPOINTS", cluster.endpoint(cluster.leader()).toString());
        Ran added = cliRunner.run("member", "add", "m9", "--peer-urls", "http://127.0.0.1:1");
        assertThat(added.code()).as(added.err()).isZero();
        try {
            assertThat(cliRunner.run("doctor", "--all").out())
                    .contains("3 voters: the cluster tolerates the failure of 1");
        } finally {
            Ran removed = cliRunner.run("member", "remove", added.out().split(" ")[1], "--yes");
            assertThat(removed.code()).as(removed.err()).isZero();
        }
    }

    @Test
    void aMemberIsAddedAsALearnerAndRemovedAgain(TestCluster cluster) {
        // A follower may not know of the previous change yet.
        cliRunner.with("ALTHING_ENDPOINTS", cluster.endpoint(cluster.leader()).toString());
        Ran added = cliRunner.run("member", "add", "m9", "--peer-urls", "http://127.0.0.1:1", "--learner");
        assertThat(added.code()).as(added.err()).isZero();
        assertThat(added.out())
                .contains("--name m9 --initial-cluster-state existing")
                .contains("m9=http://127.0.0.1:1");
        assertThat(cliRunner
                        .run("member", "add", "m9", "--peer-urls", "http://127.0.0.1:1", "--learner")
                        .err())
                .contains("`ctl member list` shows the member with that URL");
        String id = added.out().split(" ")[1];
        assertThat(cliRunner.run("member", "promote", id).err()).contains("can only promote a learner member");
        assertThat(cliRunner
                        .run("member", "update", id, "--peer-urls", "http://127.0.0.1:2")
                        .code())
                .isZero();
        Ran unsure = cliRunner.run("member", "remove", id);
        assertThat(unsure.code()).isEqualTo(2);
        assertThat(unsure.err()).contains("remove the member " + id).contains("--yes");
        assertThat(cliRunner.typing("n").run("member", "remove", id).code()).isEqualTo(1);
        assertThat(cliRunner.typing("y").run("member", "remove", id).out()).contains("3 are left");
        assertThat(cliRunner.run("member", "list").lines()).hasSize(4);
        assertThat(cliRunner.run("member", "add", "m9").code())
                .as("without --peer-urls")
                .isEqualTo(2);
    }

    @Test
    void historyIsCompactedAndFilesAreDefragmented(Althing althing) {
        long old = althing.kv().put("k", "1").await().revision();
        long now = althing.kv().put("k", "2").await().revision();
        assertThat(cliRunner.run("compact", String.valueOf(now)).code())
                .as("unsure")
                .isEqualTo(2);
        assertThat(cliRunner.run("compaction", String.valueOf(now), "--yes").out())
                .isEqualTo("compacted revision " + now + "\n");
        assertThat(cliRunner.run("get", "k", "--rev", String.valueOf(old)).err())
                .contains("compacted");
        assertThat(cliRunner.run("compact", String.valueOf(now), "--yes").code())
                .isEqualTo(1);
        assertThat(cliRunner.run("defrag", "--cluster").lines())
                .hasSize(3)
                .allMatch(line -> line.startsWith("Finished"));
        Ran alarms = cliRunner.run("alarm", "list");
        assertThat(alarms.code()).isZero();
        assertThat(alarms.out()).isEmpty();
        assertThat(cliRunner.run("alarm", "disarm").code()).isZero();
    }

    @Test
    void aSnapshotIsSavedWithProgressAndCanBeRead(TestCluster cluster, Althing althing) {
        for (int i = 0; i < 50; i++) {
            althing.kv().put("key" + i, "x".repeat(20_000)).await();
        }
        Path file = directory.resolve("saved.db");
        String one = cluster.endpoint(0).toString();
        assertThat(cliRunner.run("snapshot", "save", file.toString()).err()).contains("give one endpoint");
        Ran quiet = cliRunner.run("snapshot", "save", file.toString(), "--endpoints", one);
        assertThat(quiet.out()).startsWith("saved " + file + ": revision ");
        assertThat(quiet.err()).isEmpty();
        Ran watched = cliRunner.watching().run("snapshot", "save", file.toString(), "--endpoints", one);
        assertThat(watched.err()).contains("saving  [").contains(" %");
        assertThat(cliRunner
                        .run("snapshot", "status", file.toString(), "-o", "json")
                        .out())
                .matches("\\{\"hash\":\\d+,\"revision\":\\d+,\"totalKey\":\\d+,"
                        + "\"totalSize\":\\d+,\"version\":\"3.6.0\"}\n");
        assertThat(cliRunner
                        .run("snapshot", "status", file.toString(), "-o", "yaml")
                        .out())
                .startsWith("---\nhash: ");
        Path nowhere = directory.resolve("no").resolve("file.db");
        assertThat(cliRunner
                        .run("snapshot", "save", nowhere.toString(), "--endpoints", one)
                        .err())
                .startsWith("althing: there is no ");
        assertThat(Files.exists(directory.resolve("saved.db.part"))).isFalse();
    }

    @Test
    void topShowsMembersAndWrites(Althing althing) {
        Ran top = cliRunner.run("top", "--once");
        assertThat(top.code()).isZero();
        assertThat(top.lines().getFirst()).matches(".*leader \\S+ +revision \\d+ +\\d+ writes/s +\\d+ reads/s");
        assertThat(top.lines().get(2)).matches("MEMBER +ROLE +TERM +APPLIED +LAG +WRITES/S.*");
        assertThat(top.lines().subList(3, 6))
                .filteredOn(line -> line.contains(" leader "))
                .hasSize(1);
        assertThat(cliRunner.run("top", "--once", "-o", "json").out()).contains("\"queues\":{\"writes\":");
        Thread writer = Thread.startVirtualThread(() -> {
            while (!Thread.currentThread().isInterrupted()) {
                althing.kv().put("hot/" + System.nanoTime(), "x").await();
            }
        });
        try {
            // Each run counts the writes of one second only.
            Waiting.until(
                    () -> cliRunner.run("top", "--once", "--hot-prefixes").out().matches("(?s).*\\d\\.\\d  hot/.*"));
        } finally {
            writer.interrupt();
        }
        assertThat(cliRunner.run("top", "--interval", "0").code()).isEqualTo(2);
    }

    @Test
    void theDoctorReportsProblemsWithAdvice(TestCluster cluster, Althing althing) {
        for (int i = 0; i < 30; i++) {
            althing.kv().put("k", String.valueOf(i)).await();
        }
        Ran all = cliRunner.run("doctor", "--all");
        // The speed of the disk depends on the machine.
        assertThat(all.out().lines().filter(line -> line.startsWith("failed")))
                .allMatch(line -> line.startsWith("failed   disk"));
        assertThat(all.out())
                .contains("3 voters: the cluster tolerates the failure of 1")
                .contains("no measurable difference")
                .contains("it reaches all 2")
                .containsPattern("the 99th percentile of its latest \\d+ syncs is");
        int stopped = (cluster.leader() + 1) % 3;
        cluster.stop(stopped);
        try {
            Ran ill = cliRunner.run("doctor", "--timeout", "5");
            assertThat(ill.code()).isEqualTo(1);
            assertThat(ill.out()).containsPattern("failed +answers").contains("answers: check its log");
            assertThat(cliRunner.run("doctor", "--timeout", "5", "-o", "json").lines())
                    .anyMatch(line -> line.startsWith("{\"grade\":\"failed\",\"check\":\"answers\""));
        } finally {
            cluster.restart(stopped);
        }
    }

    @Test
    void theLoadTestMeasuresThroughputAndLatency(Althing althing) {
        Ran done = cliRunner.run("check", "perf", "--seconds", "2", "--auto-compact", "--auto-defrag");
        assertThat(done.code()).isIn(0, 1);
        assertThat(done.out())
                .containsPattern("(PASS|FAIL): Throughput is \\d+ writes/s, the target is 150")
                .containsPattern("(PASS|FAIL): Slowest request took \\d+\\.\\d+s")
                .containsPattern("(PASS|FAIL): Stddev is")
                .containsPattern("(?m)^(PASS$|FAIL: `althing ctl doctor`)");
        assertThat(cliRunner
                        .run("check", "perf", "--seconds", "1", "-o", "json")
                        .out())
                .startsWith("{\"passed\":")
                .contains("\"wantedPerSecond\":150");
        althing.kv().put("mine/k", "kept").await();
        Ran refused = cliRunner.run("check", "perf", "--prefix", "mine/");
        assertThat(refused.code()).isEqualTo(1);
        assertThat(refused.err()).contains("there are keys with the prefix mine/");
        assertThat(althing.kv().get("mine/k").await()).isPresent();
    }
}
