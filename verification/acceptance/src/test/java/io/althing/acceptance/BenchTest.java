package io.althing.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.bench.Trials;
import io.althing.bench.load.LoadProfile;
import io.althing.bench.load.RequestMix;
import io.althing.bench.message.FloodTrial;
import io.althing.bench.system.AlthingSystem;
import io.althing.bench.system.BenchCluster;
import io.althing.bench.system.SystemApi;
import io.althing.bench.system.ZooKeeperSystem;
import io.althing.bench.trial.Measurement;
import io.althing.bench.trial.Scale;
import io.althing.bench.trial.Trial;
import io.althing.testkit.process.ClusterStart;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs trials at the smallest scale: each must end with results, whose values do not matter. The suite
/// runs every eighth, and `-Dalthing.effort=2` all.
class BenchTest {
    private static final int REQUESTS_PER_SECOND = 300;

    private static final int FLOOD_REDUCTION = 32;
    private static final Scale SMALL =
            new Scale(new LoadProfile(RequestMix.PUT, 4, 16, REQUESTS_PER_SECOND, 64, 200, 0.1, 0.3), 20, 50, 5, 5, 1);

    /// Needs a cluster without keys.
    private static final String FIRST = "catch-up";

    /// Kill or erase members.
    private static final List<String> LAST = List.of("outage", "growth", "start", "sizing", "failover", "newcomer");

    @TempDir
    static Path folder;

    /// For all trials that need one member.
    private static BenchCluster single;

    /// For trials that need several members; started by the first of them.
    private static BenchCluster three;

    @BeforeAll
    static void start() throws IOException {
        single = start("single", 1, SystemApi.ALTHING);
    }

    @AfterAll
    static void stop() {
        single.close();
        if (three != null) {
            three.close();
        }
    }

    private static BenchCluster start(String name, int members, SystemApi systemApi) throws IOException {
        Path program = Path.of(System.getProperty("althing.program"));
        ClusterStart start = ClusterStart.ofProcesses();
        BenchCluster cluster = new AlthingSystem(program, systemApi, List.of("-XX:TieredStopAtLevel=1"))
                .start(Files.createDirectory(folder.resolve(name)), members);
        start.end();
        return cluster;
    }

    static Stream<String> trials() {
        List<Trial> all = Trials.all();
        return all.stream()
                .filter(trial -> trial.apis().contains(SystemApi.ALTHING))
                .filter(trial -> Integer.getInteger("althing.effort", 1) > 1 || all.indexOf(trial) % 8 == 2)
                .map(Trial::label)
                .sorted(Comparator.comparingInt(label -> label.equals(FIRST) ? -1 : LAST.indexOf(label) + 1));
    }

    /// The same trial with another system, for the comparison in one table.
    @Test
    @Tag("thorough")
    void theLockTrialMeasuresCuratorOnZooKeeper() throws IOException {
        Trial trial = Trials.of("hand-over");
        assertThat(trial.apis()).contains(SystemApi.ALTHING, SystemApi.ETCD, SystemApi.ZOOKEEPER);
        try (BenchCluster benchCluster =
                new ZooKeeperSystem().start(Files.createDirectory(folder.resolve("zookeeper")), 1)) {
            assertThat(trial.run(benchCluster, SMALL))
                    .extracting(Measurement::name)
                    .containsExactly("hand-overs/s", "hand-over, p50 ms", "hand-over, p99 ms");
        }
    }

    @ParameterizedTest
    @MethodSource("trials")
    @Tag("thorough")
    void aTrialEndsWithMeasurements(String word) throws IOException {
        Trial trial = Trials.of(word) instanceof FloodTrial ? new FloodTrial(FLOOD_REDUCTION) : Trials.of(word);
        if (trial.membersMin() > 1 && three == null) {
            three = start("three", 3, SystemApi.ALTHING);
        }
        assertHasFigures(trial.run(trial.membersMin() > 1 ? three : single, SMALL));
    }

    @Test
    @Tag("thorough")
    void trialsOfZooKeepersProtocolEndWithMeasurements() throws IOException {
        try (BenchCluster own = start("zookeeper-protocol", 1, SystemApi.ZOOKEEPER)) {
            for (Trial trial : Trials.all()) {
                if (!trial.apis().contains(SystemApi.ALTHING)) {
                    assertHasFigures(trial.run(own, SMALL));
                }
            }
        }
    }

    private static void assertHasFigures(List<Measurement> measurements) {
        assertThat(measurements)
                .isNotEmpty()
                .allSatisfy(measurement -> assertThat(measurement.value())
                        .as(measurement.name())
                        .isFinite()
                        .isNotNegative());
    }
}
