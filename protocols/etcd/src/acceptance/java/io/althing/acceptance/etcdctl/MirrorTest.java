package io.althing.acceptance.etcdctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.acceptance.EtcdProcess;
import io.althing.acceptance.Etcdctl;
import io.althing.acceptance.Requests;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.ForeignPrograms;
import io.althing.testkit.process.Polling;
import io.etcd.jetcd.api.KVGrpc;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `etcdctl make-mirror` between a real etcd and Althing, in both directions: the way to migrate
/// without downtime.
class MirrorTest {
    private static final int KEYS = 300;

    @TempDir
    Path root;

    private TestCluster cluster;
    private EtcdProcess etcd;

    @BeforeEach
    void start() throws IOException {
        Etcdctl.assumeInstalled();
        ForeignPrograms.find("etcd");
        cluster = TestCluster.start(1);
        etcd = EtcdProcess.start(root);
    }

    @AfterEach
    void stop() {
        if (cluster != null) {
            cluster.close();
        }
        if (etcd != null) {
            etcd.close();
        }
    }

    @Test
    @Tag("thorough")
    void etcdIsMirroredToAlthingDuringWrites() throws Exception {
        mirror(etcd.clientPort(), cluster.clientPort(0), "", "a/", "a/", "b/", "b/");
    }

    @Test
    @Tag("thorough")
    void althingIsMirroredToEtcdWithAnotherPrefix() throws Exception {
        mirror(cluster.clientPort(0), etcd.clientPort(), "--dest-prefix=copy/", "a/", "copy/", "other/", "copy2/");
    }

    @Test
    @Tag("thorough")
    void etcdIsMirroredToAlthingWithoutThePrefix() throws Exception {
        mirror(etcd.clientPort(), cluster.clientPort(0), "--no-dest-prefix", "a/", "", "other/", "other/");
    }

    /// Everything at first, what is in `here` before there is a mirror and while there is one,
    /// must
    /// be in `there` at the end; `strange` keys must not come along.
    private static void mirror(
            int from, int to, String flag, String prefix, String copied, String strange, String strangeCopy)
            throws Exception {
        boolean isAll = flag.isEmpty();
        Etcdctl source = new Etcdctl(java.util.List.of("127.0.0.1:" + from));
        Etcdctl copy = new Etcdctl(java.util.List.of("127.0.0.1:" + to));
        ManagedChannel channel = Requests.connect(from);
        write(channel, prefix, 1);
        source.run("put", strange + "x", "1");
        String target = "127.0.0.1:" + to;
        AtomicBoolean isOver = new AtomicBoolean();
        Thread writer = Thread.ofVirtual().unstarted(() -> {
            for (int seed = 2; !isOver.get(); seed++) {
                write(channel, prefix, seed);
            }
        });
        Process process = isAll
                ? source.launch("make-mirror", target)
                : source.launch("make-mirror", "--prefix=" + prefix, flag, target);
        try (EtcdctlSession mirror = new EtcdctlSession(process)) {
            writer.start();
            Polling.await("earlier keys are mirrored", () -> has(copy, copied + "first"));
            isOver.set(true);
            writer.join();
            source.run("put", prefix + "last", "1");
            Polling.await("the last key is mirrored", () -> has(copy, copied + "last"));
            String expected = source.run("get", "--prefix", prefix, "--sort-by=KEY");
            String found = copied.isEmpty()
                    ? copy.run("get", "--from-key", "", "--sort-by=KEY")
                    : copy.run("get", "--prefix", copied, "--sort-by=KEY");
            assertThat(expected)
                    .as(mirror.output())
                    .hasLineCount(expected.split("\n").length)
                    .contains("last");
            assertThat(found).isEqualTo(expected.replaceAll("(?m)^" + prefix, copied));
            assertThat(has(copy, strangeCopy + "x")).isEqualTo(isAll);
        } finally {
            isOver.set(true);
            writer.join();
            channel.shutdownNow();
        }
    }

    private static boolean has(Etcdctl etcdctl, String key) {
        try {
            return !etcdctl.run("get", key).isEmpty();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /// Puts, deletions and transactions, determined by the seed.
    private static void write(ManagedChannel channel, String prefix, int seed) {
        Random random = new Random(seed);
        var kv = Requests.of(KVGrpc.newBlockingStub(channel));
        kv.put(Requests.pair(prefix + "first", "1").build());
        for (int i = 0; i < KEYS; i++) {
            String key = prefix + random.nextInt(KEYS);
            switch (random.nextInt(4)) {
                case 0 -> kv.txn(Requests.txn(Requests.delete(key, "")).build());
                case 1 ->
                    kv.txn(Requests.txn(Requests.put(key, "t" + i), Requests.put(key + "/also", "v" + seed))
                            .build());
                default -> kv.put(Requests.pair(key, seed + "." + i).build());
            }
        }
    }
}
