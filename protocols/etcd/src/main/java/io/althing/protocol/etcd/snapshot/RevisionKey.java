package io.althing.protocol.etcd.snapshot;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// A key in etcd's bucket `key`, which stores the changes in the order in which they happened. It
/// consists of the revision, an underscore, and the index of the change within that revision
/// (`place`). A `t` follows if the change is a deletion. Both numbers take eight bytes, in
/// big-endian order.
record RevisionKey(long revision, long place, boolean isDelete) {
    private static final int BYTES = 17;

    /// The largest valid revision. No cluster reaches it, and adding to it does not overflow.
    private static final long REVISION_MAX = 1L << 62;

    private static final byte SEPARATOR = '_';
    private static final byte TOMBSTONE = 't';

    byte[] encode() {
        var out = ByteBuffer.allocate(isDelete ? BYTES + 1 : BYTES)
                .putLong(revision)
                .put(SEPARATOR)
                .putLong(place);
        return (isDelete ? out.put(TOMBSTONE) : out).array();
    }

    /// Decodes a key. Returns null if the bytes are not a valid revision key.
    static @Nullable RevisionKey decode(byte[] key) {
        boolean isDelete = key.length == BYTES + 1 && key[BYTES] == TOMBSTONE;
        if (key.length != BYTES && !isDelete || key[Long.BYTES] != SEPARATOR) {
            return null;
        }
        var in = ByteBuffer.wrap(key);
        var found = new RevisionKey(in.getLong(), in.getLong(Long.BYTES + 1), isDelete);
        return found.revision < 0 || found.revision > REVISION_MAX || found.place < 0 ? null : found;
    }
}
