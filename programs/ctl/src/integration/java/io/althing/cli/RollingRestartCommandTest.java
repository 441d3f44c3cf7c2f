package io.althing.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.cli.CliRunner.Ran;
import io.althing.client.Althing;
import io.althing.client.Waiting;
import io.althing.client.coordination.Grant;
import io.althing.node.condition.Warmth;
import io.althing.testkit.TestCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The shell command of these tests creates a file with the member's name. The test is the
/// supervisor, which then restarts that member.
@Timeout(300)
@Tag("extended")
class RollingRestartCommandTest {
    private static TestCluster cluster;

    @TempDir
    Path orders;

    private final List<Integer> restarted = new ArrayList<>();

    @BeforeAll
    static void start() {
        // The long timeout keeps the leader in office on a busy machine.
        cluster = TestCluster.start(3, "--election-timeout=5000");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private String touch() {
        return "touch '" + orders + "'/{name}";
    }

    private Ran supervise(String... arguments) {
        var ran = CompletableFuture.supplyAsync(
                () -> CliRunner.of(cluster).run(arguments),
                task -> Thread.ofPlatform().start(task));
        while (!ran.isDone()) {
            Waiting.until(() -> ran.isDone() || IntStream.range(0, 3).anyMatch(this::restartIfOrdered));
        }
        return ran.join();
    }

    private boolean restartIfOrdered(int member) {
        if (!orders.resolve("m" + member).toFile().delete()) {
            return false;
        }
        for (int other = 0; other < 3; other++) {
            assertThat(other == member || cluster.member(other).isCaughtUp()).isTrue();
        }
        cluster.stop(member);
        cluster.restart(member);
        restarted.add(member);
        return true;
    }

    @Test
    void aRunThatFailsAtTheLeaderIsContinuedWithoutRestartingTheFollowersAgain() {
        int leader = cluster.leader();

        Ran first = supervise("rolling-restart", "test {name} != m" + leader + " && " + touch());

        assertThat(first.code()).as(first.out()).isOne();
        assertThat(first.err()).contains("the command for m" + leader + " has failed with exit code 1");
        assertThat(first.out()).contains("moving the leadership from m" + leader);
        assertThat(restarted).hasSize(2).doesNotContain(leader);
        assertThat(cluster.leader()).isNotEqualTo(leader);

        // As if the command had been interrupted between the stop and the start.
        cluster.stop(leader);
        String began = first.err().strip().replaceFirst("(?s).*--started-before ", "");
        Ran second = supervise("rolling-restart", touch(), "--started-before", began);

        assertThat(second.code()).as(second.err()).isZero();
        assertThat(second.out()).contains("done: all members serve");
        assertThat(restarted).hasSize(3).endsWith(leader);
    }

    @Test
    void nothingIsRestartedWhileAMemberWarmsUp() {
        Warmth warmth = cluster.member(2).condition().warmth();
        warmth.set(Warmth.State.WARMING_UP);
        try {
            Ran ran = supervise("rolling-restart", touch(), "--wait", "1", "--timeout", "60");

            assertThat(ran.err()).contains("stopped after waiting for 1 s", "m2 is warming up");
            assertThat(restarted).isEmpty();
            CliRunner ctl = CliRunner.of(cluster);
            assertThat(ctl.run("endpoint", "status").out()).containsOnlyOnce("(warming up)");
            assertThat(ctl.run("endpoint", "status", "-o", "json").out()).containsOnlyOnce("warming_up");
        } finally {
            warmth.set(Warmth.State.WARM);
        }
    }

    @Test
    void aSilentMemberIsNamedBeforeThePlanIsReady() {
        int follower = (cluster.leader() + 1) % 3;
        cluster.stop(follower);
        try {
            Ran ran = supervise("rolling-restart", touch(), "--dry-run", "--timeout", "3");

            assertThat(ran.err()).containsPattern("m" + follower + " does not respond at \\S+; asking again");
            assertThat(ran.out()).doesNotContain("asking again");
        } finally {
            cluster.restart(follower);
            Waiting.until(() -> cluster.member(follower).isCaughtUp());
        }
    }

    @Test
    void aSecondRunIsRefused() {
        try (Althing althing = cluster.connect();
                Grant _ = althing.locks()
                        .lock("althing/rolling-restart")
                        .acquire()
                        .await()) {
            assertThat(supervise("rolling-restart", touch(), "--wait", "1").err())
                    .contains("waiting up to 1 s", "nothing was restarted: another rolling restart holds the lock");
        }
    }

    @Test
    @Tag("thorough")
    void aRunThatHasWaitedAlsoRestartsTheMembersOfTheRunBeforeIt() {
        CliRunner ctl = CliRunner.of(cluster);
        CompletableFuture<Ran> second;
        try (Althing althing = cluster.connect();
                Grant _ = althing.locks()
                        .lock("althing/rolling-restart")
                        .acquire()
                        .await()) {
            second = CompletableFuture.supplyAsync(
                    () -> ctl.run("rolling-restart", "false {name}"),
                    task -> Thread.ofPlatform().start(task));
            Waiting.until(() -> ctl.err().contains("waiting up to"));
            int follower = (cluster.leader() + 1) % 3;
            cluster.stop(follower);
            cluster.startAll();
        }

        assertThat(second.join().out()).containsPattern("in this order: m\\d, m\\d, m\\d;");
    }

    @Test
    void aDryRunShowsTheLeaderLast() {
        Ran ran = CliRunner.of(cluster)
                .run("rolling-restart", "ssh {host} restart {name}", "--dry-run", "--timeout", "60");
        assertThat(ran.lines()).hasSize(3).endsWith("ssh 127.0.0.1 restart m" + cluster.leader());
    }

    @Test
    void aCommandThatNamesNoMemberIsRefused() {
        Ran ran = CliRunner.of(cluster).run("rolling-restart", "docker compose restart");
        assertThat(ran.code()).isEqualTo(2);
        assertThat(ran.err()).contains("{name}");
    }
}
