package io.althing.simulation.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.keys.simulation.StepRun;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Atomic steps of competing consumers, with killed leaders, paused consumers and lost responses.
@Tag("extended")
class StepRunTest {
    @ParameterizedTest
    @ValueSource(longs = 2)
    void eachOrderHasExactlyOneEffectOfEachKind(long seed) {
        assertThat(StepRun.run(seed)).containsKey("steps committed");
    }

    @ParameterizedTest
    @ValueSource(longs = 1)
    void noCommandOfAnOperatorDoublesAnEffect(long seed) {
        assertThat(StepRun.runWithOperator(seed)).containsKeys("steps committed", "commands of the operator");
    }

    @Test
    @Tag("thorough")
    void noCommandOfAnOperatorDoublesAnEffectInManyRuns() {
        LongStream.rangeClosed(2, 30).forEach(StepRun::runWithOperator);
    }

    @Test
    @Tag("thorough")
    void theFaultsReachEachConditionInManyRuns() {
        var seen = new TreeSet<String>();
        LongStream.rangeClosed(1, 60)
                .forEach(seed -> seen.addAll(StepRun.run(seed).keySet()));

        assertThat(seen)
                .contains(
                        "leaders killed",
                        "consumers killed",
                        "commits repeated after a lost response",
                        "steps refused with HANDLE_EXPIRED",
                        "steps refused with NOT_HELD",
                        "steps refused with KEY_CHANGED");
    }
}
