package io.althing.feature.redis.state.data;

import io.althing.store.data.Bytes;

/// The name of a key in one database.
///
/// @param bucket a hash of the name. Keys are ordered by it, so that the cursor of `SCAN` is a
///     number that any member understands
public record RedisKey(int database, int bucket, Bytes name) {
    private static final int BUCKET_BITS = 24;

    public static RedisKey of(int database, Bytes name) {
        // FNV-1a. The result is stored, so this never changes.
        int hash = 0x811c9dc5;
        for (byte each : name.array()) {
            hash = (hash ^ Byte.toUnsignedInt(each)) * 0x01000193;
        }
        return new RedisKey(database, (hash ^ hash >>> BUCKET_BITS) & ((1 << BUCKET_BITS) - 1), name);
    }
}
