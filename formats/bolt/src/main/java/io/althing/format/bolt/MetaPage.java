package io.althing.format.bolt;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/// The content of a meta page: the root of the tree of all buckets, and the size of the file.
///
/// @param pages the number of pages in use
record MetaPage(int pageBytes, long root, long sequence, long freelist, long pages, long transaction) {
    /// The size in bytes of a meta page's header and content.
    static final int BYTES = PageLayout.PAGE_HEADER_BYTES + 64;

    private static final int MAGIC = 0xED0CDAED;
    private static final int VERSION = 2;
    private static final int CHECKED_BYTES = 56;

    /// Decodes the start of a meta page; returns null if it is invalid or incomplete.
    static @Nullable MetaPage decode(ByteBuffer page) {
        var in = page.slice(PageLayout.PAGE_HEADER_BYTES, BYTES - PageLayout.PAGE_HEADER_BYTES)
                .order(ByteOrder.LITTLE_ENDIAN);
        long checksum = checksum(in);
        boolean isBolt = in.getInt() == MAGIC && in.getInt() == VERSION;
        int pageBytes = in.getInt();
        in.getInt();
        var metaPage = new MetaPage(pageBytes, in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong());
        boolean isComplete = in.getLong() == checksum;
        boolean isSizePossible = Integer.bitCount(pageBytes) == 1
                && pageBytes >= PageLayout.PAGE_BYTES_MIN
                && pageBytes <= PageLayout.PAGE_BYTES_MAX;
        return isBolt && isComplete && isSizePossible ? metaPage : null;
    }

    /// Encodes the start of meta page 0 or 1.
    ByteBuffer encode(int number) {
        var out = ByteBuffer.allocate(BYTES).order(ByteOrder.LITTLE_ENDIAN);
        out.putLong(number)
                .putShort((short) PageLayout.META)
                .putShort((short) 0)
                .putInt(0);
        out.putInt(MAGIC).putInt(VERSION).putInt(pageBytes).putInt(0);
        out.putLong(root).putLong(sequence).putLong(freelist).putLong(pages).putLong(transaction);
        out.putLong(checksum(out.slice(PageLayout.PAGE_HEADER_BYTES, CHECKED_BYTES)));
        return out.flip();
    }

    /// Computes the checksum of a meta page, a 64-bit FNV-1a hash.
    private static long checksum(ByteBuffer content) {
        long hash = 0xcbf29ce484222325L;
        for (int i = 0; i < CHECKED_BYTES; i++) {
            hash ^= content.get(i) & 0xFF;
            hash *= 0x100000001b3L;
        }
        return hash;
    }
}
