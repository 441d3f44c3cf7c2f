package io.althing.compatibility.differential;

import io.althing.compatibility.Ensemble;
import io.althing.compatibility.OriginalServer;
import io.althing.platform.differential.Differential;
import io.althing.testkit.FreePorts;
import io.althing.testkit.peer.NewerClients;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Performs the same random operations on a member and on ZooKeeper's own server, and compares
/// everything that clients see: responses, error codes, Stats, watch events and their order.
/// `-Dalthing.effort=50` performs 100,000 operations.
class ZooKeeperDifferentialTest {
    private static final int RUNS = 10;
    private static final int OPERATIONS = 200;

    private static final String CLEANUP_PROPERTY = "znode.container.checkIntervalMs";

    /// The embedded ZooKeeper never deletes empty containers, so the member must not do so either.
    @BeforeEach
    void postponeCleanup() {
        System.setProperty(CLEANUP_PROPERTY, Long.toString(Duration.ofHours(1).toMillis()));
    }

    @AfterEach
    void restoreCleanup() {
        System.clearProperty(CLEANUP_PROPERTY);
    }

    @Test
    void clientsSeeWhatZooKeeperShowsThem() throws IOException {
        List<Integer> ports = FreePorts.take(2);

        try (Ensemble original = new OriginalServer(ports.subList(0, 1), Ensemble.TIMEOUT_MIN_MILLIS);
                Ensemble member = Ensemble.create(ports.subList(1, 2), Ensemble.TIMEOUT_MIN_MILLIS)) {
            original.start(0);
            member.start(0);
            NewerClients.check("zookeeper", ports.getFirst());
            ComparedRun servers = new ComparedRun(ports.getFirst(), ports.getLast());
            Differential.of(ZooKeeperDifferentialTest::operations, servers::run)
                    .shrinkingBy(Differential::shorterLists)
                    .check(RUNS);
        }
    }

    private static List<Operation> operations(Random random) {
        return Stream.generate(new OperationGenerator(random, ComparedRun.CLIENTS)::next)
                .limit(OPERATIONS)
                .toList();
    }
}
