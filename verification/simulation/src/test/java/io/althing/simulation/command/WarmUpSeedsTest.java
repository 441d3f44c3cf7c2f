package io.althing.simulation.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.simulation.patch.SharedPatchCompiler;
import io.althing.simulation.run.SimulationResult;
import io.althing.simulation.run.SimulationRunner;
import io.althing.simulation.run.TraceListener;
import io.althing.simulation.script.SimConditions;
import io.althing.simulation.script.SimulationScript;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs clusters whose members warm up after each start. The simulator's checks of safety and of
/// progress apply as in any other run.
@Tag("extended")
class WarmUpSeedsTest {
    private static final int RUNS_MIN = 3 * Integer.getInteger("althing.effort", 1);
    private static final int RUNS_MAX = RUNS_MIN + 100;

    @Test
    void clustersStaySafeAndAvailableWhileMembersYield() {
        SilentLogs.disable();
        SimulationRunner runner = SharedPatchCompiler.INSTANCE.runner();
        Set<String> marks = new HashSet<>();
        int runs = 0;
        for (long seed = SimulationScript.FIRST_WARM_UP_SEED;
                runs < RUNS_MIN || runs < RUNS_MAX && !marks.contains("election-yielded");
                seed++) {
            SimConditions conditions = SimulationScript.draw(seed).simConditions();
            if (conditions.warmUpMillis() > 0 && conditions.members() > 1) {
                SimulationResult result = runner.run(runner.script(seed), TraceListener.NONE);
                assertThat(result.failure())
                        .as("trace it: ./althing sim --seed %d --trace", seed)
                        .isNull();
                marks.addAll(result.marks().keySet());
                runs++;
            }
        }
        assertThat(marks).contains("election-yielded");
    }
}
