package io.althing.chaos.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The samples of a series are numbered from -40 to 119, so the warm-up ends at sample 40.
class TrendTest {
    private final Random random = new Random(1);

    private static boolean hasTrend(Measure measure, IntToDoubleFunction series) {
        List<Double> samples =
                IntStream.range(-40, 120).mapToDouble(series).boxed().toList();
        return Trend.of(measure, samples).orElseThrow().exceedsTolerance();
    }

    /// Returns noise of up to 1, with a spike of 50 in every fifth sample on average.
    private double noise() {
        return random.nextDouble() + (random.nextInt(5) == 0 ? 50 : 0);
    }

    @Test
    void noiseAndSpikesAreNoTrend() {
        for (int run = 0; run < 100; run++) {
            assertThat(hasTrend(Measure.HEAP, _ -> 30 + noise())).isFalse();
        }
    }

    @Test
    void aLeakOfTenMegabytesAnHourIsFoundBelowTheNoise() {
        for (int run = 0; run < 100; run++) {
            assertThat(hasTrend(Measure.HEAP, i -> 30 + i / 12.0 + noise())).isTrue();
        }
    }

    @Test
    void growthDuringTheWarmUpIsNoTrend() {
        assertThat(hasTrend(Measure.HEAP, i -> 10 + Math.min(i, 40))).isFalse();
        assertThat(hasTrend(Measure.HEAP, i -> 50 - 40 * Math.exp(-i / 20.0))).isFalse();
    }

    @Test
    void aSawIsNoTrendWhateverItsPeriodAndPhase() {
        for (int period = 2; period < 200; period++) {
            for (int phase = 0; phase < period; phase++) {
                int length = period;
                int shift = phase;
                assertThat(hasTrend(Measure.DISK, i -> 10 + 8.0 * ((i + shift) % length) / length))
                        .isFalse();
            }
        }
    }

    @Test
    void aLeakIsFoundBelowASaw() {
        assertThat(hasTrend(Measure.STORE_FILES, i -> i % 8 + i / 3.0)).isTrue();
    }

    @Test
    void theThreadsOfALeaderAreNoTrendUnlessTheyStay() {
        assertThat(hasTrend(Measure.THREADS, i -> i / 4 % 3 == 0 ? 70 : 40)).isFalse();
        assertThat(hasTrend(Measure.THREADS, i -> (i / 4 % 3 == 0 ? 70 : 40) + 2 * Math.floorDiv(i, 12)))
                .isTrue();
    }

    @Test
    void oneStepIsNoTrendUnlessItIsLarge() {
        assertThat(hasTrend(Measure.THREADS, i -> i < 75 ? 40 : 56)).isFalse();
        assertThat(hasTrend(Measure.THREADS, i -> i < 100 ? 40 : 100)).isTrue();
    }

    @Test
    void aLeakThatBeginsLateIsFound() {
        assertThat(hasTrend(Measure.OPEN_FILES, i -> 100 + 3 * Math.max(0, i - 80)))
                .isTrue();
    }

    @Test
    void onlyAFallingRateIsATrend() {
        assertThat(hasTrend(Measure.RATE, i -> 20 - i / 8.0)).isTrue();
        assertThat(hasTrend(Measure.RATE, i -> 5 + i / 8.0)).isFalse();
        assertThat(hasTrend(Measure.RATE, i -> i % 2 == 0 ? 20 : 20 - i / 8.0)).isFalse();
    }

    @Test
    void otherWorkOnTheMachineIsNoTrendButASteadySlowdownIs() {
        assertThat(hasTrend(Measure.P99, i -> i < 70 ? 40 : 600)).isFalse();
        assertThat(hasTrend(Measure.P99, i -> 40 * Math.pow(1.04, i))).isTrue();
    }

    @Test
    void aFewSamplesHaveNoResult() {
        assertThat(Trend.of(Measure.HEAP, List.of(1.0, 20.0, 300.0))).isEmpty();
    }
}
