package io.althing.node.maintenance;

import io.althing.node.ClusterHealth.MemberHealth;
import io.althing.node.Member;
import io.althing.node.environment.SerialScheduler;
import io.althing.node.metrics.DiskHealth;
import io.althing.raft.membership.Quorum;
import io.althing.store.StoreView;
import io.althing.store.cluster.FullDisks;
import io.althing.store.cluster.MemberAlarm;
import io.althing.store.command.Command;
import io.althing.store.engine.EngineClosedException;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Keeps a member's disks from filling up, because a member that cannot write must withdraw. The
/// [StorageQuota] is not enough for this: it limits only current data, while old versions, the
/// journal and other programs use space too. All members store the same data, so their disks tend
/// to fill up together.
///
/// If the free space of one member falls below a *reserve*, it raises an alarm, and
/// [DiskHealthMonitor] makes it step aside. New data is refused only if the voters without such an
/// alarm are no majority. While the alarm is raised, space that a compaction has freed is returned
/// to the file system. The alarm ends automatically when twice the reserve is free; after a restart
/// of the member, the reserve itself is enough. Used on one thread only.
public final class DiskSpaceMonitor {
    /// The free space below which the alarm is raised on a normal volume. The storage engine needs
    /// this much temporary space to merge its files.
    private static final long RESERVE_BYTES_MAX = 1L << 30;

    /// On a small volume, the alarm is raised when the free space falls below the volume's size
    /// divided by this number.
    private static final int RESERVE_SHARE = 10;

    /// The two possible values of [DiskSpace#directory].
    static final String DATA = "data";

    static final String JOURNAL = "journal";

    private static final long EVERY_NANOS = 1_000_000_000L;
    private static final System.Logger LOG = System.getLogger(DiskSpaceMonitor.class.getName());

    private final Member member;
    private final SerialScheduler scheduler;
    private final Volumes volumes;

    /// The directories whose free space has fallen below the reserve, and has not yet risen to
    /// twice the reserve.
    private final Set<String> lowDirectories = new HashSet<>();

    /// The compacted revision when the store's files were last defragmented.
    private long defragmentedRevision;

    /// The result of [#compactedBytes] when the store's files were last defragmented.
    private long defragmentedBytes;

    /// The file systems that the member writes to.
    public interface Volumes {
        /// Returns the free and the total space of each file system.
        ///
        /// @throws IOException if the space cannot be determined
        List<DiskSpace> space() throws IOException;
    }

    /// The space of one file system.
    ///
    /// @param directory what the file system holds: `data` or `journal`
    /// @param freeBytes the space that this process may still use
    /// @param totalBytes the size of the file system
    public record DiskSpace(String directory, long freeBytes, long totalBytes) {
        long reserveBytes() {
            return Math.min(RESERVE_BYTES_MAX, totalBytes / RESERVE_SHARE);
        }

        boolean isLow() {
            return freeBytes < reserveBytes();
        }

        boolean isFreed() {
            return freeBytes >= 2 * reserveBytes();
        }

        /// Returns how much space must be freed to end the alarm, but at least a quarter of the
        /// reserve, so that defragmentations stay rare.
        long missingBytes() {
            return Math.max(reserveBytes() / 4, 2 * reserveBytes() - freeBytes);
        }

        /// Returns whether so little is free that the member should stop writing if it can.
        boolean isExhausted() {
            return freeBytes < reserveBytes() / 4;
        }

        /// Returns whether enough is free for a member that has withdrawn to start again.
        public boolean allowsReturn() {
            return freeBytes >= reserveBytes() / 2;
        }

        /// Returns advice for the operator. It differs for the journal's disk, because compacting
        /// keys does not shrink the journal.
        String remedy() {
            return directory.equals(JOURNAL)
                    ? "free space on the disk of --wal-dir, or enlarge it"
                    : "delete keys and compact, or free disk space";
        }
    }

    private DiskSpaceMonitor(Member member, SerialScheduler scheduler, Volumes volumes) {
        this.member = member;
        this.scheduler = scheduler;
        this.volumes = volumes;
    }

    /// Checks the volumes every second.
    public static void start(Member member, SerialScheduler scheduler, Volumes volumes) {
        new DiskSpaceMonitor(member, scheduler, volumes).scheduleNext();
    }

    private void scheduleNext() {
        scheduler.schedule(EVERY_NANOS, () -> {
            try {
                List<DiskSpace> all = volumes.space();
                check(all);
                checkExhaustion(all);
            } catch (IOException | EngineClosedException _) {
                // Ignore both exceptions. A disk error is reported by the next write, and a closed store is being
                // replaced by a snapshot.
            }
            scheduleNext();
        });
    }

    private void check(List<DiskSpace> all) {
        StoreView store = member.store();
        MemberAlarm own = new MemberAlarm(member.status().memberId(), MemberAlarm.Kind.DISK_FULL);
        boolean isRaised = store.alarms().contains(own);
        all.stream().filter(DiskSpace::isLow).forEach(each -> lowDirectories.add(each.directory()));
        all.stream().filter(DiskSpace::isFreed).forEach(each -> lowDirectories.remove(each.directory()));
        if (!isRaised && all.stream().anyMatch(DiskSpace::isLow)) {
            all.stream()
                    .filter(DiskSpace::isLow)
                    .forEach(diskSpace -> log(System.Logger.Level.ERROR, "disk_full", diskSpace, diskSpace.remedy()));
            member.write(new Command.RaiseAlarm(own), outcome -> {});
        } else if (isRaised && lowDirectories.isEmpty()) {
            all.forEach(diskSpace ->
                    log(System.Logger.Level.INFO, "disk_space_freed", diskSpace, "the disk has enough space again"));
            member.write(new Command.ClearAlarm(own), outcome -> {});
        } else if (isRaised && isDefragmentationDue(store, all)) {
            // Defragment explicitly, because the engine frees the space by itself only while new data is written.
            defragmentedRevision = store.compactedRevision();
            defragmentedBytes = compactedBytes(store);
            store.defragment();
        }
    }

    /// A defragmentation rewrites all files of the store. It follows each compaction of etcd's
    /// keys. The other features are compacted up to once a second, so their compactions cause a
    /// defragmentation only if new data is refused and they have freed enough to end the alarm.
    private boolean isDefragmentationDue(StoreView store, List<DiskSpace> all) {
        if (defragmentedRevision < store.compactedRevision()) {
            return store.isCompactionDone();
        }
        long freedBytes = compactedBytes(store) - defragmentedBytes;
        return lowDirectories.contains(DATA)
                && store.fullDisks().refusesNewData()
                && all.stream().anyMatch(disk -> disk.directory().equals(DATA) && freedBytes >= disk.missingBytes());
    }

    /// Returns the size of all old versions that compactions have ever deleted.
    private static long compactedBytes(StoreView store) {
        return store.usage().all().stream()
                .mapToLong(usage -> usage.everSupersededBytes() - usage.oldBytes())
                .sum();
    }

    /// Reports whether the member should withdraw before its disk fills up completely. It stays
    /// as long as the cluster needs it for a majority.
    private void checkExhaustion(List<DiskSpace> all) {
        DiskHealth disk = member.metrics().diskHealth;
        if (all.stream().noneMatch(DiskSpace::isExhausted)) {
            disk.isOutOfSpace = false;
            return;
        }
        FullDisks disks = member.store().fullDisks();
        member.health(health -> {
            var voters = health.members().stream().filter(MemberHealth::isVoter).toList();
            disk.isOutOfSpace = Quorum.isMajority(voters, voter -> voter.isCaughtUp() && !disks.isFull(voter.id()));
        });
    }

    private static void log(System.Logger.Level level, String event, DiskSpace diskSpace, String note) {
        LOG.log(
                level,
                "event={0} directory={1} free_bytes={2} reserve_bytes={3} note=\"{4}\"",
                event,
                diskSpace.directory(),
                Long.toString(diskSpace.freeBytes()),
                Long.toString(diskSpace.reserveBytes()),
                note);
    }
}
