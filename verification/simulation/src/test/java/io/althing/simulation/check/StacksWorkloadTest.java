package io.althing.simulation.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.simulation.Simulation;
import io.althing.simulation.run.TraceListener;
import io.althing.simulation.script.ScriptText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Clients of a stack in a small cluster whose leader is cut off for a while.
class StacksWorkloadTest {
    @ParameterizedTest
    @ValueSource(longs = {1})
    void onlyHoldersWriteAndNoResourceIsForgotten(long seed) throws IOException {
        String script = Files.readString(Path.of("src/test/scripts/a-leader-falls.script"))
                .replace("\nseed 1\n", "\nseed " + seed + "\nstackClients 4\n")
                .replace("controllers false", "controllers true")
                .replace("clients 3\nlockers 1\nwatchers 1", "clients 1\nlockers 0\nwatchers 0");
        assertThat(script).contains("stackClients");

        assertThat(Simulation.run(ScriptText.parse(script), TraceListener.NONE).failure())
                .isNull();
    }
}
