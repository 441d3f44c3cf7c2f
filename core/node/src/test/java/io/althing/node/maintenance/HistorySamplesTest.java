package io.althing.node.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.data.KeyspaceUsage;
import io.althing.store.module.HistoryPolicy;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Runs a keyspace in which each revision supersedes one byte.
class HistorySamplesTest {
    private static final HistoryPolicy POLICY = new HistoryPolicy(Duration.ofSeconds(80), 8_000);

    private HistorySamples samples = new HistorySamples(POLICY);
    private long second;
    private long revision;
    private long compacted;

    /// Returns the bytes of history that are left after the given time.
    private long run(int seconds, long bytesPerSecond, long liveBytes, long quotaBytes) {
        for (int i = 0; i < seconds; i++) {
            revision += bytesPerSecond;
            var usage = new KeyspaceUsage(1, "feature", 1, liveBytes, revision - compacted, revision);
            samples.forgetUpTo(compacted);
            long due =
                    samples.update(Duration.ofSeconds(++second).toNanos(), revision, usage, quotaBytes, Duration.ZERO);
            compacted = Math.max(compacted, due);
        }
        return revision - compacted;
    }

    @Test
    void slowWritesAreKeptForTheRetentionAndThenEnd() {
        assertThat(run(80, 1, 0, 0)).isEqualTo(80);
        assertThat(run(1_000, 1, 0, 0)).isBetween(80L, 90L);
        assertThat(run(100, 0, 0, 0)).isZero();
    }

    @Test
    void oldVersionsEndAlthoughTheMemberRestartsMoreOftenThanTheRetention() {
        for (int restart = 0; restart < 20; restart++) {
            assertThat(run(30, 1, 0, 0)).isLessThanOrEqualTo(90);
            long wallMillis = 1_000_000 + restart * 30_000L;
            List<String> lines = samples.lines(Duration.ofSeconds(second).toNanos(), wallMillis);
            // The monotonic clock of a new process has no relation to that of the old one.
            second = 0;
            samples = new HistorySamples(POLICY);
            lines.forEach(line -> samples.restore(line, 0, wallMillis));
        }
        assertThat(revision - compacted).isBetween(80L, 90L);
    }

    @Test
    void fastWritesAreKeptUpToTheSize() {
        assertThat(run(1_000, 500, 0, 0)).isBetween(7_000L, 8_000L);
    }

    @Test
    void theLastSecondIsAlwaysKept() {
        assertThat(run(10, 50_000, 0, 0)).isEqualTo(50_000);
        assertThat(run(1, 0, 0, 0)).isZero();
    }

    @Test
    void oldVersionsGiveWayToCurrentData() {
        assertThat(run(100, 100, 13_000, 16_000)).isBetween(2_500L, 3_000L);
        assertThat(run(100, 100, 20_000, 16_000)).isBetween(800L, 1_000L);
    }
}
