package io.althing.format.bolt;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Writes a new bbolt file in one pass. The caller adds the buckets in ascending order of their
/// names, and the keys of each bucket in ascending order. The writer keeps only a few pages in
/// memory. Not thread-safe.
public final class BoltWriter implements AutoCloseable {
    public static final int DEFAULT_PAGE_BYTES = 4096;

    /// The number of meta pages at the start of the file. They are written last, so an unfinished
    /// file is not a valid bbolt file.
    private static final int META_PAGES = 2;

    private static final int BUFFER_BYTES = 1 << 20;

    private final FileChannel channel;
    private final int pageBytes;
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    private final PageTreeWriter root;
    private long pages = META_PAGES;
    private @Nullable PageTreeWriter bucket;
    private byte[] bucketName = {};
    private byte[] lastKey = {};

    private BoltWriter(FileChannel channel, int pageBytes) {
        this.channel = channel;
        this.pageBytes = pageBytes;
        this.root = new PageTreeWriter(new AppendedPages(), pageBytes);
    }

    /// Creates the file, readable by its owner only.
    ///
    /// @throws java.nio.file.FileAlreadyExistsException if the file exists
    public static BoltWriter create(Path path, int pageBytes) throws IOException {
        if (Integer.bitCount(pageBytes) != 1
                || pageBytes < PageLayout.PAGE_BYTES_MIN
                || pageBytes > PageLayout.PAGE_BYTES_MAX) {
            throw new IllegalArgumentException("pages cannot have " + pageBytes + " bytes");
        }
        var channel = FileChannel.open(
                path,
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        return new BoltWriter(channel.position((long) META_PAGES * pageBytes), pageBytes);
    }

    /// Ends the current bucket and starts a new one. The name must sort after the previous bucket's
    /// name.
    public void bucket(byte[] name) throws IOException {
        endBucket();
        requireOrder("bucket", bucketName, name);
        bucketName = name;
        lastKey = new byte[0];
        bucket = new PageTreeWriter(new AppendedPages(), pageBytes);
    }

    /// Adds a key to the current bucket. The key must sort after the previous key of that bucket.
    public void put(byte[] key, byte[] value) throws IOException {
        requireOrder("key", lastKey, key);
        lastKey = key;
        if (bucket == null) {
            throw new IllegalStateException("bucket() must be called first");
        }
        bucket.put(key, value, false);
    }

    private static void requireOrder(String what, byte[] before, byte[] next) {
        if (next.length == 0 || next.length > PageLayout.KEY_BYTES_MAX) {
            throw new IllegalArgumentException("a " + what + " of " + next.length + " bytes");
        }
        if (Arrays.compareUnsigned(before, next) >= 0) {
            throw new IllegalArgumentException("a " + what + " that is not greater than the one before");
        }
    }

    private void endBucket() throws IOException {
        if (bucket != null) {
            var value = ByteBuffer.allocate(PageLayout.BUCKET_HEADER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
            value.putLong(bucket.finish()).putLong(0);
            root.put(bucketName, value.array(), true);
            bucket = null;
        }
    }

    /// Completes the file. It is durable only after [#sync].
    public void finish() throws IOException {
        endBucket();
        long rootPage = root.finish();
        long freelist = new AppendedPages().append(emptyFreelist());
        flushBuffer();
        for (int number = 0; number < META_PAGES; number++) {
            var page = ByteBuffer.allocate(pageBytes);
            page.put(new MetaPage(pageBytes, rootPage, 0, freelist, pages, number).encode(number));
            write(page.clear(), (long) number * pageBytes);
        }
    }

    public void sync() throws IOException {
        channel.force(true);
    }

    private ByteBuffer emptyFreelist() {
        var page = ByteBuffer.allocate(pageBytes).order(ByteOrder.LITTLE_ENDIAN);
        return page.putLong(pages).putShort((short) PageLayout.FREELIST).clear();
    }

    private final class AppendedPages implements PageTreeWriter.Pages {
        @Override
        public long append(ByteBuffer content) throws IOException {
            long number = pages;
            pages += content.remaining() / pageBytes;
            if (content.remaining() > buffer.remaining()) {
                flushBuffer();
            }
            if (content.remaining() > buffer.remaining()) {
                writeFully(content);
            } else {
                buffer.put(content);
            }
            return number;
        }

        @Override
        public long nextNumber() {
            return pages;
        }
    }

    private void flushBuffer() throws IOException {
        writeFully(buffer.flip());
        buffer.clear();
    }

    private void writeFully(ByteBuffer content) throws IOException {
        while (content.hasRemaining()) {
            channel.write(content);
        }
    }

    private void write(ByteBuffer content, long at) throws IOException {
        while (content.hasRemaining()) {
            channel.write(content, at + content.position());
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
