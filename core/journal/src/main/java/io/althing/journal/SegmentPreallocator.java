package io.althing.journal;

import io.althing.journal.disk.Disk;
import io.althing.journal.disk.DiskFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Prepares the file of the next segment in the background, by filling it with zeros and syncing
/// it. Java has no `fallocate`, and writing a whole segment of zeros would delay a batch too long.
///
/// The writer never waits for this class. If no file is ready, the writer creates one itself, and
/// the prepared file is used for the segment after that. A prepared file holds no acknowledged
/// data, so a leftover one is deleted when the journal is opened.
final class SegmentPreallocator {
    /// The file is written in pieces, so that other users of the executor and the disk do not wait
    /// long.
    private static final int PIECE_BYTES = 1 << 20;

    /// A file for the next segment.
    ///
    /// @param sizeBytes how many bytes are already filled with zeros and synced
    record Prepared(Path path, DiskFile file, int sizeBytes) {}

    private final Disk disk;
    private final Path path;
    private final int sizeBytes;
    private final Executor executor;
    private final AtomicBoolean isBusy = new AtomicBoolean();
    private volatile @Nullable DiskFile ready;
    private volatile boolean isClosed;

    SegmentPreallocator(Disk disk, Path directory, int sizeBytes, Executor executor) {
        this.disk = disk;
        this.path = directory.resolve("spare.new");
        this.sizeBytes = sizeBytes;
        this.executor = executor;
    }

    int sizeBytes() {
        return sizeBytes;
    }

    /// Starts to prepare a file, unless one is ready or being prepared.
    void prepare() {
        if (ready == null && isBusy.compareAndSet(false, true)) {
            executor.execute(this::begin);
        }
    }

    /// Hands the prepared file over to the caller, or returns null if none is ready.
    @Nullable
    Prepared take() {
        DiskFile file = ready;
        ready = null;
        return file == null ? null : new Prepared(path, file, sizeBytes);
    }

    private void begin() {
        try {
            if (isClosed) {
                isBusy.set(false);
                return;
            }
            if (disk.exists(path)) {
                disk.delete(path);
            }
            fill(disk.open(path, Disk.Open.CREATE), 0);
        } catch (IOException e) {
            // Ignore the failure, because preallocation is optional. If the disk is full, the journal's own write
            // fails too and reports it.
            isBusy.set(false);
        }
    }

    private void fill(DiskFile file, int from) {
        try {
            if (isClosed) {
                file.close();
                isBusy.set(false);
                return;
            }
            int length = Math.min(PIECE_BYTES, sizeBytes - from);
            file.zero(from, length);
            // Sync after each piece, because a concurrent sync of the journal must wait for all unwritten data on
            // the disk.
            file.sync();
            if (from + length < sizeBytes) {
                executor.execute(() -> fill(file, from + length));
                return;
            }
            ready = file;
            isBusy.set(false);
        } catch (IOException e) {
            abandon(file);
        }
    }

    private void abandon(DiskFile file) {
        try {
            file.close();
        } catch (IOException e) {
            // Ignore it: the file is of no use, and is deleted before the next attempt.
        } finally {
            isBusy.set(false);
        }
    }

    void close() throws IOException {
        isClosed = true;
        Prepared unused = take();
        if (unused != null) {
            unused.file().close();
        }
    }
}
