package io.althing.protocol.etcd.snapshot;

import io.althing.store.data.Digests;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/// Verifies snapshot files. A snapshot file is a database followed by its SHA-256 hash. A plain
/// copy of an etcd member's database file has no hash.
public final class SnapshotFile {
    static final int HASH_BYTES = 32;

    /// The size of a database is always a multiple of this. So the remainder of the file size shows
    /// whether a hash follows.
    static final int SECTOR_BYTES = 512;

    private static final int BUFFER_BYTES = 1 << 16;

    private SnapshotFile() {}

    /// Returns whether there is a hash at the end, judged by the size of the file.
    public static boolean hasHash(Path file) throws IOException {
        return Files.size(file) % SECTOR_BYTES == HASH_BYTES;
    }

    /// Checks the content of the file against the hash at its end.
    ///
    /// @throws SnapshotException if the hash is missing or wrong
    public static void verify(Path file) throws IOException {
        verify(file, SnapshotReader.ReadProgress.NONE);
    }

    /// Checks the file like [#verify(Path)], and reports the progress.
    public static void verify(Path file, SnapshotReader.ReadProgress progress) throws IOException {
        long size = Files.size(file);
        if (!hasHash(file)) {
            throw new SnapshotException(file + " has no hash at its end: it is cut off, or a copy of a database "
                    + "that was not made by `snapshot save`; if it is such a copy, give --skip-hash-check");
        }
        var sha = Digests.sha256();
        byte[] expected;
        try (InputStream in = Files.newInputStream(file)) {
            byte[] buffer = new byte[BUFFER_BYTES];
            for (long left = size - HASH_BYTES; left > 0; ) {
                int read = in.read(buffer, 0, (int) Math.min(buffer.length, left));
                if (read < 0) {
                    throw new SnapshotException(file + " was truncated while it was read");
                }
                sha.update(buffer, 0, read);
                left -= read;
                progress.read(size - left, size);
            }
            expected = in.readNBytes(HASH_BYTES);
        }
        if (!Arrays.equals(expected, sha.digest())) {
            throw new SnapshotException(
                    file + " is damaged: its content does not match the hash at its end; take another copy");
        }
    }
}
