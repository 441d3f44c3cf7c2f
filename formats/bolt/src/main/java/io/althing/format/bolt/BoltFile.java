package io.althing.format.bolt;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/// Reads a bbolt file, one page at a time. The content is not trusted: damage is reported as a
/// [BoltException], and cannot make the reader use time or memory out of proportion to the file's
/// size.
///
/// Not thread-safe. The file must not be written while it is read.
public final class BoltFile implements AutoCloseable {
    /// The maximum size of a page together with its overflow pages, which are read into one buffer.
    /// The longest pages are leaves with one large value, and values in etcd have a few MB at most.
    private static final long RUN_BYTES_MAX = 256L << 20;

    private final Path path;
    private final FileChannel channel;
    private final MetaPage metaPage;
    private long pagesRead;

    private BoltFile(Path path, FileChannel channel, MetaPage metaPage) {
        this.path = path;
        this.channel = channel;
        this.metaPage = metaPage;
    }

    /// Opens a file. Data after its last page, such as the checksum that etcd appends, is ignored.
    ///
    /// @throws BoltException if it is not a bbolt file, or is truncated
    public static BoltFile open(Path path) throws IOException {
        var channel = FileChannel.open(path, StandardOpenOption.READ);
        try {
            return new BoltFile(path, channel, newestMeta(path, channel));
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    /// Returns the valid meta page with the higher transaction number. A file has two meta pages.
    private static MetaPage newestMeta(Path path, FileChannel channel) throws IOException {
        MetaPage first = meta(channel, 0);
        MetaPage second = null;
        for (int at = PageLayout.PAGE_BYTES_MIN; second == null && at <= PageLayout.PAGE_BYTES_MAX; at *= 2) {
            second = first == null || first.pageBytes() == at ? meta(channel, at) : null;
            second = second == null || second.pageBytes() != at ? null : second;
        }
        if (first == null && second == null) {
            throw new BoltException(path + " is not a bbolt file: neither of its first two pages is a valid meta page");
        }
        boolean isSecond = first == null || second != null && second.transaction() > first.transaction();
        MetaPage metaPage = isSecond ? second : first;
        if (metaPage == null) {
            throw new IllegalStateException("one of the two meta pages is valid");
        }
        // Compare the page count as unsigned, so that an invalid negative number counts as too large.
        long pagesInFile = channel.size() / metaPage.pageBytes();
        if (Long.compareUnsigned(metaPage.pages(), pagesInFile) > 0 || metaPage.pages() > Integer.MAX_VALUE) {
            throw new BoltException(path + " is truncated: it should have "
                    + Long.toUnsignedString(metaPage.pages()) + " pages of " + metaPage.pageBytes() + " bytes and has "
                    + channel.size() + " bytes");
        }
        return metaPage;
    }

    private static @Nullable MetaPage meta(FileChannel channel, long at) throws IOException {
        var bytes = ByteBuffer.allocate(MetaPage.BYTES);
        return readFully(channel, bytes, at) ? MetaPage.decode(bytes) : null;
    }

    /// Returns the root bucket, which contains all top-level buckets.
    public BoltBucket root() {
        return new BoltBucket(this, metaPage.root(), metaPage.sequence(), null);
    }

    /// Returns the number of bytes in use, from the start of the file to the end of its last page.
    public long sizeBytes() {
        return metaPage.pages() * metaPage.pageBytes();
    }

    /// Returns the number of bytes that all cursors together have read.
    public long readBytes() {
        return pagesRead * metaPage.pageBytes();
    }

    public int pageBytes() {
        return metaPage.pageBytes();
    }

    /// Creates the set in which a cursor records the pages that it has read.
    BitSet newVisitedSet() {
        return new BitSet((int) metaPage.pages());
    }

    /// Reads a page and records it in `visited`. If the cursor has visited the page before, the
    /// tree is damaged, and this method throws a [BoltException].
    TreePage page(long number, BitSet visited) throws IOException {
        String where = path + " is damaged: page " + Long.toUnsignedString(number);
        if (number < 2 || number >= metaPage.pages()) {
            throw new BoltException(where + " is outside of the file's " + metaPage.pages() + " pages");
        }
        var head = littleEndian(metaPage.pageBytes());
        read(head, number, where);
        long run = 1 + Integer.toUnsignedLong(head.getInt(PageLayout.OVERFLOW_AT));
        if (number + run > metaPage.pages() || run * metaPage.pageBytes() > RUN_BYTES_MAX) {
            throw new BoltException(where + " has an invalid length of " + run + " pages");
        }
        if (head.getLong(0) != number) {
            throw new BoltException(where + " has the number of page " + Long.toUnsignedString(head.getLong(0)));
        }
        int next = visited.nextSetBit((int) number);
        if (next >= 0 && next < number + run) {
            throw new BoltException(where + " is in a tree twice");
        }
        visited.set((int) number, (int) (number + run));
        pagesRead += run;
        if (run == 1) {
            return TreePage.of(head, where);
        }
        var whole = littleEndian((int) (run * metaPage.pageBytes()));
        read(whole, number, where);
        return TreePage.of(whole, where);
    }

    /// Reads a leaf that is stored inside a bucket's value.
    TreePage inlinePage(byte[] bytes) throws BoltException {
        String where = path + " is damaged: an inline bucket";
        if (bytes.length < PageLayout.PAGE_HEADER_BYTES) {
            throw new BoltException(where + " is truncated");
        }
        var treePage = TreePage.of(ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN), where);
        if (!treePage.isLeaf()) {
            throw new BoltException(where + " is a branch");
        }
        return treePage;
    }

    BoltException damaged(String what) {
        return new BoltException(path + " is damaged: " + what);
    }

    private void read(ByteBuffer into, long number, String where) throws IOException {
        if (!readFully(channel, into, number * metaPage.pageBytes())) {
            throw new BoltException(where + " is truncated");
        }
    }

    private static ByteBuffer littleEndian(int bytes) {
        return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    /// Fills the buffer; returns false if the file is too short.
    private static boolean readFully(FileChannel channel, ByteBuffer into, long at) throws IOException {
        while (into.hasRemaining()) {
            if (channel.read(into, at + into.position()) < 0) {
                return false;
            }
        }
        into.flip();
        return true;
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
