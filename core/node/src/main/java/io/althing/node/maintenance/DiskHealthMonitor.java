package io.althing.node.maintenance;

import io.althing.node.ClusterHealth;
import io.althing.node.condition.DiskHealth;
import io.althing.node.condition.DiskState;
import io.althing.node.environment.Environment;
import io.althing.node.environment.PeerMessage;
import io.althing.node.membership.TransferTarget;
import io.althing.raft.Raft;
import io.althing.raft.RaftInput;
import io.althing.raft.RaftRole;
import io.althing.raft.membership.Configuration;
import io.althing.raft.membership.MemberId;
import io.althing.raft.membership.Quorum;
import io.althing.store.cluster.FullDisks;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Determines the [DiskState] of a running member, and keeps a sick member out of the leadership.
/// Heartbeats need no disk, so the other members would not notice the problem.
///
/// A member is sick only if a majority of the voters is better off. If all disks are equally slow
/// or full, moving the leadership does not help, and clients have no better member to go to. So a
/// member with a slow disk asks the other voters how slow their disks are.
///
/// Used on the core thread only.
public final class DiskHealthMonitor {
    private static final System.Logger LOG = System.getLogger(DiskHealthMonitor.class.getName());

    /// A write counts as stalled after an election timeout, but never sooner than this.
    private static final long STALL_NANOS_MIN = 1_000_000_000L;

    /// Another disk counts as faster only if it is this many times as fast.
    private static final int FASTER_FACTOR = 4;

    /// The disk counts as hung when one write has taken this many times the stall time.
    private static final int HUNG_FACTOR = 10;

    /// The time between two attempts to transfer the leadership, in multiples of the stall time.
    /// Writes wait during an attempt, so failing attempts must be rare.
    private static final int TRANSFER_FACTOR = 5;

    /// The progress of the journal's writes, as sequence numbers.
    public interface JournalProgress {
        long submittedSequence();

        long durableSequence();
    }

    private record PeerDisk(long slowestNanos, long receivedNanos) {}

    private final Raft raft;
    private final JournalProgress journal;
    private final Supplier<FullDisks> fullDisks;
    private final Consumer<RaftInput> step;
    private final Environment environment;
    private final DiskHealth health;
    private final long stallNanos;
    private final JournalDelay delay;
    private final Map<MemberId, PeerDisk> peerDisks = new TreeMap<>();
    private long nextTransferNanos;

    public DiskHealthMonitor(
            Raft raft,
            JournalProgress journal,
            Supplier<FullDisks> fullDisks,
            Consumer<RaftInput> step,
            Environment environment,
            long electionTimeoutNanos) {
        this.raft = raft;
        this.journal = journal;
        this.fullDisks = fullDisks;
        this.step = step;
        this.environment = environment;
        this.health = environment.condition().disk();
        this.stallNanos = Math.max(STALL_NANOS_MIN, electionTimeoutNanos);
        this.nextTransferNanos = environment.monotonicClock().nanoTime();
        this.delay = new JournalDelay(stallNanos, nextTransferNanos);
    }

    public void onQuery(MemberId from) {
        environment.peerNetwork().send(from, new PeerMessage.DiskReport(delay.reportedSlowestNanos()));
    }

    public void onReport(MemberId from, long slowestNanos) {
        peerDisks.put(
                from, new PeerDisk(slowestNanos, environment.monotonicClock().nanoTime()));
    }

    public void tick(long nowNanos) {
        measure(nowNanos);
        Raft.RaftStatus status = raft.status();
        peerDisks.values().removeIf(peer -> nowNanos - peer.receivedNanos > 2 * stallNanos);
        if (delay.isSlow()) {
            status.configuration().members().stream()
                    .filter(id -> !id.equals(status.self()))
                    .forEach(id -> environment.peerNetwork().send(id, new PeerMessage.DiskQuery()));
        }
        DiskState state = diagnose(status);
        if (state != health.state) {
            state.log("");
            health.state = state;
            step.accept(new RaftInput.DeferElections(state != DiskState.OK));
        }
        if (state != DiskState.OK && status.role() == RaftRole.LEADER && nextTransferNanos - nowNanos <= 0) {
            transferLeadership(status, nowNanos);
        }
    }

    private void measure(long nowNanos) {
        boolean wasStalled = delay.isStalled();
        delay.sample(nowNanos, journal.submittedSequence(), journal.durableSequence());
        if (delay.isStalled() && !wasStalled) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "event=disk_stalled ms={0} note=\"a write to the journal has not completed; check this"
                            + " member''s disk\"",
                    Long.toString(delay.waitingNanos() / 1_000_000));
        } else if (wasStalled && !delay.isStalled()) {
            LOG.log(System.Logger.Level.WARNING, "event=disk_answers note=\"writes to the journal complete again\"");
        }
    }

    private DiskState diagnose(Raft.RaftStatus status) {
        Configuration configuration = status.configuration();
        if (delay.isSlow()
                && !peerDisks.isEmpty()
                && Quorum.isMajority(configuration.voters(), this::isFaster)
                && Quorum.isMajority(configuration.outgoing(), this::isFaster)) {
            return delay.waitingNanos() >= HUNG_FACTOR * stallNanos ? DiskState.HUNG : DiskState.SLOW;
        }
        if (!fullDisks.get().mustStepAside(status.self().value())) {
            return DiskState.OK;
        }
        // A leader first hands over the leadership, which is quicker than an election.
        return health.isOutOfSpace && status.role() != RaftRole.LEADER ? DiskState.FULL : DiskState.NEARLY_FULL;
    }

    private boolean isFaster(MemberId id) {
        PeerDisk peer = peerDisks.get(id);
        return peer != null && peer.slowestNanos <= delay.ownSlowestNanos() / FASTER_FACTOR;
    }

    private void transferLeadership(Raft.RaftStatus status, long nowNanos) {
        FullDisks disks = fullDisks.get();
        SortedMap<MemberId, Raft.PeerProgress> progress = raft.progress();
        progress.values()
                .removeIf(peer -> status.commitIndex() - peer.matchIndex() > ClusterHealth.TRAILING_ENTRIES_MAX);
        TransferTarget.select(
                        progress,
                        id -> status.configuration().isVoter(id)
                                && !disks.isFull(id.value())
                                && (health.state == DiskState.NEARLY_FULL || isFaster(id)),
                        environment.condition().warmth()::isPeerWarm)
                .ifPresent(to -> {
                    nextTransferNanos = nowNanos + TRANSFER_FACTOR * stallNanos;
                    step.accept(new RaftInput.TransferLeadership(to));
                });
    }
}
