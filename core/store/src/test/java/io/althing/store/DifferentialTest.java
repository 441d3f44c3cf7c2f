package io.althing.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.engine.CrashableDirectory;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Drives the store and the [ReferenceStore] with the same random commands, over both engines.
class DifferentialTest {
    private static final int OPERATIONS = 10_000 * Integer.getInteger("althing.effort", 1);
    private static final long SEED = 20_261_120;

    @Test
    void bothEnginesMatchTheModelThroughCrashesWithTheSameHashAndCharges(@TempDir Path directory) {
        var inMemory = new DifferentialRun(CrashableDirectory.memory(), SEED, 1, OPERATIONS);
        var onRocksDb = new DifferentialRun(CrashableDirectory.rocksDb(directory), SEED, 2, OPERATIONS);
        assertThat(onRocksDb.run()).isEqualTo(inMemory.run());
        assertThat(onRocksDb.steps).isEqualTo(inMemory.steps);
    }

    @Test
    void moreSeeds() {
        for (long seed = 1; seed <= 10; seed++) {
            new DifferentialRun(CrashableDirectory.memory(), seed, seed + 100, 3_000).run();
        }
    }
}
