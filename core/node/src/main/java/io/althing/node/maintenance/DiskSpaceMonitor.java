package io.althing.node.maintenance;

import io.althing.node.ClusterHealth.MemberHealth;
import io.althing.node.DiskBudget;
import io.althing.node.Member;
import io.althing.node.condition.DiskHealth;
import io.althing.node.environment.SerialScheduler;
import io.althing.raft.membership.Quorum;
import io.althing.store.StoreView;
import io.althing.store.cluster.FullDisks;
import io.althing.store.cluster.MemberAlarm;
import io.althing.store.command.Command;
import io.althing.store.engine.EngineClosedException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Keeps a member's disks from filling up, because a member that cannot write must stop taking part
/// in the cluster. The [StorageQuota] is not enough for this: it limits only current data, while
/// old versions, the journal and other programs use space too. All members store the same data, so
/// their disks tend to fill up together.
///
/// If the free space of a member falls below the reserve of its [DiskBudget], it raises an alarm.
/// [DiskHealthMonitor] then makes it leave the leadership and its clients to other members. The
/// cluster accepts new data as long as a majority of the voters has no such alarm.
///
/// While the alarm is raised, the journal keeps fewer entries, and space that a compaction has
/// freed is returned to the file system. The alarm ends automatically when 125 % of the reserve is
/// free, or 100 % after a restart of the member. Used on one thread only.
public final class DiskSpaceMonitor {
    /// A member withdraws only after this many checks in a row have found its disk exhausted. If
    /// all disks fill up at once, the other members have raised their alarms by then.
    private static final int EXHAUSTED_CHECKS_MIN = 3;

    /// A defragmentation that had too little space is repeated after this many checks.
    private static final int RETRY_CHECKS = 30;

    /// The two possible values of [DiskSpace#directory].
    static final String DATA = "data";

    static final String JOURNAL = "journal";

    private static final long EVERY_NANOS = 1_000_000_000L;
    private static final System.Logger LOG = System.getLogger(DiskSpaceMonitor.class.getName());

    private final Member member;
    private final SerialScheduler scheduler;
    private final Volumes volumes;

    /// The directories whose free space has fallen below the reserve, and has not yet risen
    /// enough to end the alarm.
    private final Set<String> lowDirectories = new HashSet<>();

    /// The compacted revision when the store's files were last defragmented.
    private long defragmentedRevision;

    /// The result of [#compactedBytes] when the store's files were last defragmented.
    private long defragmentedBytes;

    private int exhaustedChecks;

    /// The checks until an incomplete defragmentation is repeated; 0 if the last one was complete.
    private int checksUntilRetry;

    /// The file systems that the member writes to.
    public interface Volumes {
        /// Returns the space of each file system, beginning with that of the data directory.
        List<DiskSpace> space();

        /// Lets the reserve files grow a little, if they are too small for this much data.
        default void fillReserve(long dataBytes) {}
    }

    /// The space of one file system.
    ///
    /// @param directory what the file system holds: `data` or `journal`
    /// @param freeBytes the space that this process may still use, including its reserve file
    /// @param totalBytes the size of the file system
    public record DiskSpace(String directory, long freeBytes, long totalBytes) {
        public DiskBudget budget() {
            return new DiskBudget(totalBytes);
        }

        boolean isLow() {
            return budget().isLow(freeBytes);
        }

        boolean isFreed() {
            return budget().missingBytes(freeBytes) <= 0;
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

    /// Checks the volumes every second, and before each flush of the store. So the alarm comes in
    /// time however fast clients write.
    ///
    /// @param scheduler the member's background thread
    public static void start(Member member, SerialScheduler scheduler, Volumes volumes) {
        var monitor = new DiskSpaceMonitor(member, scheduler, volumes);
        member.condition().disk().beforeFlush = () -> monitor.updateAlarm(volumes.space());
        monitor.scheduleNext();
    }

    private void scheduleNext() {
        scheduler.schedule(EVERY_NANOS, () -> {
            try {
                StoreView store = member.store();
                volumes.fillReserve(store.size().fileBytes()
                        + member.condition().disk().journalFileBytes.get());
                List<DiskSpace> all = volumes.space();
                checkExhaustion(all);
                if (updateAlarm(all) && isDefragmentationDue(store, all)) {
                    defragment(store);
                }
            } catch (EngineClosedException _) {
                // A snapshot is replacing the store.
            }
            scheduleNext();
        });
    }

    /// Raises or clears this member's alarm, and returns whether a raised alarm stays.
    private boolean updateAlarm(List<DiskSpace> all) {
        StoreView store = member.store();
        MemberAlarm own = new MemberAlarm(member.status().memberId(), MemberAlarm.Kind.DISK_FULL);
        boolean isRaised = store.alarms().contains(own);
        all.stream().filter(DiskSpace::isLow).forEach(each -> lowDirectories.add(each.directory()));
        all.stream().filter(DiskSpace::isFreed).forEach(each -> lowDirectories.remove(each.directory()));
        // The journal's disk is the last, whether it is a separate one or not.
        member.condition().disk().isJournalDiskLow =
                lowDirectories.contains(all.getLast().directory());
        if (!isRaised && all.stream().anyMatch(DiskSpace::isLow)) {
            all.stream()
                    .filter(DiskSpace::isLow)
                    .forEach(diskSpace -> log(System.Logger.Level.ERROR, "disk_full", diskSpace, diskSpace.remedy()));
            member.write(new Command.RaiseAlarm(own), outcome -> {});
        } else if (isRaised && lowDirectories.isEmpty()) {
            all.forEach(diskSpace ->
                    log(System.Logger.Level.INFO, "disk_space_freed", diskSpace, "the disk has enough space again"));
            member.write(new Command.ClearAlarm(own), outcome -> {});
        }
        return isRaised && !lowDirectories.isEmpty();
    }

    /// Defragments explicitly, because the engine does not merge its files on a nearly full disk.
    private void defragment(StoreView store) {
        defragmentedRevision = store.compactedRevision();
        defragmentedBytes = compactedBytes(store);
        checksUntilRetry = store.defragment() ? 0 : RETRY_CHECKS;
        if (checksUntilRetry > 0) {
            DiskSpace data = volumes.space().getFirst();
            log(System.Logger.Level.WARNING, "defragmentation_incomplete", data, data.remedy());
        }
    }

    /// A defragmentation rewrites the files that have deleted data. It follows each compaction of
    /// etcd's keys. The other features are compacted up to once a second, so their compactions
    /// cause a defragmentation only if new data is refused and they have freed enough to end the
    /// alarm.
    private boolean isDefragmentationDue(StoreView store, List<DiskSpace> all) {
        if (checksUntilRetry > 0 && --checksUntilRetry == 0) {
            return true;
        }
        if (defragmentedRevision < store.compactedRevision()) {
            return store.isCompactionDone();
        }
        long freedBytes = compactedBytes(store) - defragmentedBytes;
        DiskSpace data = all.getFirst();
        return lowDirectories.contains(DATA)
                && store.fullDisks().refusesNewData()
                && freedBytes
                        >= Math.max(data.budget().fileBytes(), data.budget().missingBytes(data.freeBytes()));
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
        DiskHealth disk = member.condition().disk();
        boolean isExhausted = all.stream().anyMatch(each -> each.budget().isExhausted(each.freeBytes()));
        exhaustedChecks = isExhausted ? exhaustedChecks + 1 : 0;
        if (exhaustedChecks < EXHAUSTED_CHECKS_MIN) {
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
                Long.toString(diskSpace.budget().reserveBytes()),
                note);
    }
}
