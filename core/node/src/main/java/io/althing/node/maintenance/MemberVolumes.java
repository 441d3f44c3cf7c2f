package io.althing.node.maintenance;

import io.althing.journal.disk.Disk;
import io.althing.journal.disk.TrackedDisk;
import io.althing.node.DiskBudget;
import io.althing.node.maintenance.DiskSpaceMonitor.DiskSpace;
import io.althing.store.engine.EngineSpace;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongPredicate;

/// Measures and manages the free space of the one or two file systems that hold a member's data
/// directory and its journal. Each file system has a [ReserveFile], which keeps space allocated for
/// the time when the disk is full.
///
/// A reserve file is shortened only by the amount that a write needs right now, because the program
/// that has filled the disk may take whatever else becomes free. Thread-safe.
public final class MemberVolumes implements DiskSpaceMonitor.Volumes, TrackedDisk.Reserve, EngineSpace {
    /// The space that a file system needs for its own records, in addition to the written bytes.
    private static final long SLACK_BYTES = 128 << 10;

    /// How many pieces are added to a reserve file at a time, so that other writes hardly wait.
    private static final int PIECES_MAX = 8;

    private record Volume(String name, Path directory, ReserveFile reserve) {}

    private final Disk disk;
    private final Volume data;
    private final List<Volume> all;

    /// How many threads have borrowed the reserve. It is not filled up meanwhile.
    private final AtomicInteger borrowers = new AtomicInteger();

    /// Looks up the file systems of two directories, which need not exist yet.
    public MemberVolumes(Disk disk, Path dataDirectory, Path journalDirectory) {
        this.disk = disk;
        this.data = new Volume(DiskSpaceMonitor.DATA, dataDirectory, new ReserveFile(disk, dataDirectory));
        var journal = new Volume(DiskSpaceMonitor.JOURNAL, journalDirectory, new ReserveFile(disk, journalDirectory));
        boolean isShared = disk.space(dataDirectory).device()
                == disk.space(journalDirectory).device();
        this.all = isShared ? List.of(data) : List.of(data, journal);
    }

    @Override
    public List<DiskSpace> space() {
        return all.stream().map(this::space).toList();
    }

    private DiskSpace space(Volume volume) {
        Disk.Space space = disk.space(volume.directory);
        return new DiskSpace(volume.name, space.freeBytes() + volume.reserve.sizeBytes(), space.totalBytes());
    }

    @Override
    public void fillReserve(long dataBytes) {
        for (Volume volume : all) {
            DiskBudget budget = DiskBudget.of(disk, volume.directory);
            for (int piece = 0; piece < PIECES_MAX && borrowers.get() == 0; piece++) {
                long missingBytes = budget.reserveFileBytes(dataBytes) - volume.reserve.sizeBytes();
                if (!volume.reserve.grow(Math.min(missingBytes, unusedBytes(volume) - budget.flushSpaceBytes()))) {
                    break;
                }
            }
        }
    }

    /// Returns the free space without the reserve file.
    private long unusedBytes(Volume volume) {
        return disk.space(volume.directory).freeBytes();
    }

    @Override
    public boolean freeUp(Path path, long bytes) {
        Volume volume = path.startsWith(all.getLast().directory) ? all.getLast() : data;
        return volume.reserve.release(bytes + SLACK_BYTES - unusedBytes(volume));
    }

    @Override
    public void freeUp(long bytes) {
        freeUp(data.directory, bytes);
    }

    @Override
    public long fileBytes() {
        return DiskBudget.of(disk, data.directory).fileBytes();
    }

    @Override
    public long mergeSpaceBytes() {
        DiskSpace space = space(data);
        return space.isLow()
                ? 0
                : Math.max(0, unusedBytes(data) - space.budget().flushSpaceBytes());
    }

    @Override
    public boolean withReserve(LongPredicate work) {
        borrowers.incrementAndGet();
        try {
            // An eighth of the file stays for the journal.
            long missingBytes = DiskBudget.of(disk, data.directory).reserveBytes() - unusedBytes(data);
            data.reserve.release(Math.min(missingBytes, data.reserve.sizeBytes() / 8 * 7));
            return work.test(unusedBytes(data) - SLACK_BYTES);
        } finally {
            borrowers.decrementAndGet();
        }
    }
}
