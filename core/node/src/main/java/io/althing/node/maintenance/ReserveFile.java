package io.althing.node.maintenance;

import io.althing.journal.disk.Disk;
import io.althing.journal.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.SplittableRandom;

/// A file without any data, which keeps space from other programs. The member shortens it when it
/// needs that space. The methods ignore errors, because a member can run without the file, and the
/// next write of data reports a failed disk. Thread-safe.
final class ReserveFile {
    /// A written piece is synced, because a concurrent sync of the journal waits for all unwritten data.
    private static final int PIECE_BYTES = 1 << 20;

    private final Disk disk;
    private final Path directory;
    private final Path path;

    ReserveFile(Disk disk, Path directory) {
        this.disk = disk;
        this.directory = directory;
        this.path = directory.resolve("reserve");
    }

    long sizeBytes() {
        if (!disk.exists(path)) {
            return 0;
        }
        try (DiskFile file = disk.open(path, Disk.Open.READ)) {
            return file.size();
        } catch (IOException _) {
            return 0;
        }
    }

    /// Appends `bytes`, but at most one piece. Returns whether the file has grown.
    synchronized boolean grow(long bytes) {
        if (bytes <= 0) {
            return false;
        }
        boolean isNew = !disk.exists(path);
        try (DiskFile file = disk.open(path, isNew ? Disk.Open.CREATE : Disk.Open.EXISTING)) {
            if (isNew) {
                disk.syncDirectory(directory);
            }
            int length = (int) Math.min(bytes, PIECE_BYTES);
            if (disk.allocate(path, file.size(), length)) {
                return true;
            }
            // Zeros would take no space on a file system that compresses.
            var random = new SplittableRandom(file.size());
            long[] noise = new long[Math.ceilDiv(length, Long.BYTES)];
            for (int index = 0; index < noise.length; index++) {
                noise[index] = random.nextLong();
            }
            ByteBuffer piece = ByteBuffer.allocate(noise.length * Long.BYTES);
            piece.asLongBuffer().put(noise);
            file.write(piece.limit(length), file.size());
            file.sync();
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /// Returns up to `bytes` to the file system. Returns whether the file has become shorter.
    synchronized boolean release(long bytes) {
        long sizeBytes = bytes <= 0 ? 0 : sizeBytes();
        if (sizeBytes == 0) {
            return false;
        }
        try (DiskFile file = disk.open(path, Disk.Open.EXISTING)) {
            file.truncate(Math.max(0, sizeBytes - bytes));
            // Some file systems reuse the space only when the change is durable.
            file.sync();
            return true;
        } catch (IOException _) {
            return false;
        }
    }
}
