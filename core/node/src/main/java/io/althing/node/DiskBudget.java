package io.althing.node;

import io.althing.journal.disk.Disk;
import java.nio.file.Path;

/// Divides a disk between all that a member stores. Every limit that depends on the size of a disk
/// is defined here. The *reserve* is space that new data may not use, so that a member with a full
/// disk can still elect a leader, renew leases and delete data.
///
/// | part | size | on 5 GiB | on 100 GiB |
/// |---|---|---|---|
/// | the reserve | a tenth, at most 1 GiB | 0.5 | 1 |
/// | the journal | 1.25 times the reserve | 0.63 | 1.25 |
/// | the store, and so the default quotas | half of the rest | 1.94 | 48.9 |
/// | a copy of the store: a snapshot, or replaced data | the other half | 1.94 | 48.9 |
///
/// Half of the reserve is the space in which the store merges its files. The member allocates the
/// other half as the *reserve file*, so that no other program can take it. New data is refused when
/// less than the reserve is free. The methods count the reserve file as free space, unless their
/// comment says otherwise.
///
/// The parts depend on the size of the disk and not on its free space, so that members with equal
/// disks have equal limits, also after a restart.
public record DiskBudget(long totalBytes) {
    private static final long MIB = 1 << 20;
    private static final long RESERVE_BYTES_MAX = 1024 * MIB;
    private static final long RESERVE_FILE_BYTES_MIN = 4 * MIB;

    /// With a smaller disk, the reserve file could not hold a few writes of the largest size.
    private static final int REQUESTS_MIN = 64;

    private static final long TOTAL_BYTES_MIN = 96 * MIB;

    /// Returns the budget of the disk that holds a directory, which need not exist yet.
    public static DiskBudget of(Disk disk, Path directory) {
        return new DiskBudget(disk.space(directory).totalBytes());
    }

    /// Returns the size of the smallest disk that has space for these quotas, the journal and the
    /// reserve. It has no space for a copy of a store that fills the quotas.
    public static long neededBytes(long quotaBytes, int requestMaxBytes) {
        // The journal and the reserve take 9/40 of a small disk, and 9/4 of the largest reserve on a large one.
        double withQuotas = Math.min(quotaBytes * (40.0 / 31), quotaBytes + RESERVE_BYTES_MAX * 2.25);
        return Math.max((long) Math.ceil(withQuotas), Math.max(TOTAL_BYTES_MIN, (long) REQUESTS_MIN * requestMaxBytes));
    }

    /// Returns why a copy of the store must not be written to a directory now, or an empty string
    /// if it fits. A copy may use the space for merging files, but not the reserve file.
    public static String whyNoSpaceForCopy(Disk disk, Path directory, long copyBytes) {
        Disk.Space space = disk.space(directory);
        long neededBytes = copyBytes + new DiskBudget(space.totalBytes()).flushSpaceBytes();
        return space.freeBytes() >= neededBytes
                ? ""
                : "it needs " + Math.ceilDiv(neededBytes, MIB) + " MiB on the disk of " + directory + ", but only "
                        + space.freeBytes() / MIB + " MiB are free; free space on that disk, or enlarge it";
    }

    public long reserveBytes() {
        return Math.min(RESERVE_BYTES_MAX, totalBytes / 10);
    }

    /// Returns the size that the reserve file should have. Little data needs little space to be
    /// deleted, so a new member writes only a small file.
    ///
    /// @param dataBytes the size of the store and the journal
    public long reserveFileBytes(long dataBytes) {
        return Math.min(reserveBytes() / 2, RESERVE_FILE_BYTES_MIN + 2 * dataBytes);
    }

    /// Returns the size of a segment of the journal and of a file of the store. The store is
    /// flushed after this many bytes of entries.
    public long fileBytes() {
        return reserveBytes() / 16;
    }

    /// Returns the free space that all optional work leaves for the next flushes of the store.
    public long flushSpaceBytes() {
        return 2 * fileBytes();
    }

    /// Returns how much of the journal is kept for members that are behind.
    public long keptJournalBytes(boolean isLow) {
        return reserveBytes() / (isLow ? 8 : 2);
    }

    /// Returns the size of the journal above which no entries are kept for a backup or a standby.
    public long heldJournalBytes(boolean isLow) {
        return 2 * keptJournalBytes(isLow);
    }

    /// Returns the most that the journal takes: the held entries, a spare segment, and the entries
    /// since the last flush.
    public long journalBytes() {
        return heldJournalBytes(false) + 4 * fileBytes();
    }

    public long storeBytes() {
        return (totalBytes - reserveBytes() - journalBytes()) / 2;
    }

    /// Returns the default quota of etcd's keys.
    public long keysQuotaBytes() {
        return totalBytes / 4;
    }

    /// Returns the default quota of all other features together. A sixteenth of the store is left
    /// for its index and for the old versions of these features.
    public long featuresQuotaBytes() {
        return storeBytes() / 16 * 15 - keysQuotaBytes();
    }

    /// Returns whether so little is free that the member raises its alarm.
    public boolean isLow(long freeBytes) {
        return freeBytes < reserveBytes();
    }

    /// Returns how much more space must be free to end the alarm; 0 or less if it may end.
    public long missingBytes(long freeBytes) {
        return reserveBytes() / 4 * 5 - freeBytes;
    }

    /// Returns whether so little is free that the member withdraws if the others can do without it.
    public boolean isExhausted(long freeBytes) {
        return freeBytes < reserveBytes() / 4;
    }

    /// Returns whether enough is free for a member that has withdrawn to start again.
    public boolean allowsReturn(long freeBytes) {
        return freeBytes >= reserveBytes() / 2;
    }
}
