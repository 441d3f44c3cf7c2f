package io.althing.format.bolt;

import java.nio.ByteBuffer;

/// A branch or leaf page together with its overflow pages. [#of] has verified that all elements lie
/// inside the page and do not overlap.
record TreePage(ByteBuffer bytes, boolean isLeaf, int count) {

    /// Validates the bytes of a page that was read from a file, and wraps them.
    ///
    /// @param bytes the whole page, little-endian
    /// @param where the location for error messages
    static TreePage of(ByteBuffer bytes, String where) throws BoltException {
        int kind = bytes.getShort(PageLayout.KIND_AT) & 0xFFFF;
        if (kind != PageLayout.BRANCH && kind != PageLayout.LEAF) {
            throw new BoltException(where + " is neither a branch nor a leaf: kind " + kind);
        }
        int count = bytes.getShort(PageLayout.COUNT_AT) & 0xFFFF;
        var treePage = new TreePage(bytes, kind == PageLayout.LEAF, count);
        if (kind == PageLayout.BRANCH && count == 0) {
            throw new BoltException(where + " is a branch without children");
        }
        long end = PageLayout.PAGE_HEADER_BYTES + (long) count * PageLayout.ELEMENT_BYTES;
        for (int i = 0; i < count; i++) {
            if (end > bytes.limit() || treePage.keyAt(i) < end) {
                throw new BoltException(where + " has overlapping elements at position " + i);
            }
            end = treePage.keyAt(i) + treePage.keyBytes(i) + (treePage.isLeaf ? treePage.valueBytes(i) : 0);
        }
        if (end > bytes.limit()) {
            throw new BoltException(where + " has an element beyond its end");
        }
        return treePage;
    }

    byte[] key(int i) {
        return copy(keyAt(i), keyBytes(i));
    }

    byte[] value(int i) {
        return copy(keyAt(i) + keyBytes(i), valueBytes(i));
    }

    boolean isBucket(int i) {
        return (bytes.getInt(element(i)) & PageLayout.IS_BUCKET) != 0;
    }

    long child(int i) {
        return bytes.getLong(element(i) + 8);
    }

    private byte[] copy(long from, long length) {
        byte[] copy = new byte[(int) length];
        bytes.get((int) from, copy);
        return copy;
    }

    private static int element(int i) {
        return PageLayout.PAGE_HEADER_BYTES + i * PageLayout.ELEMENT_BYTES;
    }

    private long keyAt(int i) {
        return element(i) + Integer.toUnsignedLong(bytes.getInt(element(i) + (isLeaf ? 4 : 0)));
    }

    private long keyBytes(int i) {
        return Integer.toUnsignedLong(bytes.getInt(element(i) + (isLeaf ? 8 : 4)));
    }

    private long valueBytes(int i) {
        return Integer.toUnsignedLong(bytes.getInt(element(i) + 12));
    }
}
