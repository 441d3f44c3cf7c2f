package io.althing.store.encoding;

import io.althing.store.data.ByteReader;
import io.althing.store.data.UnreadableDataException;
import java.util.Arrays;

/// Encodes the keys of the engine's changes column: the revision, then the keyspace number, then
/// the user's key. With this order, new rows are appended at the end, and one lookup finds a
/// version by its key and revision.
public final class ChangeKey {
    private static final int HEAD_BYTES = Long.BYTES + 1;

    private ChangeKey() {}

    public static byte[] of(int keyspace, byte[] userKey, long revision) {
        byte[] encoded = new byte[HEAD_BYTES + userKey.length];
        writeRevision(encoded, revision);
        encoded[Long.BYTES] = (byte) keyspace;
        System.arraycopy(userKey, 0, encoded, HEAD_BYTES, userKey.length);
        return encoded;
    }

    /// Returns the first possible key of this revision.
    public static byte[] from(long revision) {
        byte[] encoded = new byte[Long.BYTES];
        writeRevision(encoded, revision);
        return encoded;
    }

    private static void writeRevision(byte[] encoded, long revision) {
        for (int i = 0; i < Long.BYTES; i++) {
            encoded[Long.BYTES - 1 - i] = (byte) (revision >>> (8 * i));
        }
    }

    public static long revision(byte[] encoded) {
        requireWhole(encoded);
        return new ByteReader(encoded).readLong();
    }

    public static int keyspace(byte[] encoded) {
        requireWhole(encoded);
        return encoded[Long.BYTES] & 0xFF;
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
