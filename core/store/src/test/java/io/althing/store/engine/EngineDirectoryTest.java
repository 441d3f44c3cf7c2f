package io.althing.store.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

class EngineDirectoryTest {
    @TempDir
    Path directory;

    @Test
    void aCheckpointBecomesTheEngineOfAnotherDirectory() {
        for (var pair : List.of(
                List.<EngineDirectory>of(new MemoryDirectory(), new MemoryDirectory()),
                List.<EngineDirectory>of(
                        new RocksDbDirectory(directory.resolve("x")), new RocksDbDirectory(directory.resolve("y"))))) {
            var source = pair.getFirst().open();
            put(source, "k", "new");
            var target = pair.getLast().open();
            put(target, "k", "old");
            put(target, "only old", "old");
            target.flush();

            var staging = pair.getLast().stage();
            copy(source, staging);
            put(source, "k", "after the checkpoint");
            try (var look = staging.open()) {
                assertThat(get(look, "k")).isEqualTo("new");
            }
            target.close();
            staging.promote();
            staging.close();

            try (var promoted = pair.getLast().open()) {
                assertThat(get(promoted, "k")).isEqualTo("new");
                assertThat(get(promoted, "only old")).isNull();
            }
            source.close();
        }
    }

    /// A batch for RocksDB begins in the heap, and moves to native memory when it becomes large.
    @Test
    void batchesOfAnySizeHaveTheSameEffectInBothEngines() {
        var random = new SplittableRandom(1);
        try (var model = new MemoryDirectory().open();
                var engine = new RocksDbDirectory(directory).open()) {
            for (int round = 0; round < 60; round++) {
                List<Engine.Batch> batches = List.of(model.newBatch(), engine.newBatch());
                for (int left = random.nextInt(40); left > 0; left--) {
                    Column column = Column.values()[random.nextInt(Column.values().length)];
                    byte[] key = {(byte) random.nextInt(8)};
                    byte[] value = new byte[random.nextInt(random.nextInt(10) == 0 ? 300_000 : 300)];
                    random.nextBytes(value);
                    int kind = random.nextInt(40);
                    for (Engine.Batch batch : batches) {
                        if (kind == 0) {
                            batch.deleteRange(column, key, new byte[] {(byte) (key[0] + 2)});
                        } else if (kind < 10) {
                            batch.delete(column, key);
                        } else {
                            batch.put(column, key, value);
                        }
                    }
                }
                model.write(batches.getFirst());
                engine.write(batches.getLast());
                for (Column column : Column.values()) {
                    for (byte key = 0; key < 8; key++) {
                        assertThat(engine.get(column, new byte[] {key})).isEqualTo(model.get(column, new byte[] {key}));
                    }
                }
            }
        }
    }

    @Test
    void anUnfinishedCopyDoesNotChangeTheEngine() {
        var home = new RocksDbDirectory(directory);
        var engine = home.open();
        put(engine, "k", "old");
        engine.flush();
        try (var staging = home.stage()) {
            staging.write("000001.sst", 0, new byte[] {1, 2, 3});
        }
        var abandoned = home.stage();
        abandoned.write("000001.sst", 0, new byte[] {1, 2, 3});
        engine.close();
        try (var again = home.open()) {
            assertThat(get(again, "k")).isEqualTo("old");
        }
        assertThat(directory.resolve("staging")).doesNotExist();
    }

    @Test
    void everyKindOfReadReportsADamagedFile() throws IOException {
        var home = new RocksDbDirectory(directory);
        try (var engine = home.open()) {
            put(engine, "k", "value");
            engine.flush();
        }
        try (Stream<Path> files = Files.walk(directory)) {
            Path table = files.filter(file -> file.toString().endsWith(".sst"))
                    .findFirst()
                    .orElseThrow();
            byte[] content = Files.readAllBytes(table);
            content[3] ^= 1;
            Files.write(table, content);
        }
        var reported = new ArrayList<EngineFailure>();
        try (var engine = new ReportingEngine(home.open());
                var cursor = engine.scan(Column.CHANGES, new byte[0], null)) {
            engine.reportTo(reported::add);

            assertThatThrownBy(() -> get(engine, "k")).isInstanceOf(EngineFailure.class);
            assertThatThrownBy(() -> engine.getAll(Column.CHANGES, List.of(new byte[] {'k'})))
                    .isInstanceOf(EngineFailure.class);
            assertThatThrownBy(cursor::next).isInstanceOf(EngineFailure.class);
        }
        assertThat(reported).hasSize(3).allMatch(EngineFailure::isDamage);
    }

    /// The directories after each step of a promotion: name and content.
    @Test
    void anInterruptedPromotionIsCompletedByTheNextOpen() throws IOException {
        var states = List.of(
                List.of("engine=old", "staging=new"),
                List.of("engine=old", "ready=new"),
                List.of("engine=old", "ready=new", "retired=older"),
                List.of("retired=old", "ready=new"),
                List.of("retired=old", "engine=new"),
                List.of("engine=new"));
        for (int i = 0; i < states.size(); i++) {
            var place = directory.resolve("state" + i);
            for (String each : states.get(i)) {
                String[] nameAndContent = each.split("=", 2);
                engineDirectory(place.resolve(nameAndContent[0]), nameAndContent[1]);
            }
            var home = new RocksDbDirectory(place);
            try (var engine = home.open()) {
                assertThat(get(engine, "k")).as("state " + i).isEqualTo(i == 0 ? "old" : "new");
            }
            try (Stream<Path> left = Files.list(place)) {
                assertThat(left.map(path -> String.valueOf(path.getFileName()))).containsExactly("engine");
            }
        }
    }

    @Test
    void fileNamesAndOffsetsOfAPeerAreNotTrusted() {
        for (EngineDirectory home : List.of(new MemoryDirectory(), new RocksDbDirectory(directory))) {
            try (var staging = home.stage()) {
                for (String name : List.of("../escape", "a/b", "", ".", "..", "/etc/x")) {
                    assertThatThrownBy(() -> staging.write(name, 0, new byte[1]))
                            .isInstanceOf(IllegalArgumentException.class);
                }
                String name = home instanceof MemoryDirectory ? MemoryDirectory.FILE : "CURRENT";
                staging.write(name, 0, new byte[2]);
                assertThatThrownBy(() -> staging.write(name, 3, new byte[1]))
                        .isInstanceOf(IllegalArgumentException.class);
            }
        }
        assertThat(directory.resolve("escape")).doesNotExist();
    }

    @Test
    void aClosedEngineWaitsForItsReaders() {
        for (EngineDirectory home : List.of(new MemoryDirectory(), new RocksDbDirectory(directory))) {
            var engine = home.open();
            engine.close();
            engine.close();
            assertThatThrownBy(() -> engine.get(Column.META, new byte[1])).isInstanceOf(EngineClosedException.class);
            assertThatThrownBy(() -> engine.scan(Column.META, new byte[1], null))
                    .isInstanceOf(EngineClosedException.class);
            assertThatThrownBy(engine::flush).isInstanceOf(EngineClosedException.class);
        }
    }

    @Test
    void aBatchOfAClosedEngineDoesNotUseItsMemory() {
        var engine = new RocksDbDirectory(directory).open();
        var batch = engine.newBatch();
        engine.close();
        assertThatThrownBy(() -> batch.put(Column.META, bytes("k"), bytes("v")))
                .isInstanceOf(EngineClosedException.class);
        assertThatThrownBy(() -> batch.delete(Column.META, bytes("k"))).isInstanceOf(EngineClosedException.class);
    }

    @Test
    void severalRowsAreReadTogether() {
        for (EngineDirectory home : List.of(new MemoryDirectory(), new RocksDbDirectory(directory))) {
            try (var engine = home.open()) {
                put(engine, "a", "1");
                put(engine, "c", "3");
                engine.flush();
                put(engine, "e", "5");
                var values = engine.getAll(Column.CHANGES, List.of(bytes("e"), bytes("b"), bytes("a")));
                assertThat(values.toArray(byte[][]::new)).isDeepEqualTo(new byte[][] {bytes("5"), null, bytes("1")});
                assertThat(engine.getAll(Column.CHANGES, List.of())).isEmpty();
            }
        }
    }

    @Test
    void aStoreOfAnotherVersionIsRefusedWithAdvice() throws IOException, RocksDBException {
        Files.createDirectories(directory.resolve("engine"));
        try (var options = new Options().setCreateIfMissing(true);
                var database = RocksDB.open(options, directory.resolve("engine").toString());
                var column = database.createColumnFamily(new ColumnFamilyDescriptor(bytes("VERSIONS")))) {
            assertThat(column.getName()).isEqualTo(bytes("VERSIONS"));
        }
        assertThatThrownBy(() -> new RocksDbDirectory(directory).open())
                .hasMessageContaining("another version of Althing wrote it")
                .hasMessageContaining("save a snapshot");
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void longReadsStopWhenTheEngineCloses() throws InterruptedException {
        var engine = new RocksDbDirectory(directory).open();
        put(engine, "k", "v");
        var held = engine.scan(Column.CHANGES, new byte[0], null);
        var closer = Thread.ofPlatform().start(engine::close);
        assertThatThrownBy(() -> {
                    while (true) {
                        try (var cursor = engine.scan(Column.CHANGES, new byte[0], null)) {
                            cursor.next();
                        }
                    }
                })
                .isInstanceOf(EngineClosedException.class);
        assertThat(closer.isAlive()).as("it waits").isTrue();
        assertThatThrownBy(held::next).isInstanceOf(EngineClosedException.class);
        held.close();
        closer.join();
    }

    private static void engineDirectory(Path place, String content) throws IOException {
        Files.createDirectories(place);
        try (var engine = RocksDbEngine.open(place, place, EngineSpace.UNLIMITED)) {
            put(engine, "k", content);
            engine.flush();
        }
    }

    private static void copy(Engine source, EngineDirectory.Staging staging) {
        try (var checkpoint = source.checkpoint()) {
            for (var file : checkpoint.files()) {
                for (long offset = 0; offset < file.sizeBytes(); ) {
                    byte[] chunk = checkpoint.read(file, offset, 100);
                    assertThat(chunk).isNotEmpty();
                    staging.write(file.name(), offset, chunk);
                    offset += chunk.length;
                }
            }
        }
    }

    private static void put(Engine engine, String key, String value) {
        var batch = engine.newBatch();
        batch.put(Column.CHANGES, key.getBytes(StandardCharsets.UTF_8), value.getBytes(StandardCharsets.UTF_8));
        engine.write(batch);
    }

    private static @Nullable String get(Engine engine, String key) {
        byte[] value = engine.get(Column.CHANGES, key.getBytes(StandardCharsets.UTF_8));
        return value == null ? null : new String(value, StandardCharsets.UTF_8);
    }
}
