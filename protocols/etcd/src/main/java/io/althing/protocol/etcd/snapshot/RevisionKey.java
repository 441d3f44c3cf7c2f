package io.althing.protocol.etcd.snapshot;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// A key of the bucket `key`, which is sorted by time of change. It consists of the revision, an
/// underscore and the place among the changes of that revision, followed by a `t` if the key was
/// deleted. Both numbers have eight bytes, most significant first.
record RevisionKey(long revision, long place, boolean isDelete) {
    private static final int BYTES = 17;

    /// More than any cluster reaches, and small enough to add to it without overflow.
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

    /// Returns null if the key is not a revision.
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
