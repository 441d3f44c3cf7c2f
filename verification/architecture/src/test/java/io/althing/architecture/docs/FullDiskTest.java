package io.althing.architecture.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.architecture.docs.PageCommands.Command;
import io.althing.architecture.docs.PageCommands.Use;
import io.althing.client.Althing;
import io.althing.client.error.AlthingException;
import io.althing.client.error.QuotaExceededException;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Get;
import io.althing.client.kv.Keys;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import io.althing.testkit.process.ServerProgram;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs members with default flags on small file systems that really become full, and follows the
/// runbook for a full disk as it is written.
class FullDiskTest {
    private static final long MIB = 1 << 20;
    private static final Path PROGRAM = Page.CHECKOUT.resolve("programs/server/target/althing");
    private static final int VALUE_BYTES = 100_000;

    @TempDir
    Path folder;

    private final Random random = new Random(81);

    /// A flush fails if the foreign file takes the last space just after the member has checked it.
    /// The member then withdraws and returns, which it does only in a process of its own.
    @Test
    @Tag("extended")
    void theRunbookHelpsAMemberWhoseDiskIsCompletelyFull() throws Exception {
        try (var disks = new SmallDisks(folder, 1, 160 * MIB);
                var cluster = start(processes(1), disks)) {
            fillAndFollowRunbook(cluster, disks, 32 * MIB, 0);
        }
    }

    /// This is a disk of 12 GB with 2.4 GB of keys, at a twentieth of the size.
    @Test
    @Tag("thorough")
    void theRunbookHelpsAMemberThatHasNoSpaceForASecondCopyOfItsKeys() throws Exception {
        try (var disks = new SmallDisks(folder, 1, 600 * MIB);
                var cluster = start(processes(1), disks)) {
            fillAndFollowRunbook(cluster, disks, 120 * MIB, 5 * MIB);
        }
    }

    @Test
    @Tag("thorough")
    void theRunbookHelpsThreeMembersWhoseDisksAreCompletelyFull() throws Exception {
        try (var disks = new SmallDisks(folder, 3, 300 * MIB);
                var cluster = start(processes(3), disks)) {
            fillAndFollowRunbook(cluster, disks, 60 * MIB, 0);
        }
    }

    @Test
    @Tag("thorough")
    void overwritesNeverFillTheDiskOfOneMember() throws Exception {
        overwrite(1, 600 * MIB);
    }

    @Test
    @Tag("thorough")
    void overwritesNeverFillTheDisksOfThreeMembers() throws Exception {
        overwrite(3, 300 * MIB);
    }

    @Test
    @Tag("thorough")
    void aMemberThatRetriesItsDiskEndsOnSigterm() throws Exception {
        try (var disks = new SmallDisks(folder, 1, 160 * MIB);
                var cluster = start(processes(1), disks);
                Althing althing = cluster.connect()) {
            Path reserve = disks.dataDirectory(0).resolve("reserve");
            Polling.await("the reserve file", () -> Files.exists(reserve));
            Polling.await("the member withdraws", () -> {
                try {
                    Files.deleteIfExists(reserve);
                    disks.fill(0);
                    althing.kv()
                            .withTimeout(Duration.ofSeconds(1))
                            .put(Bytes.of("key"), value(MIB))
                            .await();
                } catch (AlthingException | IOException _) {
                    // The write is meant to fail.
                }
                return cluster.page(0, "/metrics").contains("althing_disk_state{state=\"full\"} 1");
            });
            assertThat(cluster.stop(0)).isZero();
        }
    }

    @Test
    @Tag("extended")
    void aDiskThatIsTooSmallIsRefusedWithTheSizeThatIsNeeded() throws Exception {
        try (var disks = new SmallDisks(folder, 1, 40 * MIB)) {
            assertThatThrownBy(() -> start(TestCluster.inJvm(1), disks))
                    .hasStackTraceContaining("has a size of 40 MiB, but these settings need 96 MiB");
            assertThat(disks.dataDirectory(0)).doesNotExist();
        }
    }

    @Test
    @Tag("thorough")
    void aForcedNewClusterIsRefusedIfItsCopiesDoNotFit() throws Exception {
        try (var disks = new SmallDisks(folder, 1, 300 * MIB);
                var cluster = start(processes(1), disks)) {
            try (Althing althing = cluster.connect()) {
                for (int i = 0; i < 200; i++) {
                    althing.kv().put(Bytes.of("key" + i), value(VALUE_BYTES)).await();
                }
            }
            cluster.stop(0);
            disks.fill(30 * MIB);
            List<String> flags = new ArrayList<>(cluster.flags(0));
            flags.add("--force-new-cluster");
            var forced = ServerProgram.in(PROGRAM).serve(cluster.log(0), flags).run();
            assertThat(forced.exitCode()).isNotZero();
            assertThat(Files.readString(cluster.log(0))).contains("cannot create a new cluster", "MiB are free");
        }
    }

    private TestCluster processes(int members) {
        return TestCluster.ofProcesses(folder, members).withProgram(PROGRAM);
    }

    private static TestCluster start(TestCluster cluster, SmallDisks disks) {
        return cluster.withFlags(member -> List.of("--data-dir=" + disks.dataDirectory(member)))
                .startAll();
    }

    /// Returns a value that cannot be compressed.
    private Bytes value(long sizeBytes) {
        byte[] bytes = new byte[(int) sizeBytes];
        random.nextBytes(bytes);
        return Bytes.of(bytes);
    }

    /// Overwrites 20 MB of keys until more than the whole disk was written, and compacts whenever
    /// a write is refused.
    private void overwrite(int members, long diskBytes) throws Exception {
        try (var disks = new SmallDisks(folder, members, diskBytes);
                var cluster = start(processes(members), disks);
                Althing althing = cluster.connect()) {
            for (int i = 0; i < diskBytes * 5 / 4 / VALUE_BYTES; i++) {
                String key = "key/" + i % 200;
                if (!isPut(althing, key)) {
                    althing.kv().compactPhysically(revision(althing)).await();
                    Polling.await("a write after the compaction", () -> isPut(althing, key));
                }
            }
            althing.maintenance().defragment(Duration.ofMinutes(1)).await();
            assertThat(althing.kv().count(Keys.prefix("key/")).await()).isEqualTo(200);
            for (int member = 0; member < members; member++) {
                assertThat(Files.readString(cluster.log(member))).doesNotContain("event=disk_", "event=halted");
            }
        }
    }

    private boolean isPut(Althing althing, String key) {
        try {
            althing.kv().put(Bytes.of(key), value(VALUE_BYTES)).await();
            return true;
        } catch (QuotaExceededException _) {
            return false;
        }
    }

    private static long revision(Althing althing) {
        return althing.kv().get(Get.key("none")).await().revision();
    }

    /// Stores keys, and lets a foreign file fill all disks. The keys that the runbook deletes
    /// are spread over all files of the store, so that no file is dead as a whole.
    ///
    /// @param leftBytes if it is 0, the members are also killed, and the foreign file takes the
    ///     space that they have freed
    private void fillAndFollowRunbook(TestCluster cluster, SmallDisks disks, long dataBytes, long leftBytes)
            throws Exception {
        int deletedShare = leftBytes == 0 ? 2 : 4;
        int keys = (int) (dataBytes / VALUE_BYTES / 4 * 4);
        long lease;
        try (Althing althing = cluster.connect()) {
            for (int i = 0; i < keys; i++) {
                assertThat(isPut(althing, (i % deletedShare == 0 ? "logs/" : "kept/") + i))
                        .isTrue();
            }
            lease = althing.leases().grant(Duration.ofHours(1)).await().id();
            // The file grows in the background, to a quarter of the data here.
            for (int member = 0; member < cluster.size(); member++) {
                Path reserve = disks.dataDirectory(member).resolve("reserve");
                Polling.await(
                        "the reserve file is complete", () -> reserve.toFile().length() >= dataBytes / 4);
            }
            disks.fill(leftBytes);
            Polling.await(
                    "all members raise the alarm",
                    () -> althing.maintenance().alarms().await().size() == cluster.size());
        }

        if (leftBytes == 0) {
            IntStream.range(0, cluster.size()).forEach(cluster::kill);
            disks.fill(0);
            for (int member = 0; member < cluster.size(); member++) {
                cluster.restart(member);
            }
            cluster.leader();
        }
        try (Althing althing = cluster.connect()) {
            assertThat(isPut(althing, "refused")).isFalse();
            assertThat(althing.leases().renew(lease).await()).isPresent();
            assertThat(althing.kv().count(Keys.prefix("logs/")).await()).isEqualTo(keys / deletedShare);

            try (var snapshot = althing.maintenance().snapshot()) {
                assertThatThrownBy(() -> snapshot.writeTo(OutputStream.nullOutputStream(), _ -> {}))
                        .hasStackTraceContaining("MiB are free");
            }

            followRunbook(cluster, althing);

            assertThat(isPut(althing, "accepted")).isTrue();
            assertThat(althing.kv().pages(Get.prefix("kept/"), 10).count()).isEqualTo(keys - keys / deletedShare);
        }
        assertThat(IntStream.range(0, cluster.size())).allMatch(cluster::isRunning);
    }

    private void followRunbook(TestCluster cluster, Althing althing) throws Exception {
        String page = Files.readString(Page.CHECKOUT.resolve("docs/operate/runbooks.md"));
        int from = page.indexOf("## A disk or the quota is full");
        String section = page.substring(from, page.indexOf("\n## ", from))
                .replaceAll("(?m)^<!--.*-->$", "")
                .replace("compact 1734", "compact $(./althing ctl test revision)");
        List<Command> commands = PageCommands.of(section).stream()
                .filter(each -> each.use() == Use.RUN)
                .toList();
        assertThat(commands).hasSize(4);
        var members = new PageCluster() {
            @Override
            public String withRealPorts(String text) {
                return text.replace("127.0.0.1:2379", String.join(",", cluster.urls()));
            }

            @Override
            public void control(List<String> arguments, PrintStream out) {
                out.println(revision(althing));
            }
        };
        var shell = new PageShell(Files.createDirectory(folder.resolve("shell")));
        assertThat(shell.differences(commands, members)).as(cluster::logs).isEmpty();
    }
}
