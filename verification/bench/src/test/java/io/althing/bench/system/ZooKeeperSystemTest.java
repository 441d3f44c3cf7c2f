package io.althing.bench.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.bench.coordination.SessionStormTrial;
import io.althing.bench.load.BenchConnection;
import io.althing.bench.load.LoadGenerator;
import io.althing.bench.load.LoadProfile;
import io.althing.bench.load.LoadResult;
import io.althing.bench.load.RequestMix;
import io.althing.bench.trial.Measurement;
import io.althing.bench.trial.Scale;
import io.althing.bench.trial.Trial;
import io.althing.bench.watch.NodeWatchTrial;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("thorough")
class ZooKeeperSystemTest {
    @TempDir
    Path folder;

    /// One server is started for all, as that takes most of the time.
    @Test
    void loadsAndTrialsRunOnZooKeeper() throws IOException {
        LoadProfile loadProfile = new LoadProfile(RequestMix.CREATE, 2, 8, 0, 16, 20, 0.1, 0.2);
        Scale scale = new Scale(loadProfile, 20, 1, 20, 2, 1);
        try (BenchCluster benchCluster = new ZooKeeperSystem().start(folder, 1)) {
            benchCluster.fill(loadProfile);
            for (RequestMix workload : List.of(RequestMix.CREATE, RequestMix.UPDATE, RequestMix.STALE_GET)) {
                List<BenchConnection> benchConnections = benchCluster.connect(2, 16);
                LoadResult loadResult = LoadGenerator.run(loadProfile.of(workload), benchConnections);
                assertThat(loadResult.answers()).as(workload.label()).isPositive();
                assertThat(loadResult.errors()).as(workload.label()).isZero();
                benchConnections.forEach(BenchConnection::close);
            }
            for (Trial trial : List.of(new NodeWatchTrial(true), new NodeWatchTrial(false), new SessionStormTrial())) {
                assertThat(trial.run(benchCluster, scale))
                        .as(trial.label())
                        .extracting(Measurement::value)
                        .allMatch(value -> value >= 0);
            }
        }
    }
}
