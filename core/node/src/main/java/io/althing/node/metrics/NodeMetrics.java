package io.althing.node.metrics;

import io.althing.raft.log.LogPosition;
import io.althing.raft.membership.MemberId;
import io.althing.store.command.CommandResult.Failure;
import io.althing.store.module.WorkClass;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// All metrics of one member. They only observe: state that controls the member belongs into
/// [io.althing.node.condition.MemberCondition].
///
/// The bucket bounds are etcd's, so that dashboards for etcd work.
public final class NodeMetrics {
    public final Histogram journalSync = Histogram.doubling(0.001, 14);
    public final RecentDurations recentJournalSyncs = new RecentDurations();

    /// Supplies the position of the last entry in this member's log.
    public volatile Supplier<LogPosition> logEnd = () -> LogPosition.ZERO;

    /// Whether this member has the members' states compared periodically while it is the leader.
    public volatile boolean comparesStates;

    public final Histogram journalWrite = Histogram.doubling(0.001, 14);
    public final LongAdder journalBytes = new LongAdder();

    /// How many puts this member has refused because of old versions, by user. These puts never
    /// reach the store, which counts the other refusals. The meters of users drop deleted users.
    public final Map<String, Long> refusedPutsByUser = new ConcurrentHashMap<>();

    /// The time until each feature reaches its quota, by name. Only growing features have an entry.
    public final Map<String, Long> featureSecondsUntilFull = new ConcurrentHashMap<>();

    /// The time until each disk is full, by directory. Only disks that fill up have an entry.
    public final Map<String, Long> diskSecondsUntilFull = new ConcurrentHashMap<>();

    /// The number of entries that each sync of the journal made durable.
    public final Histogram syncEntries = Histogram.counting(1, 8);

    public final Histogram syncBytes = Histogram.counting(256, 10);

    /// The time from handing a batch of changes to the storage engine until readers can see it.
    public final Histogram publish = Histogram.doubling(0.001, 14);

    /// The latency of this member's batches of writes, by phase.
    public final WriteLatencyMetrics writeLatencyMetrics = new WriteLatencyMetrics();

    /// The time of a request to the leader for the index at which reads may be served.
    public final Histogram readIndex = Histogram.doubling(0.0001, 16);

    /// The time to apply one log entry with all its commands.
    public final Histogram apply = Histogram.doubling(0.0001, 20);

    public final LongAdder slowApplies = new LongAdder();

    /// The time to execute a read on the store, not counting the wait for the read index.
    public final Histogram range = Histogram.doubling(0.0001, 20);

    /// The time to hash the store at its newest revision.
    public final Histogram hash = Histogram.doubling(0.01, 15);

    /// The time to hash the store at a revision that the client selects.
    public final Histogram hashAtRevision = Histogram.doubling(0.01, 15);

    public final Histogram defragment = Histogram.doubling(0.1, 13);
    public final AtomicInteger defragmenting = new AtomicInteger();

    /// The time from a client's request for a snapshot until its last byte is sent.
    public final Histogram snapshot = Histogram.doubling(0.01, 17);

    public final LongAdder puts = new LongAdder();
    public final LongAdder ranges = new LongAdder();
    public final LongAdder deletes = new LongAdder();

    /// Transactions with more than one operation.
    public final LongAdder transactions = new LongAdder();

    public final LongAdder leaderChanges = new LongAdder();
    public final LongAdder failedWrites = new LongAdder();
    public final LongAdder failedReads = new LongAdder();
    public final LongAdder repeatedReads = new LongAdder();

    /// Reads from the disk that have blocked an event loop; see [EventLoopGuard].
    public final LongAdder eventLoopReads = new LongAdder();

    public final AtomicInteger snapshotsInstalling = new AtomicInteger();

    /// Snapshots sent between members.
    public final SnapshotTransferMetrics snapshotTransfers = new SnapshotTransferMetrics();

    public final ElectionMetrics elections = new ElectionMetrics();

    /// Learners that clients promoted through this member.
    public final LongAdder promotions = new LongAdder();

    public final LongAdder leasesGranted = new LongAdder();
    public final LongAdder leasesRevoked = new LongAdder();
    public final LongAdder leasesRenewed = new LongAdder();
    public final LongAdder leasesExpired = new LongAdder();

    /// The number of commands that were refused because applying them would take too much work, by
    /// the limit that they exceeded.
    public final Map<Failure, LongAdder> budgetRefusals = Stream.of(Failure.values())
            .filter(failure -> !failure.budgetText().isEmpty())
            .collect(Collectors.toMap(failure -> failure, _ -> new LongAdder(), (first, _) -> first, TreeMap::new));

    public final LongAdder sentEvents = new LongAdder();
    public final AtomicInteger watchStreams = new AtomicInteger();

    /// Calls that wait for etcd's locks and elections.
    public final WaitingCallMetrics lockQueueWaits = new WaitingCallMetrics();

    /// Calls that wait for Althing's locks, semaphores and elections.
    public final WaitingCallMetrics claimWaits = new WaitingCallMetrics();

    /// Calls that wait for a condition: latches and barriers.
    public final WaitingCallMetrics conditionWaits = new WaitingCallMetrics();

    public final ArchiveMetrics backup = new ArchiveMetrics();

    private final Map<WorkClass, WorkClassMetrics> workClasses = new EnumMap<>(WorkClass.class);
    private final Map<String, LongAdder> failedPromotions = new ConcurrentHashMap<>();
    private final Map<MemberId, Histogram> roundTrips = new ConcurrentHashMap<>();
    private final Map<String, Histogram> batchDurations = new ConcurrentHashMap<>();
    private final Map<String, LongSupplier> queues = new ConcurrentHashMap<>();
    private volatile Map<MemberId, Long> lags = Map.of();
    private final long slowApplyNanos;

    /// Creates the metrics, all at zero.
    ///
    /// @param slowApplyNanos an entry that takes longer than this to apply counts as slow
    public NodeMetrics(long slowApplyNanos) {
        this.slowApplyNanos = slowApplyNanos;
        for (WorkClass each : WorkClass.values()) {
            workClasses.put(each, new WorkClassMetrics());
        }
    }

    public WorkClassMetrics of(WorkClass workClass) {
        return Objects.requireNonNull(workClasses.get(workClass));
    }

    public void promotionFailed(String reason) {
        failedPromotions.computeIfAbsent(reason, any -> new LongAdder()).increment();
    }

    /// Promotions that failed, by the error that the client received.
    public SortedMap<String, LongAdder> failedPromotions() {
        return new TreeMap<>(failedPromotions);
    }

    public void applied(long nanos) {
        apply.observe(nanos);
        if (nanos > slowApplyNanos) {
            slowApplies.increment();
        }
    }

    /// Drops the metrics of members that have been removed from the cluster.
    public void forgetPeers(Predicate<MemberId> isRemoved) {
        roundTrips.keySet().removeIf(isRemoved);
        snapshotTransfers.forgetPeers(isRemoved);
    }

    public void roundTrip(MemberId peer, long nanos) {
        roundTrips.computeIfAbsent(peer, any -> Histogram.doubling(0.0001, 16)).observe(nanos);
    }

    public void lags(Map<MemberId, Long> entriesByPeer) {
        lags = entriesByPeer;
    }

    /// How many entries each peer was behind recently; known to the leader only.
    public Map<MemberId, Long> lags() {
        return lags;
    }

    /// Returns the histogram of how long the named thread takes for each batch of tasks.
    public Histogram batchDurations(String thread) {
        return batchDurations.computeIfAbsent(thread, any -> Histogram.doubling(0.00001, 20));
    }

    public SortedMap<String, Histogram> batchDurations() {
        return new TreeMap<>(batchDurations);
    }

    /// Registers a queue, whose length is read only when the metrics are requested.
    public void queue(String name, LongSupplier length) {
        queues.put(name, length);
    }

    public SortedMap<String, LongSupplier> queues() {
        return new TreeMap<>(queues);
    }

    /// The round-trip time of heartbeats by peer; known to the leader only.
    public Map<MemberId, Histogram> roundTrips() {
        return Map.copyOf(roundTrips);
    }
}
