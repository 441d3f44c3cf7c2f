package io.althing.store.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

class RocksDbMemoryTest {
    private static final int ROWS = 4_000;

    private record Space(long memoryBytes) implements EngineSpace {}

    @TempDir
    Path directory;

    private static byte[] row(int number) {
        return ByteBuffer.allocate(1_000).putInt(996, number).array();
    }

    /// An upgrade of RocksDB could break the call of its C API.
    @Test
    @EnabledOnOs(OS.LINUX)
    void aShortBudgetLimitsTheIndexesAndTheCacheCanBeEmptied() throws RocksDBException {
        NativeLibrary.load();
        try (var ours = new RocksDbOptions(new Space(5 << 20));
                var options = new Options(ours.database, ours.column).setCreateIfMissing(true);
                var database = RocksDB.open(options, directory.toString())) {
            for (int i = 0; i < ROWS; i++) {
                database.put(row(i), row(i));
            }
            database.compactRange();
            for (int round = 0; round < 2; round++) {
                for (int i = 0; i < ROWS; i++) {
                    assertThat(database.get(row(i))).isEqualTo(row(i));
                }
                assertThat(database.getLongProperty("rocksdb.estimate-table-readers-mem"))
                        .isLessThan(100_000);
                assertThat(database.getLongProperty("rocksdb.block-cache-usage"))
                        .isBetween(3L << 19, 2L << 20);
                ours.emptyCache();
                assertThat(database.getLongProperty("rocksdb.block-cache-usage"))
                        .isLessThan(1 << 20);
            }
        }
    }

    @Test
    void filesStayReadableWhenTheBudgetChanges() {
        long[] budgets = {1L << 30, 5 << 20, 1L << 30};
        for (int start = 0; start < budgets.length; start++) {
            try (var engine = new RocksDbDirectory(directory, new Space(budgets[start])).openEngine()) {
                var batch = engine.newBatch();
                batch.put(Column.INDEX, row(start), row(start));
                engine.write(batch);
                engine.releaseMemory();
                for (int i = 0; i <= start; i++) {
                    assertThat(engine.get(Column.INDEX, row(i))).isEqualTo(row(i));
                }
                engine.crash();
            }
        }
    }
}
