package io.althing.bench.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.bench.load.BenchConnection;
import io.althing.bench.load.LoadGenerator;
import io.althing.bench.load.LoadProfile;
import io.althing.bench.load.LoadResult;
import io.althing.bench.load.RequestMix;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A real process under a short real load.
@Tag("thorough")
class NullSystemTest {
    @TempDir
    Path folder;

    @Test
    void responsesAndResourcesAreCounted() throws IOException {
        LoadProfile loadProfile = new LoadProfile(RequestMix.MIXED_50, 2, 8, 0, 16, 1_000, 0.1, 1);
        List<ProcessUsage> usage = new ArrayList<>();
        try (BenchCluster benchCluster = new NullSystem().start(folder, 1)) {
            List<BenchConnection> benchConnections =
                    benchCluster.connect(loadProfile.connections(), loadProfile.valueBytes());
            LoadGenerator.fill(loadProfile, benchConnections);
            LoadResult loadResult =
                    LoadGenerator.run(loadProfile, benchConnections, new LoadGenerator.MeasurementListener() {
                        @Override
                        public void begins() {
                            usage.add(usage(benchCluster));
                        }

                        @Override
                        public boolean hasResults() {
                            // A few responses may take less than one tick of the processor's clock.
                            long beforeNanos = usage.getFirst().cpuNanos();
                            return usage(benchCluster).cpuNanos() > beforeNanos;
                        }

                        @Override
                        public void ends() {
                            usage.add(usage(benchCluster));
                        }
                    });
            benchConnections.forEach(BenchConnection::close);
            assertThat(loadResult.answers()).isPositive();
            assertThat(loadResult.errors()).isZero();
            ProcessUsage taken = usage.getLast().since(usage.getFirst());
            assertThat(taken.cpuNanos()).isPositive();
            assertThat(taken.residentBytes()).isGreaterThan(1 << 20);
        }
    }

    private static ProcessUsage usage(BenchCluster benchCluster) {
        try {
            return benchCluster.usage();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
