package io.althing.acceptance.differential;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.etcd.jetcd.api.CompactionRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Watchers with every option compared with etcd: their events and the order of these.
@Tag("thorough")
class EtcdDifferentialWatchTest {
    /// etcd sends past events only ten times a second, so these tests take a while.
    private static final int STEPS = Math.max(300, ComparedServers.OPERATIONS / 5);

    private static final int STEPS_OF_A_STREAM = 60;
    private static final int KEPT_REVISIONS = 60;

    @TempDir
    Path root;

    @Test
    void watchersReceiveTheSameWithANewerEtcd() throws IOException {
        watchersReceiveTheSame(ReferenceEtcd.V3_6, 42);
    }

    @ParameterizedTest
    @CsvSource("INSTALLED, 41")
    void watchersReceiveTheSame(ReferenceEtcd referenceEtcd, long seed) throws IOException {
        Random random = new Random(seed);
        RandomRequests requests = new RandomRequests(random);
        long compacted = 0;
        int steps = 0;
        try (ComparedServers comparedServers = ComparedServers.start(root, referenceEtcd)) {
            while (steps < STEPS) {
                String where = "seed " + seed + ", stream that begins after " + steps + " steps";
                try (WatchComparison stream = new WatchComparison(comparedServers, random, where, compacted)) {
                    for (int i = 0; i < STEPS_OF_A_STREAM; i++) {
                        step(comparedServers, stream, random, requests, where);
                    }
                    stream.settle();
                    compacted = compact(comparedServers, compacted, where);
                    stream.compacted(compacted);
                    for (int i = 0; i < STEPS_OF_A_STREAM / 4; i++) {
                        step(comparedServers, stream, random, requests, where);
                    }
                    stream.settle();
                    steps += STEPS_OF_A_STREAM + STEPS_OF_A_STREAM / 4;
                }
            }
            assertThat(comparedServers.revision()).as("changes").isGreaterThan(STEPS / 10);
        }
    }

    private static void step(
            ComparedServers comparedServers,
            WatchComparison stream,
            Random random,
            RandomRequests requests,
            String where) {
        requests.setRevision(comparedServers.revision());
        switch (random.nextInt(20)) {
            case 0, 1, 2, 3 -> stream.create();
            case 4 -> stream.cancel();
            case 5 -> stream.progress();
            default -> {
                Message request = requests.next();
                if (!(request instanceof CompactionRequest)) {
                    comparedServers.same(UserRequest.of(request), where);
                }
            }
        }
    }

    /// Only while no watcher is catching up: which ones it overtakes depends on timing.
    private static long compact(ComparedServers comparedServers, long compacted, String where) {
        long revision = Math.max(compacted + 1, comparedServers.revision() - KEPT_REVISIONS);
        comparedServers.same(
                UserRequest.of(
                        CompactionRequest.newBuilder().setRevision(revision).build()),
                where);
        return revision;
    }
}
