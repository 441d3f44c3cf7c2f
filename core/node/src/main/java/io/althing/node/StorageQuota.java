package io.althing.node;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.node.metrics.LogThrottle;
import io.althing.store.Store;
import io.althing.store.cluster.MemberAlarm;
import io.althing.store.command.AuthChange;
import io.althing.store.command.Command;
import io.althing.store.command.KeyOperation;
import io.althing.store.command.MembershipChange;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Limits the amount of data that a cluster accepts. Only the bytes of current keys and values
/// count, so deleting keys frees quota at once, without compaction or defragmentation.
///
/// Leases have a separate limit, because every member keeps them on its heap. Leases that exceeded
/// the heap would stop all members, and again after each restart.
///
/// Each member checks the requests of its own clients against its own state, so concurrent requests
/// may slightly exceed the limit. As in etcd, the first write that does not fit raises an alarm for
/// the whole cluster.
///
/// @param bytesMax the quota in bytes; 0 or less for no limit
/// @param clearsAlarmAutomatically whether writes are accepted again as soon as there is enough
///     space. Otherwise an operator must clear the alarm
/// @param memoryBytesMax the limit for [Store#memoryBytes]
public record StorageQuota(long bytesMax, boolean clearsAlarmAutomatically, long memoryBytesMax) {
    private static final System.Logger LOG = System.getLogger(StorageQuota.class.getName());

    @Limit(of = "percentage of a member's heap for leases", beyond = "the alarm NOSPACE is raised")
    private static final int HEAP_PERCENT_MAX = 30;

    @GuardedBy("itself")
    private static final LogThrottle THROTTLE = new LogThrottle();

    public static final StorageQuota NONE = new StorageQuota(0, false);

    /// The overhead in bytes that etcd assumes for a key-value pair and, below, for a lease.
    private static final long PAIR_BYTES = 256;

    private static final long LEASE_BYTES = 64;

    /// An alarm is cleared automatically when usage has fallen to this fraction of the limit.
    private static final double CLEARED_BELOW = 0.9;

    /// The quota of etcd, which applies if the size of the disk is unknown.
    private static final long FALLBACK_BYTES = 2L << 30;

    /// Returns the default quota, which is a quarter of the disk. The rest is for old versions, the
    /// journal and snapshots. The quota depends on the size of the disk, not on its free space, so
    /// that members with equal disks have equal quotas, also after a restart.
    ///
    /// @param dataDirectory the member's data directory, which need not exist yet
    public static long defaultBytes(Path dataDirectory) {
        Path existing = dataDirectory.toAbsolutePath();
        while (!existing.toFile().exists() && existing.getParent() instanceof Path parent) {
            existing = parent;
        }
        long diskBytes = existing.toFile().getTotalSpace();
        return diskBytes <= 0 ? FALLBACK_BYTES : diskBytes / 4;
    }

    /// Creates a quota without a memory limit.
    public StorageQuota(long bytesMax, boolean clearsAlarmAutomatically) {
        this(bytesMax, clearsAlarmAutomatically, Long.MAX_VALUE);
    }

    /// Returns this quota with a memory limit that is derived from the maximum heap of this
    /// process.
    public StorageQuota withinHeap() {
        return new StorageQuota(
                bytesMax, clearsAlarmAutomatically, Runtime.getRuntime().maxMemory() / 100 * HEAP_PERCENT_MAX);
    }

    /// Returns the commands that must precede a write: one that raises the alarm if the write would
    /// exceed the quota, or those that clear alarms if there is space again. Usually the list is
    /// empty.
    public List<Command> alarmCommands(Command command, Store store, long memberId) {
        long cost = cost(command);
        if (cost == 0) {
            return List.of();
        }
        double diskShare = bytesMax <= 0 ? 0 : (double) (store.liveBytes() + cost) / bytesMax;
        double memoryShare = (double) store.memoryBytes() / memoryBytesMax;
        if (memoryShare > 1) {
            logMemoryFull(store);
        }
        double share = Math.max(diskShare, memoryShare);
        MemberAlarm own = new MemberAlarm(memberId, MemberAlarm.Kind.NO_SPACE);
        if (share > 1) {
            return store.alarms().contains(own) ? List.of() : List.of(new Command.RaiseAlarm(own));
        }
        List<Command> cleared = new ArrayList<>();
        if (clearsAlarmAutomatically && share <= CLEARED_BELOW) {
            for (MemberAlarm memberAlarm : store.alarms()) {
                if (memberAlarm.kind() == MemberAlarm.Kind.NO_SPACE) {
                    cleared.add(new Command.ClearAlarm(memberAlarm));
                }
            }
        }
        return cleared;
    }

    private void logMemoryFull(Store store) {
        synchronized (THROTTLE) {
            if (THROTTLE.admit("memory_full", System.nanoTime()) < 0) {
                return;
            }
        }
        LOG.log(
                System.Logger.Level.WARNING,
                "event=memory_full state_bytes={0} at_most={1} note=\"revoke leases, or give the members more heap\"",
                Long.toString(store.memoryBytes()),
                Long.toString(memoryBytesMax));
    }

    private static long cost(Command command) {
        return switch (command) {
            case Command.Put put -> cost(put);
            case Command.Transaction transaction -> cost(transaction);
            case Command.ModuleRequest moduleRequest -> cost(moduleRequest);
            case Command.Batch(var commands) ->
                commands.stream().mapToLong(StorageQuota::cost).sum();
            case Command.GrantLease _ -> LEASE_BYTES;
            case Command.DeleteRange _, Command.Compact _, Command.RevokeLease _, Command.ExpireLeases _ -> 0;
            case Command.CheckState _,
                    Command.RaiseFeatureLevel _,
                    Command.RaiseAlarm _,
                    Command.ClearAlarm _,
                    Command.RecordAudit _,
                    Command.MoveLeader _,
                    Command.AcceptClockJump _,
                    AuthChange _,
                    MembershipChange _ -> 0;
            case Command.Authenticated(var _, var _, var plain) -> cost(plain);
            case Command.Audited audited -> cost(audited.unwrap());
        };
    }

    private static long cost(Command.Put put) {
        return PAIR_BYTES + put.key().length() + put.value().length();
    }

    /// Estimates how many bytes a request to a module adds, from its names and its size.
    private static long cost(Command.ModuleRequest moduleRequest) {
        int names = moduleRequest.names().stream().mapToInt(Bytes::length).sum();
        return moduleRequest.takesSpace()
                ? PAIR_BYTES * moduleRequest.names().size()
                        + names
                        + moduleRequest.request().length()
                : 0;
    }

    private static long cost(Command.Transaction transaction) {
        return Math.max(cost(transaction.success()), cost(transaction.failure()));
    }

    private static long cost(List<KeyOperation> keyOperations) {
        long sum = 0;
        for (KeyOperation keyOperation : keyOperations) {
            sum += switch (keyOperation) {
                case Command.Put put -> cost(put);
                case Command.Transaction nested -> cost(nested);
                case Command.DeleteRange _, RangeQuery _ -> 0;
            };
        }
        return sum;
    }
}
