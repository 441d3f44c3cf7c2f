package io.althing.acceptance.failure;

import static io.althing.acceptance.failure.DamagedFileRun.KEYS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.acceptance.failure.DamagedFileRun.Damage;
import io.althing.acceptance.failure.DamagedFileRun.Outcome;
import io.althing.server.bootstrap.ForcedNewCluster;
import io.althing.server.config.ServerConfig;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.FileTrees;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Damages each file of a killed member in each way, and starts the member's process. The member
/// must serve all acknowledged data, repair itself, or refuse to start and change nothing.
class DamagedFilesTest {
    @TempDir
    Path root;

    @Test
    void aSingleMemberRefusesDamageUntilTheLossIsAccepted() throws Exception {
        try (var run = new DamagedFileRun(root, 1)) {
            assertThat(run.start(Damage.FLIPPED_BYTE, run.newestSegment())).isEqualTo(Outcome.REFUSES);
            assertThat(run.acceptLoss(true)).isEqualTo(KEYS - 1);
            run.stopAll();
            assertThatThrownBy(() -> ForcedNewCluster.acceptDataLoss(run.config()))
                    .hasMessageContaining("no damage was found");

            // Without these files, RocksDB would create a new store and delete the tables.
            String[] names = run.files().stream()
                    .filter(name -> name.matches("store/engine/(CURRENT|.*\\.log)"))
                    .toArray(String[]::new);
            assertThat(run.start(Damage.DELETION, names)).isEqualTo(Outcome.REFUSES);
            assertThat(run.acceptLoss(false)).isEqualTo(KEYS);
        }
    }

    @Test
    @Tag("thorough")
    void aStoreThatTheJournalCannotRebuildNeedsABackup() throws Exception {
        try (var run = new DamagedFileRun(root, 1)) {
            String[] names = run.files().stream()
                    .filter(name -> name.matches(".*\\.(sst|journal)") && !name.equals(run.newestSegment()))
                    .toArray(String[]::new);
            assertThat(run.start(Damage.DELETION, names)).isEqualTo(Outcome.REFUSES);
            assertThat(run.acceptLoss(false)).isEqualTo(-1);
        }
    }

    @Test
    @Tag("thorough")
    void aStoreIsNotRebuiltAcrossTheFullCopyOfAStandby() throws Exception {
        try (var primary = TestCluster.inJvm(1).startAll();
                var standby =
                        TestCluster.inJvm(1, "--standby-of=" + primary.url(0)).startAll()) {
            try (var client = standby.connect()) {
                client.standbys().switchOver().await();
            }
            standby.stop(0);
            FileTrees.delete(standby.directory(0).resolve("store"));

            assertThatThrownBy(() -> ForcedNewCluster.acceptDataLoss(ServerConfig.of(standby.flags(0))))
                    .hasMessageContaining("installed a primary's full copy");
        }
    }

    @Test
    @Tag("thorough")
    void everyFileOfASingleMember() throws Exception {
        damageEveryFile(1);
    }

    @Test
    @Tag("thorough")
    void everyFileOfOneOfThreeMembers() throws Exception {
        damageEveryFile(3);
    }

    private void damageEveryFile(int members) throws Exception {
        List<String> failures = new ArrayList<>();
        try (var run = new DamagedFileRun(root, members)) {
            assertThat(run.files())
                    .filteredOn(name -> name.endsWith(".journal"))
                    .hasSize(2);
            for (String name : run.files()) {
                for (Damage damage : Damage.values()) {
                    try {
                        if (run.changes(name, damage)) {
                            System.out.println(
                                    "case " + name + " " + damage + ": " + check(run, members, name, damage));
                        }
                    } catch (AssertionError e) {
                        failures.add(name + " " + damage + ": " + e.getMessage());
                        System.out.println("case " + failures.getLast());
                    }
                }
            }
        }
        assertThat(failures).isEmpty();
    }

    private static String check(DamagedFileRun run, int members, String name, Damage damage) throws Exception {
        Outcome outcome = run.start(damage, name);
        // The leader would send the lost entries again, and so hide that the member could vote without them.
        if (name.equals(run.newestSegment())) {
            assertThat(outcome).isNotEqualTo(Outcome.SERVES);
        }
        if (outcome != Outcome.REFUSES) {
            return outcome.toString();
        }
        if (members > 1) {
            assertThat(name)
                    .as("only a member without its id cannot repair itself")
                    .isEqualTo("identity");
            return outcome.toString();
        }
        int keys = run.acceptLoss(false);
        if (name.equals(run.newestSegment())) {
            assertThat(keys).as("the keys of the store are left").isGreaterThanOrEqualTo(30);
        } else if (!name.matches(".*(sst|MANIFEST.*)")) {
            assertThat(keys).as("no key is lost").isEqualTo(KEYS);
        }
        return outcome + ", and then has " + keys + " keys";
    }
}
