package io.althing.simulation.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.tasks.simulation.ReferenceRun;
import io.althing.simulation.Simulation;
import io.althing.simulation.run.TraceListener;
import io.althing.simulation.script.ScriptText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Actors in a small cluster whose leader is cut off for a while, and references among processes.
class TasksWorkloadTest {
    private static final int RUNS_PER_SEED = 100;

    @ParameterizedTest
    @ValueSource(longs = {2})
    void noActorLivesTwice(long seed) throws IOException {
        String script = Files.readString(Path.of("src/test/scripts/a-leader-falls.script"))
                .replace("\nseed 1\n", "\nseed " + seed + "\ntaskHosts 5\n")
                .replace("controllers false", "controllers true")
                .replace("clients 3\nlockers 1\nwatchers 1", "clients 1\nlockers 0\nwatchers 0");
        assertThat(script).contains("taskHosts");

        assertThat(Simulation.run(ScriptText.parse(script), TraceListener.NONE).failure())
                .isNull();
    }

    @ParameterizedTest
    @ValueSource(longs = {1})
    void noObjectIsFreedEarlyOrLeftBehind(long seed) {
        for (int run = 0; run < RUNS_PER_SEED; run++) {
            assertThat(ReferenceRun.run(seed * RUNS_PER_SEED + run)).isPositive();
        }
    }
}
