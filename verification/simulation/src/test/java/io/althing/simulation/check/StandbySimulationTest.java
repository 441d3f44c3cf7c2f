package io.althing.simulation.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.althing.feature.coordination.simulation.StandbySimulation;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs a few seeds of `./althing sim standby`.
class StandbySimulationTest {

    private static final int SEEDS = 4 * Integer.getInteger("althing.effort", 1);

    @Test
    @Tag("extended")
    void noTokenOrIdRepeatsThroughSwitchesAndPromotionsUnderFaults() {
        List<StandbySimulation.Result> results = new ArrayList<>();
        for (long seed = 1; seed <= SEEDS; seed++) {
            long current = seed;
            assertThatCode(() -> results.add(run(current)))
                    .as("./althing sim standby --seed %d", seed)
                    .doesNotThrowAnyException();
        }

        assertThat(results)
                .anyMatch(result -> result.switches() > 0)
                .anyMatch(result -> result.promotionsWithLoss() > 0)
                .allMatch(result -> result.numbers() > 0);
    }

    /// Runs one seed. [ModuleMutantsTest] also calls this, with a deliberate bug in the code.
    StandbySimulation.Result run(long seed) {
        return StandbySimulation.run(seed, false);
    }

    @Test
    @Tag("extended")
    void noSideLosesAWriteWhenAnotherComesBackEmptyOlderOrAsAnotherCluster() {
        assertThat(runWithSideFaults(1).sideFaults()).isPositive();
    }

    @Test
    @Tag("thorough")
    void noSideLosesAWriteInManySeeds() {
        long stops = 0;
        List<String> failures = new ArrayList<>();
        for (long seed = Long.getLong("standby.from", 1); seed <= Long.getLong("standby.to", 300); seed++) {
            try {
                // Only the run without side faults can tell that a standby has stopped without a cause.
                run(seed);
                stops += runWithSideFaults(seed).stops();
            } catch (AssertionError e) {
                failures.add("./althing sim standby --seed " + seed + ": " + e.getMessage());
            }
        }
        assertThat(failures).isEmpty();
        assertThat(stops).isPositive();
    }

    /// Runs one seed, also for [ModuleMutantsTest].
    StandbySimulation.Result runWithSideFaults(long seed) {
        return StandbySimulation.run(seed, true);
    }
}
