package io.althing.simulation.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.simulation.Simulation;
import io.althing.simulation.run.SimulationResult;
import io.althing.simulation.run.TraceListener;
import io.althing.simulation.script.ScriptText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Clients of the Kubernetes API in a small cluster whose leader is cut off for a while.
@Tag("extended")
class KubernetesApiWorkloadTest {
    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void writesListsAndWatchesDoWhatTheModelSays(long seed) throws IOException {
        String script = Files.readString(Path.of("src/test/scripts/a-leader-falls.script"))
                .replace("\nseed 1\n", "\nseed " + seed + "\nkubernetesClients 4\n")
                .replace("controllers false", "controllers true")
                .replace("clients 3\nlockers 1\nwatchers 1", "clients 1\nlockers 0\nwatchers 0");
        SimulationResult result = Simulation.run(ScriptText.parse(script), TraceListener.NONE);
        assertThat(result.failure()).isNull();
        assertThat(result.operations()).isGreaterThan(300);
    }
}
