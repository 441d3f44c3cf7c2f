package io.althing.node.maintenance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.althing.store.data.KeyspaceUsage;
import java.time.Duration;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Each test describes the sizes of etcd's keys as functions of the minute.
class SpaceForecastTest {
    private static final long QUOTA = 10_000;
    private static final double NEVER = Double.POSITIVE_INFINITY;
    private static final CompactionPolicy OFF = new CompactionPolicy.Off();

    /// Returns the forecast, in minutes, that is made in each of the first 600 minutes.
    private static double[] forecasts(CompactionPolicy policy, IntToLongFunction live, IntToLongFunction old) {
        var forecast = new SpaceForecast(policy);
        return IntStream.range(0, 600)
                .mapToObj(at -> new KeyspaceUsage(0, "etcd", 1, live.applyAsLong(at), old.applyAsLong(at), 0))
                .mapToDouble(usage -> forecast.update(usage, QUOTA) / 60)
                .toArray();
    }

    @Test
    void slowGrowthIsForecastOnceItHasLastedForHours() {
        double[] minutes = forecasts(OFF, at -> 2L * at, _ -> 0);

        assertThat(minutes[278]).isEqualTo(NEVER);
        assertThat(minutes[500]).isCloseTo(4500, within(0.01));
    }

    @Test
    void aFastLeakIsForecastAfterTwentyMinutes() {
        assertThat(forecasts(OFF, at -> 100L * at, _ -> 0)[20]).isCloseTo(80, within(0.01));
    }

    @Test
    void oneImportIsNoGrowthWheneverItHappens() {
        for (int start : new int[] {0, 3, 17, 300}) {
            assertThat(forecasts(OFF, at -> 1500L * Math.clamp(at - start, 0, 5), _ -> 0))
                    .containsOnly(NEVER);
        }
    }

    @Test
    void aHistoryThatIsCompactedEveryHourIsNoGrowth() {
        assertThat(forecasts(OFF, _ -> 100, at -> 70L * (at < 66 ? at : 60 + at % 66)))
                .containsOnly(NEVER);
    }

    @Test
    void aHistoryIsGrowthOnlyIfItFillsTheQuotaBeforeItsRetentionEnds() {
        var day = new CompactionPolicy.Periodic(Duration.ofDays(1));

        assertThat(forecasts(OFF, _ -> 0, at -> 4L * at)[500]).isCloseTo(2000, within(0.01));
        assertThat(forecasts(day, _ -> 0, at -> 4L * at)).containsOnly(NEVER);
        assertThat(forecasts(day, _ -> 0, at -> 10L * at)[500]).isCloseTo(500, within(0.01));
    }

    @Test
    void aDiskIsFullWhenOnlyItsReserveIsFree() {
        var forecast = new SpaceForecast(OFF);
        double seconds = NEVER;
        for (int at = 0; at <= 300; at++) {
            seconds = forecast.update(new DiskSpaceMonitor.DiskSpace("data", 10_000 - 10 * at, 10_000));
        }

        assertThat(seconds / 60).isCloseTo(600, within(0.01));
    }
}
