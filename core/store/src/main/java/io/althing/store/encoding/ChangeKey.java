package io.althing.store.encoding;

import io.althing.store.data.ByteReader;
import io.althing.store.data.UnreadableDataException;
import java.util.Arrays;

/// Encodes the keys of the engine's changes column: the keyspace number, then the revision, then
/// the user's key. With this order, the history of each keyspace is one range of rows that grows at
/// its end, and one lookup finds a version by its key and revision.
public final class ChangeKey {
    private static final int HEAD_BYTES = Long.BYTES + 1;

    private ChangeKey() {}

    public static byte[] of(int keyspace, byte[] userKey, long revision) {
        byte[] encoded = new byte[HEAD_BYTES + userKey.length];
        writeHead(encoded, keyspace, revision);
        System.arraycopy(userKey, 0, encoded, HEAD_BYTES, userKey.length);
        return encoded;
    }

    /// Returns the first possible key of this revision in a keyspace.
    public static byte[] from(int keyspace, long revision) {
        byte[] encoded = new byte[HEAD_BYTES];
        writeHead(encoded, keyspace, revision);
        return encoded;
    }

    /// Returns a key that is above all keys of a keyspace, and below those of the next one.
    public static byte[] end(int keyspace) {
        return from(keyspace, Long.MAX_VALUE);
    }

    private static void writeHead(byte[] encoded, int keyspace, long revision) {
        encoded[0] = (byte) keyspace;
        for (int i = 0; i < Long.BYTES; i++) {
            encoded[Long.BYTES - i] = (byte) (revision >>> (8 * i));
        }
    }

    public static long revision(byte[] encoded) {
        requireWhole(encoded);
        return new ByteReader(encoded, 1, HEAD_BYTES).readLong();
    }

    public static int keyspace(byte[] encoded) {
        requireWhole(encoded);
        return encoded[0] & 0xFF;
    }

    public static byte[] userKey(byte[] encoded) {
        requireWhole(encoded);
        return Arrays.copyOfRange(encoded, HEAD_BYTES, encoded.length);
    }

    private static void requireWhole(byte[] encoded) {
        if (encoded.length < HEAD_BYTES) {
            throw new UnreadableDataException(
                    "the key of a change has " + encoded.length + " bytes: the engine's files are damaged");
        }
    }
}
