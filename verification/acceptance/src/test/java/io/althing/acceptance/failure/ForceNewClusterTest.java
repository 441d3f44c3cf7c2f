package io.althing.acceptance.failure;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.testkit.TestCluster;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.Polling;
import io.althing.testkit.process.ServerProgram;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.options.GetOption;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `--force-new-cluster` after the permanent loss of a majority.
class ForceNewClusterTest {
    private static final int REFUSED = 3;
    private static final int WRITES = 100;

    @TempDir
    Path root;

    private static Client client(TestCluster cluster, int member) {
        return Client.builder().endpoints(cluster.url(member)).build();
    }

    private static ByteSequence bytes(String text) {
        return CrashTest.bytes(text);
    }

    private Process forceNewCluster(TestCluster cluster, int member) throws Exception {
        List<String> flags = new ArrayList<>(cluster.flags(member));
        flags.add("--force-new-cluster");
        return ServerProgram.launch(cluster.log(member), flags);
    }

    private static long members(TestCluster cluster, int member) throws Exception {
        try (Client client = client(cluster, member)) {
            return client.getClusterClient().listMember().get().getMembers().size();
        }
    }

    @Test
    @Tag("thorough")
    void theSurvivorContinuesAloneWithAllAcknowledgedWrites() throws Exception {
        try (TestCluster cluster = TestCluster.ofProcesses(root, 2).startAll()) {
            continueWithLastMember(cluster);

            // A flag that was not removed deletes no data at the next start.
            Process again = forceNewCluster(cluster, 1);
            try {
                cluster.awaitServing(1);
                try (Client client = client(cluster, 1)) {
                    assertThat(client.getKVClient().get(bytes("after")).get().getCount())
                            .isOne();
                }
            } finally {
                again.destroy();
                ChildProgram.awaitExit(again);
            }

            // It continues with its usual flags, and the lost members stay removed.
            cluster.restart(1);
            cluster.awaitServing(1);
            cluster.restart(0);
            Polling.await(
                    "the old member is refused", () -> logOf(cluster, 0).contains("it belongs to another cluster"));
            assertThat(members(cluster, 1)).isOne();
        }
    }

    @Test
    @Tag("thorough")
    void aJournalOnAnotherDiskIsUsed() throws Exception {
        Path journals = Files.createDirectory(root.resolve("journals"));
        // The files are moved in the same way if there were no other members.
        try (TestCluster cluster = TestCluster.ofProcesses(
                        root, 1, "--wal-dir", journals.resolve("j{i}").toString())
                .startAll()) {
            continueWithLastMember(cluster);
            assertThat(journals.resolve("j0")).isNotEmptyDirectory();
            assertThat(journals.resolve("j0-quarantine-1")).isNotEmptyDirectory();
            assertThat(journals.resolve("j0-new-cluster")).doesNotExist();

            cluster.restart(0);
            cluster.awaitServing(0);
        }
    }

    @Test
    @Tag("thorough")
    void theFlagWorksAgainAfterAStartWithoutIt() throws Exception {
        try (TestCluster cluster = TestCluster.ofProcesses(root, 1).startAll()) {
            continueWithLastMember(cluster);
            cluster.restart(0);
            cluster.awaitServing(0);

            continueWithLastMember(cluster);
        }
    }

    private void continueWithLastMember(TestCluster cluster) throws Exception {
        long before;
        try (Client client = client(cluster, 0)) {
            for (int i = 0; i < WRITES; i++) {
                client.getKVClient().put(bytes("k" + i), bytes("v" + i)).get();
            }
            before = client.getKVClient().get(bytes("k0")).get().getHeader().getRevision();
        }
        cluster.awaitEqualStates();
        for (int i = 0; i < cluster.size(); i++) {
            cluster.kill(i);
        }

        int last = cluster.size() - 1;
        Process survivor = forceNewCluster(cluster, last);
        try {
            cluster.awaitServing(last);
            assertServesAlone(cluster, last, before);
        } finally {
            survivor.destroy();
            ChildProgram.awaitExit(survivor);
        }
    }

    private static void assertServesAlone(TestCluster cluster, int member, long before) throws Exception {
        assertThat(members(cluster, member)).isOne();
        assertThat(logOf(cluster, member)).contains("event=force_new_cluster");
        try (Client client = client(cluster, member)) {
            GetResponse all = client.getKVClient()
                    .get(bytes("k"), GetOption.builder().isPrefix(true).build())
                    .get();
            assertThat(all.getCount()).isEqualTo(WRITES);
            assertThat(all.getHeader().getRevision())
                    .as("no earlier revision is used again")
                    .isGreaterThan(before + 1_000_000);
            assertOldRevisionsAreGone(client, before);
            client.getKVClient().put(bytes("after"), bytes("1")).get();
        }
    }

    private static String logOf(TestCluster cluster, int member) {
        try {
            return Files.readString(cluster.log(member));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void assertOldRevisionsAreGone(Client client, long revision) throws InterruptedException {
        try {
            client.getKVClient()
                    .get(bytes("k0"), GetOption.builder().withRevision(revision).build())
                    .get();
            throw new AssertionError("revision " + revision + " is still there");
        } catch (ExecutionException e) {
            assertThat(e).hasMessageContaining("required revision has been compacted");
        }
    }

    @Test
    void aMemberWithoutDataIsRefused() throws Exception {
        TestCluster cluster = TestCluster.ofProcesses(root, 1);
        Process withoutData = forceNewCluster(cluster, 0);
        assertThat(ChildProgram.awaitExit(withoutData)).isEqualTo(REFUSED);
        assertThat(Files.readString(cluster.log(0))).contains("has none: set --data-dir to the directory");
    }
}
