package io.althing.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.cli.CliRunner.Ran;
import io.althing.cli.local.MasterKeyFile;
import io.althing.client.Althing;
import io.althing.server.bootstrap.ForcedNewCluster;
import io.althing.server.config.ServerConfig;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.FileTrees;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A command that gives up one of two histories first shows both, and keeps the one that loses.
@Timeout(240)
@Tag("extended")
class TwoHistoriesTest {
    /// The exit code of a member that refuses to run.
    private static final int REFUSED = 3;

    /// The writes that only the stopped member has. They outnumber the entries of the other
    /// history, so that member appends none of those, even if both histories have the same term.
    private static final List<String> LAST_COPIES =
            IntStream.range(0, 20).mapToObj("key/stopped-%02d"::formatted).toList();

    @TempDir
    Path folder;

    private static Ran ok(CliRunner ctl, Object... words) {
        Ran ran = ctl.run(Stream.of(words).map(Object::toString).toArray(String[]::new));
        assertThat(ran.code()).as(ran.err()).isZero();
        return ran;
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> all = Files.walk(from)) {
            for (Path each : all.filter(file -> !file.endsWith("reserve")).toList()) {
                Files.copy(each, to.resolve(from.relativize(each)), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }

    /// Lets a cluster with one member go back in time, and returns the directory that it has lost.
    private Path fork(TestCluster cluster, CliRunner ctl) throws IOException {
        ok(ctl, "put", "shared", "1");
        ok(ctl, "put", "obsolete", "1");
        cluster.stop(0);
        copy(cluster.directory(0), folder.resolve("earlier"));
        cluster.startAll();
        ok(ctl, "put", "only/lost", "a secret");
        ok(ctl, "del", "obsolete");
        try (Althing althing = cluster.connect()) {
            althing.numbers().number("invoices").increment().await();
        }
        cluster.stop(0);
        Path lost = Files.move(cluster.directory(0), folder.resolve("lost"));
        copy(folder.resolve("earlier"), cluster.directory(0));
        cluster.startAll();
        ok(ctl, "put", "only/running", "1");
        return lost;
    }

    @Test
    void theLosingSideIsShownKeptAndRestorable() throws IOException {
        Path keys = Files.writeString(folder.resolve("keys"), MasterKeyFile.withNewKey());
        try (TestCluster cluster =
                TestCluster.inJvm(1, "--secret-keys=file:" + keys).startAll()) {
            CliRunner ctl = CliRunner.of(cluster).with("ALTHING_SECRET_KEYS", "file:" + keys);
            Path lost = fork(cluster, ctl);

            String shown = ok(ctl, "history", "compare", lost).out();
            assertThat(shown)
                    .containsSubsequence(lost.toString(), "invoices", "key only/lost: written", "key obsolete: deleted")
                    .containsSubsequence("key obsolete", "The cluster at", "key only/running: written")
                    .doesNotContain("key shared", "a secret");

            assertThat(ctl.run("history", "set-aside", cluster.directory(0).toString(), "--yes")
                            .err())
                    .contains("is another member running there?");
            assertThat(ctl.run("history", "set-aside", lost.toString()).err()).contains(shown, "use --yes");
            assertThat(lost.resolve("identity")).exists();

            Path kept = lost.resolve("quarantine-1");
            assertThat(ok(ctl, "history", "set-aside", lost, "--yes").out()).contains(kept.toString());
            assertThat(ok(ctl, "history", "set-aside", lost, "--yes").out()).contains("has no data to set aside");
            assertThat(lost.resolve("quarantine-2")).doesNotExist();

            cluster.stop(0);
            String peerUrl = "http://127.0.0.1:" + cluster.peerPort(0);
            String restore =
                    "snapshot restore " + kept + " --replace --yes --name=m0 --data-dir=" + cluster.directory(0)
                            + " --initial-cluster=m0=" + peerUrl + " --initial-advertise-peer-urls=" + peerUrl;
            cluster.withFlags("--initial-cluster-state=existing");
            assertThat(ok(ctl, (Object[]) restore.split(" ")).err())
                    .contains("key only/running: written", "the old files stay in");
            cluster.startAll();
            assertThat(ok(ctl, "get", "only/lost").out()).contains("a secret");
            assertThat(ok(ctl, "history", "compare", cluster.directory(0).resolve("quarantine-1"))
                            .out())
                    .contains("key only/running: written");
        }
    }

    @Test
    @Tag("thorough")
    void aBackupShowsTheWritesThatAnOlderMemberLacks() throws IOException {
        Path backup = folder.resolve("backup");
        try (TestCluster cluster = TestCluster.inJvm(1, "--backup-to=" + backup, "--backup-interval=100ms")
                .startAll()) {
            CliRunner ctl = CliRunner.of(cluster);
            ok(ctl, "put", "shared", "1");
            cluster.stop(0);
            Path earlier = folder.resolve("earlier");
            copy(cluster.directory(0), earlier);
            cluster.startAll();
            ok(ctl, "put", "later", "1");
            var member = cluster.member(0);
            long index = member.store().applied().index();
            Polling.await(
                    "the write is in the backup",
                    () -> member.metrics().backup.archivedIndex >= index
                            && ctl.run("backup", "verify", "--from=" + backup).code() == 0);

            assertThat(ok(ctl, "history", "compare", earlier, backup).out())
                    .containsSubsequence("nothing that the other side lacks", backup.toString(), "key later: written");
            assertThat(ctl.run("history", "compare", earlier.toString(), "--revision=2")
                            .err())
                    .contains("neither side is one");
        }
    }

    @Test
    void anOldPrimaryShowsItsLostWritesBeforeItRejoins() {
        try (TestCluster first = TestCluster.inJvm(1).startAll();
                TestCluster second =
                        TestCluster.inJvm(1, "--standby-of=" + first.url(0)).startAll()) {
            CliRunner old = CliRunner.of(first);
            CliRunner next = CliRunner.of(second);
            second.stop(0);
            ok(old, "put", "unseen", "1");
            first.stop(0);
            second.startAll();
            Polling.await(
                    "the standby misses its source",
                    () -> next.run("standby", "status").out().contains("problem:"));
            assertThat(ok(next, "standby", "promote", "--yes", "--lock-wait=0").err())
                    .contains("could not be compared");
            ok(next, "put", "later", "1");
            first.withFlags("--standby-of=" + second.url(0)).startAll();
            Polling.await(
                    "the old primary retires",
                    () -> old.run("standby", "status").out().contains("role: retired"));

            assertThat(old.run("standby", "promote").err()).contains("key later: written", "use --yes");
            assertThat(ok(old, "standby", "rejoin", "--yes").err())
                    .containsSubsequence(first.url(0), "key unseen: written", second.url(0), "key later: written");
            Polling.await(
                    "the copy has arrived",
                    () -> old.run("get", "later", "--stale").out().contains("1"));
            Path replaced = Stream.of(
                            first.directory(0).resolve("store").toFile().listFiles())
                    .filter(each -> each.getName().startsWith("replaced-"))
                    .findAny()
                    .orElseThrow()
                    .toPath();
            assertThat(ok(old, "history", "compare", replaced).out()).contains("key unseen: written");
        }
    }

    @Test
    @Tag("thorough")
    void aClusterIsForcedOnlyAfterTheOtherMembersHaveStoppedAndTheyKeepTheirWrites() throws Exception {
        try (TestCluster cluster = TestCluster.inJvm(3, "--wal-dir=" + folder.resolve("journal-{i}"))
                .startAll()) {
            CliRunner ctl = CliRunner.of(cluster);
            cluster.awaitEqualStates();
            cluster.stop(0);
            ok(ctl, "put", "newer", "1");
            ServerConfig chosen = ServerConfig.of(cluster.flags(0));

            assertThatThrownBy(() -> ForcedNewCluster.create(chosen))
                    .hasMessageContainingAll("these members are running", "m1 at", "m2 at", "ctl history compare");
            assertThat(cluster.directory(0).resolve("quarantine-1")).doesNotExist();

            cluster.stop(1);
            Polling.await(
                    "the last member has no leader",
                    () -> cluster.member(2).status().leaderId() == 0);
            assertThatThrownBy(() -> ForcedNewCluster.create(chosen)).hasMessageContaining("its log is NEWER");
            String own = cluster.directory(0).toString();
            assertThat(ctl.run("history", "compare", own, cluster.url(2)).err()).contains("has no leader", "stop it");
            cluster.stop(2);
            assertThat(ok(ctl, "history", "compare", own, cluster.directory(2)).out())
                    .contains("key newer: written");
            ForcedNewCluster.create(chosen);
            cluster.restart(0);
            cluster.awaitServing(0);
            assertThatThrownBy(() -> ForcedNewCluster.create(ServerConfig.of(cluster.flags(1))))
                    .hasMessageContaining("in another cluster by now");

            ctl.with("ALTHING_ENDPOINTS", cluster.url(0));
            Path other = cluster.directory(1);
            assertThat(ok(ctl, "history", "set-aside", other, "--yes").err()).contains("key newer: written");
            assertThat(ok(ctl, "history", "compare", other.resolve("quarantine-1"))
                            .out())
                    .contains("key newer: written");
            ok(ctl, "member", "add", "m1", "--peer-urls=http://127.0.0.1:" + cluster.peerPort(1));
            cluster.withFlags("--initial-cluster-state=existing").restart(1);
            cluster.awaitServing(1);
        }
    }

    /// Follows "When the leader lacks committed writes" in docs/operate/members.md.
    @Test
    @Tag("thorough")
    @Timeout(600)
    void theHistoryOfAStoppedMemberIsKeptAndTheOtherHistoryIsRestorable() throws Exception {
        try (TestCluster cluster = TestCluster.ofProcesses(folder, 3).startAll()) {
            int keeper = cluster.leader();
            int reverted = (keeper + 1) % 3;
            int behind = (keeper + 2) % 3;
            electLeaderWithOldCopy(cluster, keeper, reverted, behind);

            cluster.restart(keeper);
            assertThat(ChildProgram.awaitExit(cluster.process(keeper))).isEqualTo(REFUSED);
            assertThat(Files.readString(cluster.log(keeper))).contains("may be the last copy");
            assertThat(ok(ctlAt(cluster, behind), "history", "compare", cluster.directory(keeper))
                            .out())
                    .containsSubsequence("key key/stopped-", "The cluster at", "key key/running: written");

            cluster.stop(reverted);
            cluster.stop(behind);
            cluster.withFlags(
                    member -> List.of(member == keeper ? "--force-new-cluster" : "--initial-cluster-state=existing"));
            cluster.restart(keeper);
            cluster.awaitServing(keeper);
            CliRunner ctl = ctlAt(cluster, keeper);
            assertThat(served(ctl)).contains("key/shared").contains(LAST_COPIES).doesNotContain("key/running");

            for (int other : List.of(reverted, behind)) {
                Ran setAside = ok(ctl, "history", "set-aside", cluster.directory(other), "--yes");
                assertThat(setAside.err()).contains("key key/running: written");
                assertThat(servedAfterRestore(cluster.directory(other).resolve("quarantine-1")))
                        .contains("key/shared", "key/running")
                        .doesNotContain("key/stopped-");
            }
            ok(ctl, "member", "add", "m" + behind, "--peer-urls=http://127.0.0.1:" + cluster.peerPort(behind));
            cluster.restart(behind);
            cluster.awaitServing(behind);
        }
    }

    /// Leaves `keeper` stopped with the only copy of [#LAST_COPIES], while the other two members
    /// serve without these writes. `behind` stops before the old copy is taken, so it cannot notice
    /// the revert.
    private void electLeaderWithOldCopy(TestCluster cluster, int keeper, int reverted, int behind) throws IOException {
        put(ctlAt(cluster, keeper), "key/shared");
        cluster.awaitEqualStates();
        cluster.kill(behind);
        cluster.kill(reverted);
        Path oldCopy = Files.createDirectory(folder.resolve("old-copy"));
        FileTrees.copy(cluster.directory(reverted), oldCopy);
        cluster.restart(reverted);
        cluster.awaitServing(reverted);
        LAST_COPIES.forEach(key -> put(ctlAt(cluster, keeper), key));
        cluster.kill(reverted);
        // A graceful stop saves what this member has heard from the reverted one.
        cluster.stop(keeper);

        FileTrees.delete(cluster.directory(reverted));
        Files.move(oldCopy, cluster.directory(reverted));
        cluster.restart(reverted);
        cluster.restart(behind);
        cluster.awaitServing(reverted);
        cluster.awaitServing(behind);
        put(ctlAt(cluster, behind), "key/running");
    }

    private static CliRunner ctlAt(TestCluster cluster, int member) {
        return CliRunner.of(cluster).with("ALTHING_ENDPOINTS", cluster.url(member));
    }

    /// Writes a key with its name as the value. Retries, because an election may be under way.
    private static void put(CliRunner ctl, String key) {
        Polling.await(key + " is written", () -> ctl.run("put", key, key).code() == 0);
    }

    private static String served(CliRunner ctl) {
        return ok(ctl, "get", "--prefix", "key/").out();
    }

    /// Restores a quarantine directory as a separate cluster, and returns the keys that it serves.
    private static String servedAfterRestore(Path quarantine) {
        try (TestCluster restored = TestCluster.inJvm(1, "--initial-cluster-state=existing")) {
            CliRunner ctl = CliRunner.of(restored);
            String peerUrl = "http://127.0.0.1:" + restored.peerPort(0);
            String restore = "snapshot restore " + quarantine + " --name=m0 --data-dir=" + restored.directory(0)
                    + " --initial-cluster=m0=" + peerUrl + " --initial-advertise-peer-urls=" + peerUrl;
            ok(ctl, (Object[]) restore.split(" "));
            restored.startAll();
            return served(ctl);
        }
    }
}
