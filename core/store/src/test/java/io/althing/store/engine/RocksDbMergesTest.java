package io.althing.store.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

/// Frees the space of deleted rows with much less space than the store's size.
class RocksDbMergesTest {
    private static final long FILE_BYTES = 256 << 10;
    private static final int VALUE_BYTES = 8 << 10;
    private static final int ROWS = 1_280;

    /// The space that the reserve file gives, which is less than a fifth of the rows.
    private static final long SPACE_BYTES = 7 * FILE_BYTES;

    private static final class Space implements EngineSpace {
        volatile long mergeSpaceBytes = Long.MAX_VALUE / 8;
        volatile long reserveBytes = Long.MAX_VALUE / 8;

        @Override
        public long fileBytes() {
            return FILE_BYTES;
        }

        @Override
        public long mergeSpaceBytes() {
            return mergeSpaceBytes;
        }

        @Override
        public boolean withReserve(LongPredicate work) {
            return work.test(reserveBytes);
        }
    }

    /// RocksDB's manifest and log are kept after a failure, because they show which merges have run.
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private final Space space = new Space();
    private final Random random = new Random(81);
    private final TreeSet<Integer> model = new TreeSet<>();
    private RocksDbEngine engine;

    @BeforeEach
    void open() {
        engine = new RocksDbDirectory(directory, space).openEngine();
    }

    @AfterEach
    void close() {
        engine.close();
    }

    private static byte[] key(int row) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(row).array();
    }

    private void put(int from, int to) {
        byte[] value = new byte[VALUE_BYTES];
        for (int row = from; row < to; row++) {
            random.nextBytes(value);
            Engine.Batch batch = engine.newBatch();
            batch.put(Column.CHANGES, key(row), value);
            engine.write(batch);
            model.add(row);
        }
    }

    private void delete(IntPredicate which) {
        Engine.Batch batch = engine.newBatch();
        model.stream().filter(which::test).forEach(row -> batch.delete(Column.CHANGES, key(row)));
        engine.write(batch);
        model.removeIf(which::test);
    }

    private void fillDisk(long reserveBytes) {
        space.mergeSpaceBytes = 0;
        space.reserveBytes = reserveBytes;
        engine.flush();
    }

    private double fileBytesPerRowByte() throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("engine"))) {
            long bytes = files.filter(file -> file.toString().endsWith(".sst"))
                    .mapToLong(file -> file.toFile().length())
                    .sum();
            return (double) bytes / model.size() / VALUE_BYTES;
        }
    }

    private void assertRowsSurviveACrash() {
        engine.crash();
        open();
        List<Integer> rows = new ArrayList<>();
        try (Engine.Cursor cursor = engine.scan(Column.CHANGES, key(0), null)) {
            while (cursor.next()) {
                rows.add(ByteBuffer.wrap(cursor.key()).getInt());
            }
        }
        assertThat(rows).isEqualTo(List.copyOf(model));
    }

    @Test
    void deletedRowsInAllFilesAreFreedInSteps() throws IOException {
        put(0, ROWS);
        engine.defragment();
        fillDisk(SPACE_BYTES);
        delete(row -> row % 4 == 0);
        try (var _ = engine.checkpoint()) {
            assertThat(engine.defragment())
                    .as("a checkpoint keeps the old files")
                    .isFalse();
        }

        assertThat(engine.defragment()).isTrue();
        assertThat(fileBytesPerRowByte()).isLessThan(1.05);
        assertRowsSurviveACrash();
    }

    @Test
    void filesThatWereNeverMergedAreFreedInSteps() throws IOException {
        fillDisk(SPACE_BYTES);
        put(0, ROWS);
        delete(row -> row % 4 == 0);

        assertThat(engine.defragment()).isTrue();
        assertThat(fileBytesPerRowByte()).isLessThan(1.05);
        assertRowsSurviveACrash();
    }

    @Test
    void deadFilesAreDeletedWithoutAnySpace() throws IOException {
        put(0, ROWS);
        engine.defragment();
        fillDisk(0);
        delete(row -> row < ROWS / 2);

        assertThat(engine.defragment()).isFalse();
        assertThat(fileBytesPerRowByte()).isLessThan(1.15);
        assertRowsSurviveACrash();
    }

    /// The deletions are still in memory, so the search for dead files flushes them after its scan.
    /// RocksDB then moves their small file down at once, but has no space to merge it with the rows.
    @Test
    @Tag("extended")
    void deadFilesAreDeletedAlthoughAMergeMovesTheirDeletions() throws RocksDBException {
        var families = new ArrayList<ColumnFamilyHandle>();
        try (var options = new RocksDbOptions(space);
                var writes = new WriteOptions().setDisableWAL(true);
                var database = RocksDB.open(
                        options.database.setCreateIfMissing(true),
                        directory.resolve("other").toString(),
                        List.of(new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, options.changes)),
                        families)) {
            var merges = new RocksDbMerges(database, families, options, space);
            byte[] value = new byte[VALUE_BYTES];
            for (int row = 0; row < ROWS; row++) {
                random.nextBytes(value);
                database.put(writes, key(row), value);
            }
            assertThat(merges.reclaim(false)).isTrue();
            space.mergeSpaceBytes = FILE_BYTES / 8;
            space.reserveBytes = 0;
            merges.adapt();
            for (int row = 0; row < ROWS / 2; row++) {
                database.delete(writes, key(row));
            }

            merges.reclaim(false);

            assertThat((double) options.files.getTotalSize() / (ROWS / 2) / VALUE_BYTES)
                    .isLessThan(1.15);
        }
    }

    @Test
    @Tag("extended")
    void noRowIsLostOrReturnsWhateverTheSpace() {
        for (int round = 0; round < 12; round++) {
            space.mergeSpaceBytes = random.nextBoolean() ? 0 : Long.MAX_VALUE / 8;
            int first = random.nextInt(400);
            put(first, first + random.nextInt(120));
            fillDisk(random.nextInt(8) * FILE_BYTES);
            int from = random.nextInt(400);
            int to = from + random.nextInt(200);
            int step = 1 + random.nextInt(2);
            delete(row -> row >= from && row < to && row % step == 0);
            engine.defragment();
            assertRowsSurviveACrash();
        }
    }
}
