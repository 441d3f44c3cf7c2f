package io.althing.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.bench.harness.Figures;
import io.althing.bench.harness.LoadSettings;
import io.althing.bench.harness.Turn;
import io.althing.bench.load.Benchmarks;
import io.althing.bench.system.PeerSystems;
import io.althing.testkit.process.ForeignPrograms;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class RedisComparisonsTest {
    @TempDir
    Path folder;

    @BeforeEach
    void needsTheServer() {
        ForeignPrograms.find("valkey-server");
    }

    @Test
    @Tag("thorough")
    void aFailoverGivesALockAndAnIdTwiceOnlyOnRedis() throws Exception {
        var observed = FailoverComparison.observe(folder, System.out::println);

        assertThat(observed.getFirst())
                .isEqualTo(new FailoverComparison.Observed(List.of("A", "B"), List.of("1", "2", "2")));
        assertThat(observed.getLast()).isEqualTo(new FailoverComparison.Observed(List.of("B"), List.of("1", "2")));
    }

    @Test
    void redlockIsMeasured() throws Exception {
        var redis = new PeerSystems(Path.of("../..")).named("redis");

        Figures figures = Turn.run(
                redis, Benchmarks.named("redis-lock"), LoadSettings.of("--outstanding 2 --warm-up 0 --seconds 0.1"));

        assertThat(figures.get("requests/s")).isPositive();
        assertThat(figures.get("failures")).isZero();
    }
}
