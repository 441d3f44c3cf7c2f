package io.althing.format.bolt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BoltRoundTripTest {
    private static final int SEEDS = 4 * Integer.getInteger("althing.effort", 1);

    @TempDir
    Path root;

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static TreeMap<byte[], byte[]> sorted() {
        return new TreeMap<>(Arrays::compareUnsigned);
    }

    private Path write(int pageBytes, TreeMap<byte[], TreeMap<byte[], byte[]>> buckets) throws IOException {
        Path file = root.resolve("db");
        Files.deleteIfExists(file);
        try (BoltWriter out = BoltWriter.create(file, pageBytes)) {
            for (var bucket : buckets.entrySet()) {
                out.bucket(bucket.getKey());
                for (var each : bucket.getValue().entrySet()) {
                    out.put(each.getKey(), each.getValue());
                }
            }
            out.finish();
        }
        return file;
    }

    private static void assertContent(Path path, TreeMap<byte[], TreeMap<byte[], byte[]>> buckets) throws IOException {
        try (BoltFile file = BoltFile.open(path)) {
            BoltCursor names = file.root().cursor();
            for (var bucket : buckets.entrySet()) {
                assertThat(names.next()).isTrue();
                assertThat(names.key()).isEqualTo(bucket.getKey());
                assertThat(names.isBucket()).isTrue();
                BoltCursor boltCursor = names.bucket().cursor();
                for (var each : bucket.getValue().entrySet()) {
                    assertThat(boltCursor.next()).isTrue();
                    assertThat(boltCursor.key()).isEqualTo(each.getKey());
                    assertThat(boltCursor.value()).isEqualTo(each.getValue());
                    assertThat(boltCursor.isBucket()).isFalse();
                }
                assertThat(boltCursor.next()).isFalse();
            }
            assertThat(names.next()).isFalse();
        }
    }

    /// Every page in use belongs to exactly one tree, and every branch has several children, as
    /// bbolt cannot delete from one with a single child.
    private static void assertValid(Path path) throws IOException {
        try (BoltFile file = BoltFile.open(path)) {
            BitSet visited = file.newVisitedSet();
            ByteBuffer meta = ByteBuffer.wrap(Files.readAllBytes(path)).order(ByteOrder.LITTLE_ENDIAN);
            long freelist = meta.getLong(PageLayout.PAGE_HEADER_BYTES + 32);
            assertThat(meta.getShort((int) freelist * file.pageBytes() + PageLayout.KIND_AT))
                    .isEqualTo((short) PageLayout.FREELIST);
            checkTree(file, meta.getLong(PageLayout.PAGE_HEADER_BYTES + 16), visited);
            BoltCursor names = file.root().cursor();
            while (names.next()) {
                checkTree(
                        file,
                        ByteBuffer.wrap(names.value())
                                .order(ByteOrder.LITTLE_ENDIAN)
                                .getLong(),
                        visited);
            }
            long pages = file.sizeBytes() / file.pageBytes();
            visited.set(0, 2);
            visited.set((int) freelist);
            assertThat(visited.cardinality()).isEqualTo((int) pages);
            assertThat(Files.size(path)).isEqualTo(file.sizeBytes());
        }
    }

    private static void checkTree(BoltFile file, long number, BitSet visited) throws IOException {
        TreePage treePage = file.page(number, visited);
        if (!treePage.isLeaf()) {
            assertThat(treePage.count()).isGreaterThan(1);
            for (int i = 0; i < treePage.count(); i++) {
                checkTree(file, treePage.child(i), visited);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1024, 4096, 16384, 65536})
    void readingReturnsWhatWasWritten(int pageBytes) throws IOException {
        for (long seed = 1; seed <= SEEDS; seed++) {
            Random random = new Random(seed);
            TreeMap<byte[], TreeMap<byte[], byte[]>> buckets = sorted2();
            for (int b = random.nextInt(5); b >= 0; b--) {
                TreeMap<byte[], byte[]> pairs = sorted();
                int keyMax = random.nextInt(4) == 0 ? 3000 : 40;
                int valueMax = random.nextInt(4) == 0 ? 3 * pageBytes : 200;
                for (int i = random.nextInt(600); i > 0; i--) {
                    byte[] key = new byte[1 + random.nextInt(keyMax)];
                    byte[] value = new byte[random.nextInt(valueMax)];
                    random.nextBytes(key);
                    random.nextBytes(value);
                    pairs.put(key, value);
                }
                buckets.put(bytes("bucket-" + random.nextInt(100)), pairs);
            }
            Path file = write(pageBytes, buckets);
            assertContent(file, buckets);
            assertValid(file);
        }
    }

    private static TreeMap<byte[], TreeMap<byte[], byte[]>> sorted2() {
        return new TreeMap<>(Arrays::compareUnsigned);
    }

    @Test
    void treesAreValidForKeyCountsAroundPageBoundaries() throws IOException {
        // A page of 1024 bytes holds 42 leaf elements of 24 bytes, or 56 branch elements of 18
        // bytes.
        for (int count = 0; count < 42 * 60; count += count % 42 < 3 || count % 42 > 39 ? 1 : 37) {
            TreeMap<byte[], byte[]> pairs = sorted();
            for (int i = 0; i < count; i++) {
                pairs.put(new byte[] {(byte) (i >> 8), (byte) i}, bytes("value"));
            }
            TreeMap<byte[], TreeMap<byte[], byte[]>> buckets = sorted2();
            buckets.put(bytes("b"), pairs);
            Path file = write(1024, buckets);
            assertContent(file, buckets);
            assertValid(file);
        }
    }

    @Test
    void aLargeBucketHasSeveralLevels() throws IOException {
        Path path = root.resolve("db");
        try (BoltWriter out = BoltWriter.create(path, 4096)) {
            out.bucket(bytes("key"));
            for (int i = 0; i < 100_000; i++) {
                out.put(ByteBuffer.allocate(17).putLong(i).array(), bytes("value " + i));
            }
            out.finish();
        }
        assertValid(path);
        try (BoltFile file = BoltFile.open(path)) {
            BoltCursor boltCursor = file.root().bucket(bytes("key")).cursor();
            for (int i = 0; i < 100_000; i++) {
                assertThat(boltCursor.next()).isTrue();
                assertThat(new String(boltCursor.value(), StandardCharsets.UTF_8))
                        .isEqualTo("value " + i);
            }
            assertThat(boltCursor.next()).isFalse();
        }
    }

    @Test
    void aFileWithoutBucketsIsEmpty() throws IOException {
        Path path = write(4096, sorted2());
        assertValid(path);
        try (BoltFile file = BoltFile.open(path)) {
            assertThat(file.root().cursor().next()).isFalse();
            assertThat(file.root().bucket(bytes("key"))).isNull();
            assertThat(file.pageBytes()).isEqualTo(4096);
        }
    }

    @Test
    void filesAreReadableByTheirOwnerOnlyAndNeverOverwritten() throws IOException {
        Path path = write(4096, sorted2());
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
                .isEqualTo("rw-------");
        assertThatThrownBy(() -> BoltWriter.create(path, 4096)).isInstanceOf(FileAlreadyExistsException.class);
    }

    @Test
    void keysMustBeInAscendingOrder() throws IOException {
        try (BoltWriter out = BoltWriter.create(root.resolve("db"), 4096)) {
            assertThatThrownBy(() -> out.put(bytes("a"), bytes("1"))).hasMessage("bucket() must be called first");
            out.bucket(bytes("b"));
            out.put(bytes("b"), bytes("1"));
            assertThatThrownBy(() -> out.put(bytes("b"), bytes("2")))
                    .hasMessage("a key that is not greater than the one before");
            assertThatThrownBy(() -> out.put(bytes(""), bytes("2"))).hasMessage("a key of 0 bytes");
            assertThatThrownBy(() -> out.bucket(bytes("a")))
                    .hasMessage("a bucket that is not greater than the one before");
            assertThatThrownBy(() -> BoltWriter.create(root.resolve("x"), 1000))
                    .hasMessage("pages cannot have 1000 bytes");
        }
        assertThatThrownBy(() -> BoltFile.open(root.resolve("db")))
                .as("not finished")
                .isInstanceOf(BoltException.class);
    }

    @Test
    void oneValidMetaPageIsEnough() throws IOException {
        TreeMap<byte[], TreeMap<byte[], byte[]>> buckets = sorted2();
        buckets.put(bytes("b"), sorted());
        buckets.get(bytes("b")).put(bytes("k"), bytes("v"));
        for (int pageBytes : new int[] {1024, 4096, 65536}) {
            for (int broken = 0; broken < 2; broken++) {
                Path path = write(pageBytes, buckets);
                try (var channel = Files.newByteChannel(path, StandardOpenOption.WRITE)) {
                    channel.position((long) broken * pageBytes + PageLayout.PAGE_HEADER_BYTES + 20)
                            .write(ByteBuffer.wrap(new byte[] {99}));
                }
                assertContent(path, buckets);
            }
        }
    }
}
