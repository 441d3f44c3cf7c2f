package io.althing.store.engine;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactionOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.FlushOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.SstFileManager;
import org.rocksdb.Status;

/// Keeps RocksDB's merges within the free space. RocksDB calls a merge a compaction; here that word
/// means the deletion of old versions.
///
/// A merge writes its new files before it deletes the old ones. RocksDB's file manager is told how
/// large all files may become, and starts no merge whose input would exceed that. The options in
/// [RocksDbOptions] keep each merge small, so even a store that fills the disk is merged in steps
/// that fit. Thread-safe.
final class RocksDbMerges {
    /// The file manager would also fail flushes above its limit. So the limit is higher by this
    /// amount, and merges must leave the same amount unused.
    private static final long FLUSH_MARGIN_BYTES = Long.MAX_VALUE / 4;

    private enum Mode {
        /// The disk has space for any merge. Writes wait if the merges fall behind.
        AMPLE,
        /// A merge may have to wait for space, so writes must not wait for merges.
        TIGHT,
        /// Only [#reclaim] merges files.
        STOPPED
    }

    private final RocksDB database;
    private final List<ColumnFamilyHandle> families;
    private final SstFileManager files;
    private final EngineSpace space;
    private final Object reclaimLock = new Object();

    /// RocksDB is opened in the mode `STOPPED` if the disk is nearly full.
    @GuardedBy("this")
    private Mode mode;

    @GuardedBy("this")
    private boolean isReclaiming;

    RocksDbMerges(RocksDB database, List<ColumnFamilyHandle> families, RocksDbOptions options, EngineSpace space) {
        this.database = database;
        this.families = families;
        this.files = options.files;
        this.space = space;
        this.mode = options.isStopped ? Mode.STOPPED : Mode.AMPLE;
        files.setCompactionBufferSize(FLUSH_MARGIN_BYTES);
        adapt();
    }

    /// Adapts the merges that RocksDB starts by itself to the space that is free now.
    synchronized void adapt() {
        if (isReclaiming) {
            return;
        }
        long spaceBytes = space.mergeSpaceBytes();
        allow(spaceBytes);
        Mode next = spaceBytes == 0 ? Mode.STOPPED : spaceBytes < 2 * files.getTotalSize() ? Mode.TIGHT : Mode.AMPLE;
        if (next != mode) {
            mode = next;
            // The limits of the mode AMPLE are RocksDB's defaults.
            var changes = MutableColumnFamilyOptions.builder()
                    .setDisableAutoCompactions(next == Mode.STOPPED)
                    .setLevel0SlowdownWritesTrigger(next == Mode.AMPLE ? 20 : 1 << 20)
                    .setLevel0StopWritesTrigger(next == Mode.AMPLE ? 36 : 1 << 20)
                    .build();
            for (ColumnFamilyHandle family : families) {
                try {
                    space.freeUp(0);
                    database.setOptions(family, changes);
                } catch (RocksDBException _) {
                    // RocksDB could not save the options in a file, but it still uses them.
                }
            }
        }
    }

    private void allow(long spaceBytes) {
        files.setMaxAllowedSpaceUsage(FLUSH_MARGIN_BYTES + files.getTotalSize() + spaceBytes);
    }

    private synchronized void setReclaiming(boolean isOn) {
        isReclaiming = isOn;
    }

    /// Returns the space of deleted rows to the file system. First deletes the files without a
    /// current row, which needs no space. Returns false if a later step did not fit.
    ///
    /// @param hasCheckpoint whether a checkpoint keeps the old files. The steps then free nothing
    ///     for each other, so they need space for a whole copy
    boolean reclaim(boolean hasCheckpoint) throws RocksDBException {
        synchronized (reclaimLock) {
            setReclaiming(true);
            try {
                for (ColumnFamilyHandle family : families) {
                    deleteDeadFiles(family);
                }
                if (hasCheckpoint && space.mergeSpaceBytes() < files.getTotalSize()) {
                    return false;
                }
                long sizeBytes;
                do {
                    sizeBytes = files.getTotalSize();
                    if (space.withReserve(this::mergeAll)) {
                        return true;
                    }
                } while (files.getTotalSize() < sizeBytes - space.fileBytes());
                return false;
            } finally {
                setReclaiming(false);
                adapt();
            }
        }
    }

    private boolean mergeAll(long spaceBytes) {
        allow(spaceBytes);
        boolean isComplete = true;
        for (ColumnFamilyHandle family : families) {
            isComplete &= fits(() -> merge(family)) || fits(() -> mergeNewFilesOneByOne(family));
        }
        return isComplete;
    }

    private void merge(ColumnFamilyHandle family) throws RocksDBException {
        try (var options =
                new CompactRangeOptions().setExclusiveManualCompaction(true).setAllowWriteStall(true)) {
            database.compactRange(family, null, null, options);
        }
    }

    /// RocksDB merges all flushed files, which are at level 0, in one step. If they are too many
    /// for that, this method moves each of them down alone, to a level where it overlaps little. It
    /// leaves an empty level above the older rows, because RocksDB cuts a file into small steps
    /// when the file enters that level.
    private void mergeNewFilesOneByOne(ColumnFamilyHandle family) throws RocksDBException {
        List<LiveFileMetaData> flushed = filesOf(family).stream()
                .filter(file -> file.level() == 0)
                .sorted(Comparator.comparingLong(LiveFileMetaData::largestSeqno))
                .toList();
        try (var options = new CompactionOptions()
                .setCompression(CompressionType.DISABLE_COMPRESSION_OPTION)
                .setOutputFileSizeLimit(space.fileBytes())) {
            for (LiveFileMetaData file : flushed) {
                int occupied = overlapping(filesOf(family), file).stream()
                        .mapToInt(LiveFileMetaData::level)
                        .min()
                        .orElse(database.numberLevels(family));
                database.compactFiles(options, family, List.of(file.fileName()), Math.max(1, occupied - 2), 0, null);
            }
        }
        merge(family);
    }

    /// RocksDB starts to move a file of deletions down as soon as it is flushed, which is just when
    /// the rows below it are scanned. Each level that it passes can spoil one attempt.
    private void deleteDeadFiles(ColumnFamilyHandle family) throws RocksDBException {
        for (int attempt = 0; attempt < database.numberLevels(family); attempt++) {
            if (tryToDeleteDeadFiles(family)) {
                return;
            }
        }
    }

    /// Returns false if a dead file stays because a merge has changed its range since the scan.
    private boolean tryToDeleteDeadFiles(ColumnFamilyHandle family) throws RocksDBException {
        List<LiveFileMetaData> before = filesOf(family);
        List<LiveFileMetaData> dead = new ArrayList<>();
        for (LiveFileMetaData file : before) {
            if (file.level() > 0 && isSelfContained(file, before) && !hasRowIn(family, file)) {
                dead.add(file);
            }
        }
        if (dead.isEmpty()) {
            return true;
        }
        // The deletions that the scans have seen must be durable, or a crash would need the rows again.
        try (var wait = new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true)) {
            database.flush(wait, families);
        }
        database.pauseBackgroundWork();
        try {
            List<LiveFileMetaData> now = filesOf(family);
            // A merge since the scan may have moved new rows into the range.
            boolean hasChanged =
                    dead.removeIf(file -> !names(overlapping(now, file)).equals(names(overlapping(before, file))));
            for (LiveFileMetaData file : dead) {
                database.deleteFilesInRanges(family, List.of(file.smallestKey(), file.largestKey()), true);
            }
            return !hasChanged;
        } finally {
            database.continueBackgroundWork();
        }
    }

    /// RocksDB deletes all files within the range of `file`. Returns whether none of them lies
    /// above a file that stays, because a deleted row of that file could then appear again.
    private static boolean isSelfContained(LiveFileMetaData file, List<LiveFileMetaData> all) {
        int highestDeleted = file.level();
        int lowestKept = 0;
        for (LiveFileMetaData other : overlapping(all, file)) {
            if (Arrays.compareUnsigned(other.smallestKey(), file.smallestKey()) >= 0
                    && Arrays.compareUnsigned(other.largestKey(), file.largestKey()) <= 0) {
                highestDeleted = Math.min(highestDeleted, other.level());
            } else {
                lowestKept = Math.max(lowestKept, other.level());
            }
        }
        return lowestKept < highestDeleted;
    }

    private boolean hasRowIn(ColumnFamilyHandle family, LiveFileMetaData file) throws RocksDBException {
        try (var end = new Slice(Arrays.copyOf(file.largestKey(), file.largestKey().length + 1));
                var options = new ReadOptions().setFillCache(false).setIterateUpperBound(end);
                RocksIterator rows = database.newIterator(family, options)) {
            rows.seek(file.smallestKey());
            rows.status();
            return rows.isValid();
        }
    }

    private List<LiveFileMetaData> filesOf(ColumnFamilyHandle family) throws RocksDBException {
        byte[] name = family.getName();
        return database.getLiveFilesMetaData().stream()
                .filter(file -> Arrays.equals(file.columnFamilyName(), name))
                .toList();
    }

    /// Returns the files below level 0 whose range overlaps that of `file`.
    private static List<LiveFileMetaData> overlapping(List<LiveFileMetaData> all, LiveFileMetaData file) {
        return all.stream()
                .filter(other -> other.level() > 0
                        && Arrays.compareUnsigned(other.smallestKey(), file.largestKey()) <= 0
                        && Arrays.compareUnsigned(other.largestKey(), file.smallestKey()) >= 0)
                .toList();
    }

    private static List<String> names(List<LiveFileMetaData> files) {
        return files.stream().map(file -> file.level() + file.fileName()).toList();
    }

    private interface Step {
        void run() throws RocksDBException;
    }

    /// Runs a step, and returns false if it had too little space.
    private static boolean fits(Step step) {
        try {
            step.run();
            return true;
        } catch (RocksDBException e) {
            // RocksDB's Java API has no code for a merge that the file manager has refused. A step for one file is
            // aborted or invalid if RocksDB has begun to merge that file by itself.
            Status status = e.getStatus();
            if (status != null
                    && (List.of(Status.Code.Undefined, Status.Code.Aborted, Status.Code.InvalidArgument)
                                    .contains(status.getCode())
                            || status.getSubCode() == Status.SubCode.NoSpace)) {
                return false;
            }
            throw new EngineFailure("cannot merge the files of the store", e);
        }
    }
}
