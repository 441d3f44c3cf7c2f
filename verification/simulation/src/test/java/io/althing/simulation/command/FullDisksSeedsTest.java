package io.althing.simulation.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.simulation.Simulation;
import io.althing.simulation.run.TraceListener;
import io.althing.simulation.script.ScriptText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Repeats the script in which all disks are full, with other seeds, cluster sizes and networks.
@Tag("thorough")
class FullDisksSeedsTest {
    private static final int SEEDS = 30 * Integer.getInteger("althing.effort", 1);

    @Test
    void aClusterWithFullDisksAlwaysBecomesWritable() throws IOException {
        SilentLogs.disable();
        String script = Files.readString(Path.of("src/test/scripts/all-disks-are-full.script"));
        for (int seed = 1; seed <= SEEDS; seed++) {
            String variant = script.replace("seed 1\n", "seed " + seed + "\n")
                    .replace("members 3", "members " + (1 + 2 * (seed % 3)))
                    .replace("link-loss 0.0", "link-loss " + seed % 2 * 0.02);
            assertThat(Simulation.run(ScriptText.parse(variant), TraceListener.NONE)
                            .failure())
                    .as(variant)
                    .isNull();
        }
    }
}
