package io.althing.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.bench.harness.Figures;
import io.althing.bench.harness.Figures.Better;
import io.althing.bench.report.FigureChange.Verdict;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BuildComparisonTest {
    private static double[] numbers(String words) {
        return Arrays.stream(words.split(" ", -1))
                .mapToDouble(Double::parseDouble)
                .toArray();
    }

    @ParameterizedTest
    @CsvSource({
        "HIGHER, 80 81 79 80, 100 100 100 100, REGRESSION",
        "LOWER, 80 81 79 80, 100 100 100 100, BETTER",
        "LOWER, 120 121 119 120, 100 100 100 100, REGRESSION",
        "HIGHER, 95 96 94 95, 100 100 100 100, WORSE",
        "HIGHER, 99 101 98 102, 100 100 100 100, NOISE",
        "HIGHER, 50 120 60 110, 100 100 100 100, UNCLEAR",
        // The machine's speed varies far more than the builds differ.
        "HIGHER, 80 41 158 20, 100 50 200 25, REGRESSION",
        "NEITHER, 80 81 79 80, 100 100 100 100, NOT_JUDGED",
        "HIGHER, 80 NaN 79 80, 100 100 100 100, ABSENT",
        "LOWER, 0 0 0 0, 0 0 0 0, NOISE",
        "LOWER, 5 900 30 1, 0 0 0 0, REGRESSION",
        "LOWER, 0 900 0 0, 0 0 0 0, UNCLEAR",
        "HIGHER, 0 0 0 0, 100 101 99 100, REGRESSION"
    })
    void aChangeIsJudgedByItsNoiseAndTheThreshold(Better better, String ours, String theirs, Verdict expected) {
        assertThat(new FigureChange(better, numbers(ours), numbers(theirs)).verdict(0.1))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 4, 6, 20})
    void equalBuildsSeemToDifferInOneOfTwentyComparisons(int rounds) {
        var random = new Random(rounds);
        long differing = IntStream.range(0, 4_000)
                .mapToObj(_ -> new FigureChange(Better.HIGHER, noisy(random, rounds), noisy(random, rounds)).ratio())
                .filter(ratio -> ratio.low() > 1 || ratio.high() < 1)
                .count();
        assertThat(differing).isBetween(150L, 250L);
    }

    private static double[] noisy(Random random, int rounds) {
        return DoubleStream.generate(() -> 1_000 * Math.exp(0.1 * random.nextGaussian()))
                .limit(rounds)
                .toArray();
    }

    @Test
    void theBuildsSwapPlacesAndTheWarmUpIsIgnored() {
        List<String> order = BuildComparison.order(2);
        assertThat(order)
                .containsExactly(
                        BuildComparison.WARM_UP,
                        BuildComparison.THIS_BUILD,
                        BuildComparison.OTHER_BUILD,
                        BuildComparison.OTHER_BUILD,
                        BuildComparison.THIS_BUILD);
        var comparison = new BuildComparison("main", 10);
        double[] rates = {1, 500, 1_000, 1_000, 510};
        for (int i = 0; i < rates.length; i++) {
            comparison.add(
                    "put", order.get(i), new Figures().higher("rate", rates[i]).lower("errors", 0));
        }
        assertThat(comparison.hasRegression()).isTrue();
        assertThat(comparison.markdown())
                .contains("| rate | 505 | 1,000 | 0.50 | 0.50 to 0.51 | 0.45 to 0.57 | **regression** |")
                .contains("Regression: in 1 of 2 figures, this build is worse than main by more than 10 %");
    }
}
