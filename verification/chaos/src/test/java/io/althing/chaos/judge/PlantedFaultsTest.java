package io.althing.chaos.judge;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.simulation.patch.PatchCompiler;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class PlantedFaultsTest {
    @Test
    void everyPlantedFaultMatchesTheSourceAndCompiles() {
        assertThat(PlantedFaults.own())
                .isNotEmpty()
                .allSatisfy(patch -> assertThat(PatchCompiler.classesOf(patch, Path.of("../..")))
                        .isNotEmpty());
    }
}
