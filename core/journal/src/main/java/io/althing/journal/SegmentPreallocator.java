package io.althing.journal;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.journal.disk.Disk;
import io.althing.journal.disk.DiskFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Prepares the file of the next segment in the background, by filling it with zeros and syncing
/// it. Java has no `fallocate`, and writing a whole segment of zeros would delay a batch too long.
///
/// The writer never waits for this class. If no file is ready, the writer creates one itself, and
/// the prepared file is used for the segment after that. A prepared file holds no acknowledged
/// data, so a leftover one is deleted when the journal is opened.
///
/// One lock guards the whole state, and is never held during a call to the disk. A preparation must
/// not start while a file is ready: it would delete that file, and the writer would then append to
/// a file without a name.
final class SegmentPreallocator {
    /// The file is written in pieces, so that other users of the executor and the disk do not wait
    /// long.
    private static final int PIECE_BYTES = 1 << 20;

    /// No file is prepared unless the disk has space for this many segments.
    private static final int FREE_SEGMENTS_MIN = 8;

    /// A file for the next segment.
    ///
    /// @param sizeBytes how many bytes are already filled with zeros and synced
    record Prepared(Path path, DiskFile file, int sizeBytes) {}

    private final Disk disk;
    private final Path path;
    private final int sizeBytes;
    private final Executor executor;

    @GuardedBy("this")
    private boolean isBusy;

    @GuardedBy("this")
    private @Nullable DiskFile ready;

    @GuardedBy("this")
    private boolean isClosed;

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
        if (reserve()) {
            executor.execute(this::begin);
        }
    }

    private synchronized boolean reserve() {
        if (ready != null || isBusy) {
            return false;
        }
        isBusy = true;
        return true;
    }

    /// Hands the prepared file over to the caller, or returns null if none is ready.
    synchronized @Nullable Prepared take() {
        DiskFile file = ready;
        ready = null;
        return file == null ? null : new Prepared(path, file, sizeBytes);
    }

    private void begin() {
        try {
            if (isClosed()) {
                return;
            }
            if (disk.exists(path)) {
                disk.delete(path);
            }
            if (disk.space(path).freeBytes() < (long) FREE_SEGMENTS_MIN * sizeBytes) {
                release();
                return;
            }
            fill(disk.open(path, Disk.Open.CREATE), 0);
        } catch (IOException e) {
            // Ignore the failure, because preallocation is optional. If the disk is full, the journal's own write
            // fails too and reports it.
            release();
        }
    }

    private void fill(DiskFile file, int from) {
        try {
            if (!isClosed()) {
                int length = Math.min(PIECE_BYTES, sizeBytes - from);
                file.zero(from, length);
                // Sync after each piece, because a concurrent sync of the journal must wait for all unwritten data
                // on the disk.
                file.sync();
                if (passOn(file, from + length)) {
                    return;
                }
            }
        } catch (IOException e) {
            // Give the file up, as after a close.
        }
        abandon(file);
    }

    /// Offers a complete file to the writer, or schedules its next piece. Returns false if the
    /// journal was closed meanwhile, because a task that is scheduled after that may never run.
    private synchronized boolean passOn(DiskFile file, int filledBytes) {
        if (isClosed) {
            return false;
        }
        if (filledBytes < sizeBytes) {
            executor.execute(() -> fill(file, filledBytes));
        } else {
            ready = file;
            isBusy = false;
        }
        return true;
    }

    private void abandon(DiskFile file) {
        try {
            file.close();
        } catch (IOException e) {
            // Ignore it: the file is of no use, and is deleted before the next attempt.
        } finally {
            release();
        }
    }

    private synchronized void release() {
        isBusy = false;
    }

    private synchronized boolean isClosed() {
        return isClosed;
    }

    void close() throws IOException {
        synchronized (this) {
            isClosed = true;
        }
        Prepared unused = take();
        if (unused != null) {
            unused.file().close();
        }
    }
}
