package io.althing.backup;

import io.althing.node.CommittedLog;
import io.althing.raft.log.EntryKind;
import io.althing.raft.log.LogEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A hash of the last log entries that a full backup contains. If no segment has these entries, it
/// tells a later leader whether its own log continues the full backup. The index and the term
/// cannot tell that, because they repeat after a cluster was put back to an earlier state.
///
/// A restore does not need the fingerprint. The full backups of 1.0 and 1.1 have none, and these
/// versions ignore it.
///
/// The layout is big-endian: magic and `firstIndex` (8 bytes each), `hash`, and the SHA-256 of
/// everything before.
///
/// @param firstIndex the first hashed entry. The last one is that of the full backup
record LogFingerprint(long firstIndex, byte[] hash) {
    private static final long MAGIC = 0x414c544846505201L; // ALTHFPR, format 1
    private static final int CONTENT_BYTES = 2 * Long.BYTES + HashChain.BYTES;
    private static final int ENTRIES_MAX = 64;

    /// Returns the fingerprint of a log up to an entry, or null if that entry is compacted. It
    /// begins at the last command, because the first entry of a term looks the same in every history.
    static @Nullable LogFingerprint endingAt(CommittedLog log, long lastIndex) throws IOException {
        long firstIndex = lastIndex;
        for (long index = lastIndex; index > Math.max(0, lastIndex - ENTRIES_MAX); index--) {
            List<LogEntry> found = log.read(index, index, 1);
            if (found.isEmpty()) {
                break;
            }
            firstIndex = index;
            if (found.getFirst().kind() == EntryKind.COMMAND) {
                break;
            }
        }
        return of(log, firstIndex, lastIndex);
    }

    /// Returns the fingerprint of these entries, or null if the log no longer has all of them.
    static @Nullable LogFingerprint of(CommittedLog log, long firstIndex, long lastIndex) throws IOException {
        byte[] link = new byte[HashChain.BYTES];
        for (long index = firstIndex; index <= lastIndex; index++) {
            List<LogEntry> found = log.read(index, index, 1);
            if (found.isEmpty()) {
                return null;
            }
            link = HashChain.nextLink(link, found.getFirst());
        }
        return new LogFingerprint(firstIndex, link);
    }

    boolean isSameAs(LogFingerprint other) {
        return firstIndex == other.firstIndex && Arrays.equals(hash, other.hash);
    }

    byte[] encode() {
        return HashChain.appendHash(ByteBuffer.allocate(CONTENT_BYTES + HashChain.BYTES)
                .putLong(MAGIC)
                .putLong(firstIndex)
                .put(hash));
    }

    /// Decodes a fingerprint, and verifies the hash of the object.
    ///
    /// @param what the name of the object in error messages
    static LogFingerprint decode(String what, byte[] object) throws BackupException {
        ByteBuffer in = HashChain.verifyHash(what, object);
        if (in.remaining() != CONTENT_BYTES || in.getLong() != MAGIC) {
            throw new BackupException(what + " is not a fingerprint of this version; a restore does not need it");
        }
        long firstIndex = in.getLong();
        byte[] hash = new byte[HashChain.BYTES];
        in.get(hash);
        return new LogFingerprint(firstIndex, hash);
    }
}
