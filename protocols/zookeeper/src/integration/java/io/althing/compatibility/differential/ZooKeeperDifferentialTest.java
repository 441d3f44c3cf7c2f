package io.althing.compatibility.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.compatibility.Ensemble;
import io.althing.compatibility.OriginalServer;
import io.althing.compatibility.differential.ComparedRun.Difference;
import io.althing.testkit.FreePorts;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Performs the same random operations on a member and on ZooKeeper's own server, and compares
/// everything that clients see: responses, error codes, Stats, watch events and their order.
/// `-Dalthing.effort=50` performs 100,000 operations, `-Dzookeeper.seed=7` begins with another
/// seed.
class ZooKeeperDifferentialTest {
    private static final int RUNS = 10 * Integer.getInteger("althing.effort", 1);
    private static final int OPERATIONS = 200;
    private static final int DIFFERENCES_MAX = Integer.getInteger("zookeeper.differences", 3);
    private static final long SEED = Long.getLong("zookeeper.seed", 1);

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
        List<String> differences = new ArrayList<>();
        try (Ensemble original = new OriginalServer(ports.subList(0, 1), Ensemble.TIMEOUT_MIN_MILLIS);
                Ensemble member = Ensemble.create(ports.subList(1, 2), Ensemble.TIMEOUT_MIN_MILLIS)) {
            original.start(0);
            member.start(0);
            ComparedRun servers = new ComparedRun(ports.getFirst(), ports.getLast());
            for (long seed = SEED; seed < SEED + RUNS && differences.size() < DIFFERENCES_MAX; seed++) {
                OperationGenerator random = new OperationGenerator(seed, ComparedRun.CLIENTS);
                Difference difference = servers.run(
                        Stream.generate(random::next).limit(OPERATIONS).toList());
                if (difference != null) {
                    differences.add("seed " + seed + ", " + servers.shrink(difference));
                }
            }
        }
        assertThat(differences).isEmpty();
    }
}
