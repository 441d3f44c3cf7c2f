package io.althing.format.bolt;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A bucket in a bbolt file: a sorted tree of keys, each with either a value or a nested bucket.
public final class BoltBucket {
    private final BoltFile file;
    private final long root;
    private final long sequence;
    private final byte @Nullable [] inline;

    /// @param root the number of the bucket's root page; unused for an inline bucket
    /// @param inline the only leaf page of a small bucket that is stored inside its parent;
    ///     otherwise null
    BoltBucket(BoltFile file, long root, long sequence, byte @Nullable [] inline) {
        this.file = file;
        this.root = root;
        this.sequence = sequence;
        this.inline = inline;
    }

    static BoltBucket of(BoltFile file, byte[] value) throws BoltException {
        if (value.length < PageLayout.BUCKET_HEADER_BYTES) {
            throw file.damaged("a bucket of " + value.length + " bytes");
        }
        var head = ByteBuffer.wrap(value).order(ByteOrder.LITTLE_ENDIAN);
        long root = head.getLong();
        byte[] rest = Arrays.copyOfRange(value, PageLayout.BUCKET_HEADER_BYTES, value.length);
        return new BoltBucket(file, root, head.getLong(), root == 0 ? rest : null);
    }

    /// Returns the bucket's sequence number. etcd does not use it.
    public long sequence() {
        return sequence;
    }

    /// Returns a new cursor over the bucket's keys in ascending order.
    public BoltCursor cursor() throws IOException {
        var visited = file.newVisitedSet();
        return new BoltCursor(file, visited, inline == null ? file.page(root, visited) : file.inlinePage(inline));
    }

    /// Returns the nested bucket with this name, or null if there is none. This is a linear search,
    /// so use it only on buckets with few keys.
    public @Nullable BoltBucket bucket(byte[] name) throws IOException {
        var boltCursor = cursor();
        while (boltCursor.next()) {
            if (boltCursor.isBucket() && Arrays.equals(boltCursor.key(), name)) {
                return boltCursor.bucket();
            }
        }
        return null;
    }
}
