package io.althing.format.bolt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Invalid files are refused quickly, and never cause other errors.
class CorruptFileTest {
    private static final int PAGE = 1024;
    private static final int ROUNDS = 1_500 * Integer.getInteger("althing.effort", 1);

    @TempDir
    Path root;

    private Path path;

    @BeforeEach
    void prepare() {
        path = root.resolve("db");
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /// Reads everything; returns the number of keys.
    private static long walk(BoltBucket boltBucket, int depth) throws IOException {
        long keys = 0;
        BoltCursor boltCursor = boltBucket.cursor();
        while (boltCursor.next()) {
            assertThat(boltCursor.value()).isNotNull();
            keys++;
            if (boltCursor.isBucket() && depth < 3) {
                keys += walk(boltCursor.bucket(), depth + 1);
            }
        }
        return keys;
    }

    private long walkAll() throws IOException {
        try (BoltFile file = BoltFile.open(path)) {
            return walk(file.root(), 0);
        }
    }

    private byte[] goodFile() throws IOException {
        Files.deleteIfExists(path);
        try (BoltWriter out = BoltWriter.create(path, PAGE)) {
            for (String name : new String[] {"a", "b"}) {
                out.bucket(bytes(name));
                for (int i = 100; i < 900; i++) {
                    out.put(bytes("key" + i), new byte[i % 50 == 0 ? 3000 : 20]);
                }
            }
            out.finish();
        }
        return Files.readAllBytes(path);
    }

    @Test
    void aFileWithChangedBytesIsReadOrRefused() throws IOException {
        byte[] good = goodFile();
        assertThat(walkAll()).isEqualTo(1602);
        Random random = new Random(20261121);
        int refused = 0;
        for (int round = 0; round < ROUNDS; round++) {
            byte[] bad = good.clone();
            for (int flips = 1 + random.nextInt(3); flips > 0; flips--) {
                // Mostly in the first bytes of a page, which contain the structure.
                int page = random.nextInt(bad.length / PAGE);
                int at = page * PAGE + random.nextInt(random.nextBoolean() ? 64 : PAGE);
                bad[at] = (byte) (random.nextBoolean() ? random.nextInt(256) : bad[at] ^ 1 << random.nextInt(8));
            }
            // Some file systems write a truncated file to the disk when it is closed, which would take most of the
            // time.
            Files.write(path, bad, StandardOpenOption.WRITE);
            refused += isRefused() ? 1 : 0;
        }
        assertThat(refused).isBetween(500, 3900);
    }

    @Test
    void aTruncatedFileIsRefused() throws IOException {
        byte[] good = goodFile();
        for (int length = 0; length < good.length; length += 511) {
            Files.write(path, Arrays.copyOf(good, length));
            assertThatThrownBy(this::walkAll).isInstanceOf(BoltException.class);
        }
    }

    private boolean isRefused() {
        return Assertions.assertTimeoutPreemptively(Duration.ofSeconds(20), () -> {
            try {
                walkAll();
                return false;
            } catch (BoltException e) {
                assertThat(e.getMessage()).startsWith(path.toString()).doesNotContain("\n");
                return true;
            }
        });
    }

    /// Writes a file with these pages; page 2 is the root.
    private void write(ByteBuffer... pages) throws IOException {
        ByteBuffer file = ByteBuffer.allocate((2 + pages.length) * PAGE);
        for (int i = 0; i < 2; i++) {
            file.position(i * PAGE).put(new MetaPage(PAGE, 2, 0, 2, 2L + pages.length, i).encode(i));
        }
        for (int i = 0; i < pages.length; i++) {
            file.position((2 + i) * PAGE).put(pages[i].clear());
        }
        Files.write(path, file.array());
    }

    private static ByteBuffer page(int number, int kind, int count) {
        return ByteBuffer.allocate(PAGE)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(number)
                .putShort((short) kind)
                .putShort((short) count)
                .putInt(0);
    }

    private static ByteBuffer branch(int number, int... children) {
        ByteBuffer page = page(number, PageLayout.BRANCH, children.length);
        int at = PageLayout.PAGE_HEADER_BYTES + children.length * PageLayout.ELEMENT_BYTES;
        for (int i = 0; i < children.length; i++) {
            page.putInt(at + i - page.position()).putInt(1).putLong(children[i]);
            page.put(at + i, (byte) ('a' + i));
        }
        return page;
    }

    private static ByteBuffer leaf(int number, int flags, String key, byte[] value) {
        ByteBuffer page = page(number, PageLayout.LEAF, 1);
        page.putInt(flags).putInt(PageLayout.ELEMENT_BYTES).putInt(key.length()).putInt(value.length);
        return page.put(bytes(key)).put(value);
    }

    @Test
    void aTreeWithACycleIsRefused() throws IOException {
        write(branch(2, 3), branch(3, 2));
        assertThatThrownBy(this::walkAll).hasMessage(path + " is damaged: page 2 is in a tree twice");
        write(branch(2, 3, 3), page(3, PageLayout.LEAF, 0));
        assertThatThrownBy(this::walkAll).hasMessage(path + " is damaged: page 3 is in a tree twice");
    }

    @Test
    void aTreeThatIsTooDeepIsRefused() throws IOException {
        ByteBuffer[] pages = new ByteBuffer[40];
        for (int i = 0; i < pages.length; i++) {
            pages[i] = branch(2 + i, 3 + i);
        }
        write(pages);
        assertThatThrownBy(this::walkAll).hasMessage(path + " is damaged: a tree of more than 32 levels");
    }

    @Test
    void invalidPagesAreRefused() throws IOException {
        write(branch(2, 3));
        assertThatThrownBy(this::walkAll).hasMessage(path + " is damaged: page 3 is outside of the file's 3 pages");
        write(branch(2, 1));
        assertThatThrownBy(this::walkAll).hasMessage(path + " is damaged: page 1 is outside of the file's 3 pages");
        write(page(2, PageLayout.LEAF, 0).putInt(PageLayout.OVERFLOW_AT, -1));
        assertThatThrownBy(this::walkAll)
                .hasMessage(path + " is damaged: page 2 has an invalid length of 4294967296 pages");
        write(page(2, PageLayout.FREELIST, 0));
        assertThatThrownBy(this::walkAll)
                .hasMessage(path + " is damaged: page 2 is neither a branch nor a leaf: kind 16");
        write(page(7, PageLayout.LEAF, 0));
        assertThatThrownBy(this::walkAll).hasMessage(path + " is damaged: page 2 has the number of page 7");
        write(branch(2));
        assertThatThrownBy(this::walkAll).hasMessage(path + " is damaged: page 2 is a branch without children");
        write(branch(2, 3, 4), leaf(3, 0, "b", bytes("")), leaf(4, 0, "a", bytes("")));
        assertThatThrownBy(this::walkAll).hasMessage(path + " is damaged: keys out of order");
    }

    @Test
    void overlappingElementsAndElementsOutsideOfThePageAreRefused() throws IOException {
        write(page(2, PageLayout.LEAF, 0xFFFF));
        assertThatThrownBy(this::walkAll)
                .hasMessage(path + " is damaged: page 2 has overlapping elements at position 0");
        write(leaf(2, 0, "k", bytes("v")).putInt(PageLayout.PAGE_HEADER_BYTES + 12, -1));
        assertThatThrownBy(this::walkAll).hasMessage(path + " is damaged: page 2 has an element beyond its end");
        write(leaf(2, 0, "k", bytes("v")).putInt(PageLayout.PAGE_HEADER_BYTES + 4, 0));
        assertThatThrownBy(this::walkAll)
                .hasMessage(path + " is damaged: page 2 has overlapping elements at position 0");
    }

    @Test
    void nestedAndInlineBucketsAreRead() throws IOException {
        ByteBuffer inline = ByteBuffer.allocate(200)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(0)
                .putLong(77);
        ByteBuffer leaf = leaf(0, 0, "key", bytes("value")).flip();
        inline.put(leaf).flip();
        byte[] value = new byte[inline.remaining()];
        inline.get(value);
        ByteBuffer pointer =
                ByteBuffer.allocate(16).order(ByteOrder.LITTLE_ENDIAN).putLong(3);
        write(leaf(2, PageLayout.IS_BUCKET, "outer", pointer.array()), leaf(3, PageLayout.IS_BUCKET, "inner", value));

        try (BoltFile file = BoltFile.open(path)) {
            BoltBucket inner = file.root().bucket(bytes("outer")).bucket(bytes("inner"));
            assertThat(inner.sequence()).isEqualTo(77);
            BoltCursor boltCursor = inner.cursor();
            assertThat(boltCursor.next()).isTrue();
            assertThat(boltCursor.key()).isEqualTo(bytes("key"));
            assertThat(boltCursor.value()).isEqualTo(bytes("value"));
            assertThat(boltCursor.next()).isFalse();
        }
    }

    @Test
    void invalidBucketsAreRefused() throws IOException {
        write(leaf(2, PageLayout.IS_BUCKET, "b", new byte[7]));
        assertThatThrownBy(this::walkAll).hasMessage(path + " is damaged: a bucket of 7 bytes");
        write(leaf(2, PageLayout.IS_BUCKET, "b", new byte[20]));
        assertThatThrownBy(this::walkAll).hasMessage(path + " is damaged: an inline bucket is truncated");
    }

    @Test
    void aFileOfAnotherFormatIsRefused() throws IOException {
        Files.write(path, new byte[100_000]);
        assertThatThrownBy(this::walkAll)
                .hasMessage(path + " is not a bbolt file: neither of its first two pages is a valid meta page");
        Files.write(path, new byte[0]);
        assertThatThrownBy(this::walkAll).isInstanceOf(BoltException.class);
    }
}
