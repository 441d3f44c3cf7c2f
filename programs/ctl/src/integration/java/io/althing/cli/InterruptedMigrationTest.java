package io.althing.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.althing.api.v1.BeginMigrationRequest;
import io.althing.api.v1.FinishMigrationRequest;
import io.althing.api.v1.ListMigrationsRequest;
import io.althing.api.v1.Migration;
import io.althing.api.v1.MigrationProgress;
import io.althing.api.v1.MoveMigrationRequest;
import io.althing.api.v1.ReportMigrationRequest;
import io.althing.cli.CliRunner.Ran;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.migration.Migrations;
import io.althing.testkit.TestCluster;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A migration from Consul stands still in the middle of its switch. The tests make the follower's
/// calls themselves, so that they can stop at any step.
@Timeout(120)
class InterruptedMigrationTest {

    private static TestCluster cluster;
    private static Althing althing;
    private static Migrations calls;

    private long fence;

    @BeforeAll
    static void start() {
        cluster =
                TestCluster.inJvm(1, "--bcrypt-cost=4").withProtocols("consul").startAll();
        cluster.enableAuthentication("secret");
        althing = cluster.connect(AlthingOptions.defaults().login("root", "secret"));
        calls = althing.migrations();
    }

    @AfterAll
    static void stop() {

        althing.close();
        cluster.close();
    }

    @AfterEach
    void finish() {
        migrations()
                .forEach(each -> calls.finish(FinishMigrationRequest.newBuilder()
                                .setName(each.getName())
                                .setForced(true)
                                .build())
                        .await());
    }

    private static List<Migration> migrations() {
        return calls.list(ListMigrationsRequest.getDefaultInstance()).await().getMigrationsList();
    }

    private static Ran run(String user, String command) {
        return CliRunner.of(cluster).with("ALTHING_PASSWORD", "secret").as(user).run(command.split(" "));
    }

    private static String ok(String command) {
        Ran ran = run("root", command);
        assertThat(ran.code()).as(command + ": " + ran.err()).isZero();
        return ran.out().strip();
    }

    private void report(Migration.Phase phase, String sourceLock) {
        var progress = MigrationProgress.newBuilder().setSourceLock(ByteString.copyFromUtf8(sourceLock));
        calls.report(ReportMigrationRequest.newBuilder()
                        .setName("old")
                        .setFence(fence)
                        .setPhase(phase)
                        .setProgress(progress)
                        .build())
                .await();
    }

    private void closeTheSource() {
        var begin = BeginMigrationRequest.newBuilder()
                .setName("old")
                .setKind("consul")
                .setSource("old:8500");
        fence = calls.begin(begin.build()).await().getFence();
        report(Migration.Phase.FOLLOWING, "");
        var move = MoveMigrationRequest.newBuilder().setName("old").setMove(Migration.Move.SWITCH);
        calls.move(move.setTimeoutMillis(100_000).build()).await();
        report(Migration.Phase.SWITCHING, "policies");
    }

    @Test
    void aClosedSourceIsGivenUpOnlyWithBothFlags() {
        closeTheSource();

        for (String flags : List.of("", " --force", " --leave-source-closed")) {
            Ran ran = run("root", "migrate finish" + flags);
            assertThat(ran.code()).as(flags).isNotZero();
            assertThat(ran.err()).contains("only a follower can open it again", "ctl migrate follow consul");
        }
        assertThat(migrations()).hasSize(1);

        assertThat(ok("migrate finish --force --leave-source-closed")).contains("the source stays read-only");
        assertThat(migrations()).isEmpty();
    }
}
