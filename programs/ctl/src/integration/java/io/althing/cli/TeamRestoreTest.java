package io.althing.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.cli.CliRunner.Ran;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The restore of a team does not destroy the last copy of the data that it replaces.
@Timeout(300)
@Tag("extended")
class TeamRestoreTest {
    private @TempDir Path folder;

    private static Ran ok(TestCluster cluster, String command) {
        Ran ran = CliRunner.of(cluster).run(command.split(" "));
        assertThat(ran.code()).as(command + ": " + ran.err()).isZero();
        return ran;
    }

    @Test
    void theBackupOfAnotherClusterMustBeNamedAndItsRestoreCanBeUndone() {
        Path backup = folder.resolve("backup");
        try (var other = TestCluster.inJvm(1, "--backup-to=" + backup, "--backup-interval=100ms")
                .withToken("other")
                .startAll()) {
            ok(other, "team add shop");
            ok(other, "put shop/key foreign");
            long applied = other.member(0).store().applied().index();
            Polling.await(
                    "the backup is complete",
                    () -> other.metric(0, "althing_backup_archived_index") >= applied
                            && other.metric(0, "althing_backup_fulls_total") > 0);
        }
        try (var cluster = TestCluster.inJvm(1).startAll()) {
            ok(cluster, "team add shop");
            ok(cluster, "put shop/key own");
            String restore = "team restore shop --yes --from " + backup;

            Ran refused = CliRunner.of(cluster).run(restore.split(" "));
            assertThat(refused.code()).isNotZero();
            assertThat(refused.err()).contains("the backup is of cluster");
            assertThat(ok(cluster, "get shop/key").out()).contains("own");

            String id = refused.err().replaceFirst("(?s).*--cluster (\\p{XDigit}+).*", "$1");
            String notes = ok(cluster, restore + " --cluster " + id).err();
            assertThat(ok(cluster, "get shop/key").out()).contains("foreign");

            assertThat(notes).contains("to undo this restore, restore with --file");
            ok(cluster, "team restore shop --yes --file " + notes.replaceFirst("(?s).*--file (\\S+).*", "$1"));
            assertThat(ok(cluster, "get shop/key").out()).contains("own");
        }
    }

    @Test
    void aCommandThatWouldFailAsksForNoConfirmation() {
        try (var cluster = TestCluster.inJvm(1).startAll()) {
            CliRunner ctl = CliRunner.of(cluster).typing("yes");

            assertThat(ctl.run("team", "delete-data", "absent").code()).isOne();
            assertThat(ctl.run("team", "restore", "absent", "--file", "missing").code())
                    .isOne();
            assertThat(ctl.questions()).isEmpty();
        }
    }

    @Test
    void theReplacedDataIsSavedAlsoIfAKilledExportHasLeftTheTeamFrozen() {
        try (var cluster = TestCluster.inJvm(1).startAll()) {
            Path file = folder.resolve("shop.export");
            ok(cluster, "team add shop");
            ok(cluster, "put shop/key old");
            ok(cluster, "team export shop " + file);
            ok(cluster, "put shop/key newest");
            ok(cluster, "role add shop:frozen");

            String notes = ok(cluster, "team restore shop --yes --file " + file).err();
            assertThat(ok(cluster, "get shop/key").out()).contains("old");
            assertThat(notes).contains("rows that differ: etcd 1", file + ".replaced-");
            ok(cluster, "team restore shop --yes --file " + notes.replaceFirst("(?s).*--file (\\S+).*", "$1"));
            assertThat(ok(cluster, "get shop/key").out()).contains("newest");
        }
    }
}
