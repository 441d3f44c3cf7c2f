package io.althing.acceptance.failure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.althing.server.CtlRunner;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import io.althing.testkit.process.Polling;
import io.etcd.jetcd.Client;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A leader whose disk does not respond (etcd's issue 15247): a separate file system, frozen.
class DiskStallTest {

    @TempDir
    Path root;

    private static String run(String... command) throws Exception {
        return ChildProgram.of(command).run().orThrow();
    }

    private static boolean isMountable() {
        return Files.isWritable(Path.of("/dev/loop-control"))
                && Stream.of("mkfs.ext4", "mount", "fsfreeze")
                        .allMatch(name -> ForeignPrograms.lookUp(name).isPresent());
    }

    @Test
    void aLeaderWithAStalledDiskIsReplaced() throws Exception {
        assumeTrue(isMountable(), "needs root, loop devices, mkfs.ext4 and fsfreeze");
        TestCluster cluster = TestCluster.ofProcesses(root, 3);
        Path image = root.resolve("disk.img");
        run("truncate", "-s", "300M", image.toString());
        run("mkfs.ext4", "-q", image.toString());
        Path mount = Files.createDirectories(cluster.directory(0));
        run("mount", "-o", "loop", image.toString(), mount.toString());
        boolean isFrozen = false;
        try {
            cluster.startAll();
            makeLeader(cluster, 0);
            run("fsfreeze", "--freeze", mount.toString());
            isFrozen = true;
            try (Client client =
                    Client.builder().endpoints(cluster.url(1), cluster.url(2)).build()) {
                client.getKVClient()
                        .put(CrashTest.bytes("k"), CrashTest.bytes("v"))
                        .get(30, TimeUnit.SECONDS);
                Polling.await("another leader", () -> cluster.isLeader(1) || cluster.isLeader(2));
                client.getKVClient()
                        .put(CrashTest.bytes("k"), CrashTest.bytes("w"))
                        .get(30, TimeUnit.SECONDS);
            }
            assertThat(Files.readString(cluster.log(0))).contains("event=disk_stalled");
            run("fsfreeze", "--unfreeze", mount.toString());
            isFrozen = false;
            cluster.awaitEqualStates();
        } catch (AssertionError e) {
            throw new AssertionError(cluster.logs(), e);
        } finally {
            if (isFrozen) {
                run("fsfreeze", "--unfreeze", mount.toString());
            }
            cluster.close();
            ChildProgram.awaitExit(cluster.process(0));
            run("umount", mount.toString());
        }
    }

    private static void makeLeader(TestCluster cluster, int member) throws Exception {
        if (cluster.leader() != member) {
            String id = CtlRunner.output(
                            "member", "list", "--endpoints", cluster.url(0).substring(7))
                    .lines()
                    .filter(line -> line.contains(" m" + member + " "))
                    .findFirst()
                    .orElseThrow()
                    .split(" ", 2)[0];
            moveLeader(cluster, Long.parseUnsignedLong(id, 16));
            Polling.await("member " + member + " leads", () -> cluster.leader() == member);
        }
    }

    private static void moveLeader(TestCluster cluster, long id) throws Exception {
        try (Client client =
                Client.builder().endpoints(cluster.url(cluster.leader())).build()) {
            client.getMaintenanceClient().moveLeader(id).get();
        }
    }
}
