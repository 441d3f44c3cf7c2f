package io.althing.backup;

import io.althing.raft.log.LogEntry;
import io.althing.store.data.Digests;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;

/// Computes the SHA-256 of backup objects, and a hash chain over the entries of a log. Each *link*
/// of the chain is the hash of the previous link and of one entry. So if two logs have the same
/// link at an index, they have the same entries from the start of the chain to that index.
final class HashChain {
    static final int BYTES = 32;

    private HashChain() {}

    static byte[] of(byte[] content) {
        return Digests.sha256().digest(content);
    }

    /// Returns the link with which a new chain starts. A chain starts at a full backup if the
    /// entries before it were not archived.
    static byte[] firstLink(long clusterId, long index, long term) {
        MessageDigest sha = Digests.sha256();
        sha.update("althing log".getBytes(StandardCharsets.UTF_8));
        sha.update(ByteBuffer.allocate(3 * Long.BYTES)
                .putLong(clusterId)
                .putLong(index)
                .putLong(term)
                .flip());
        return sha.digest();
    }

    static byte[] nextLink(byte[] link, LogEntry logEntry) {
        MessageDigest sha = Digests.sha256();
        sha.update(link);
        sha.update(ByteBuffer.allocate(2 * Long.BYTES + 1)
                .putLong(logEntry.term())
                .putLong(logEntry.index())
                .put((byte) logEntry.kind().code())
                .flip());
        sha.update(logEntry.payload());
        return sha.digest();
    }

    /// Writes the SHA-256 of the buffer's content behind that content, and returns the buffer's
    /// array. The array must have space for the hash.
    @SuppressWarnings("ByteBufferBackingArray") // The buffer has its own array, without an offset.
    static byte[] appendHash(ByteBuffer content) {
        byte[] bytes = content.array();
        int length = content.position();
        MessageDigest sha = Digests.sha256();
        sha.update(bytes, 0, length);
        System.arraycopy(sha.digest(), 0, bytes, length, BYTES);
        return bytes;
    }

    /// Verifies the SHA-256 at the end of an object, and returns the content before it.
    ///
    /// @throws BackupException if the hash does not match
    static ByteBuffer verifyHash(String what, byte[] object) throws BackupException {
        int length = object.length - BYTES;
        if (length < 0) {
            throw new BackupException(what + " is truncated: it has " + object.length + " bytes");
        }
        MessageDigest sha = Digests.sha256();
        sha.update(object, 0, length);
        if (!Arrays.equals(sha.digest(), 0, BYTES, object, length, object.length)) {
            throw new BackupException(
                    what + " is damaged: its content does not match the hash at its end; restore this file from"
                            + " another copy");
        }
        return ByteBuffer.wrap(object, 0, length);
    }
}
