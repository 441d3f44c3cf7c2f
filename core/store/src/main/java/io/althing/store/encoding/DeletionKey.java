package io.althing.store.encoding;

import io.althing.store.data.ByteReader;
import io.althing.store.data.UnreadableDataException;
import java.util.Arrays;

/// Encodes the keys of the engine's deletions column: the user's key, then the revision.
///
/// The rows must sort by user key first, although user keys differ in length and may contain any
/// byte. So each zero byte of the user key is written as `00 FF`, and `00 00` marks the end of the
/// key. Then no encoded key is a prefix of another, and encoded keys sort like the original keys.
/// The revision follows as eight bytes, the most significant first.
public final class DeletionKey {
    /// The size of the shortest row key, whose user key is empty: the end mark and the revision.
    private static final int BYTES_MIN = 2 + Long.BYTES;

    private DeletionKey() {}

    public static byte[] of(byte[] userKey, long revision) {
        byte[] encoded = prefix(userKey, Long.BYTES);
        for (int i = 0; i < Long.BYTES; i++) {
            encoded[encoded.length - 1 - i] = (byte) (revision >>> (8 * i));
        }
        return encoded;
    }

    /// Returns the row key at which to start a scan for this user key and all greater ones.
    public static byte[] lowerBound(byte[] userKey) {
        return prefix(userKey, 0);
    }

    public static long revision(byte[] encoded) {
        requireWhole(encoded);
        return new ByteReader(encoded, encoded.length - Long.BYTES, encoded.length).readLong();
    }

    private static void requireWhole(byte[] encoded) {
        if (encoded.length < BYTES_MIN) {
            throw new UnreadableDataException(
                    "the key of a deletion has " + encoded.length + " bytes: the engine's files are damaged");
        }
    }

    public static byte[] userKey(byte[] encoded) {
        requireWhole(encoded);
        int end = encoded.length - Long.BYTES - 2;
        int zeros = 0;
        for (int i = 0; i < end; i++) {
            if (encoded[i] == 0) {
                zeros++;
                i++;
            }
        }
        if (zeros == 0) {
            return Arrays.copyOf(encoded, end);
        }
        byte[] key = new byte[end - zeros];
        int from = 0;
        for (int i = 0; i < key.length; i++) {
            key[i] = encoded[from];
            from += encoded[from] == 0 ? 2 : 1;
        }
        return key;
    }

    private static byte[] prefix(byte[] userKey, int spare) {
        int zeros = 0;
        for (byte each : userKey) {
            if (each == 0) {
                zeros++;
            }
        }
        byte[] encoded = new byte[userKey.length + zeros + 2 + spare];
        if (zeros == 0) {
            System.arraycopy(userKey, 0, encoded, 0, userKey.length);
            return encoded;
        }
        int to = 0;
        for (byte each : userKey) {
            encoded[to++] = each;
            if (each == 0) {
                encoded[to++] = (byte) 0xFF;
            }
        }
        return encoded;
    }
}
