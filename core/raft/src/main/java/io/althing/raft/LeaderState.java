package io.althing.raft;

import io.althing.raft.log.RaftLog;
import io.althing.raft.membership.Configuration;
import io.althing.raft.membership.MemberId;
import io.althing.raft.membership.Quorum;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// State that only a leader has: the progress of each peer, the waiting reads, and the times of its
/// next checks.
final class LeaderState implements RoleState {
    private final MemberId self;
    private final RaftLog log;
    private final RaftOptions options;
    final TreeMap<MemberId, FollowerProgress> peers = new TreeMap<>();
    final PendingReads reads = new PendingReads();

    /// For each peer, the reply to its latest request for a barrier. It is sent once it is true.
    final TreeMap<MemberId, RaftMessage.BarrierReply> barriers = new TreeMap<>();

    final long firstIndexOfTerm;
    long nextHeartbeatNanos;
    long nextQuorumCheckNanos;
    long uncommittedBytes;

    @Nullable
    MemberId transferTarget;

    long transferDeadlineNanos;
    boolean isTimeoutNowSent;

    LeaderState(MemberId self, RaftLog log, RaftOptions options, long nowNanos) {
        this.self = self;
        this.log = log;
        this.options = options;
        this.firstIndexOfTerm = log.lastIndex() + 1;
        this.nextHeartbeatNanos = nowNanos + options.heartbeatNanos();
        this.nextQuorumCheckNanos = nowNanos + options.electionTimeoutNanos();
    }

    @Override
    public RaftRole name() {
        return RaftRole.LEADER;
    }

    /// Adjusts the list of peers to a new configuration. New members are probed from the end of the
    /// log, and removed members are dropped.
    void applyConfiguration(Configuration configuration) {
        peers.keySet().retainAll(configuration.members());
        barriers.keySet().retainAll(configuration.members());
        for (MemberId id : configuration.members()) {
            if (!id.equals(self) && !peers.containsKey(id)) {
                FollowerProgress peer = new FollowerProgress(
                        log.lastIndex() + 1, options.inflightMaxMessages(), options.inflightMaxBytes());
                peer.active(true);
                peers.put(id, peer);
            }
        }
        if (transferTarget != null && !configuration.isVoter(transferTarget)) {
            transferTarget = null;
        }
    }

    /// Returns the member that should send a snapshot to this peer: the most advanced follower, to
    /// spare the leader; the leader itself if there is no such follower or if the last attempt
    /// failed.
    MemberId snapshotSource(MemberId to) {
        MemberId best = self;
        long bestIndex = log.startIndex() - 1;
        for (Map.Entry<MemberId, FollowerProgress> each : peers.entrySet()) {
            FollowerProgress peer = each.getValue();
            boolean isAble = peer.state() == FollowerProgress.State.REPLICATE && peer.isReachable();
            if (isAble && !each.getKey().equals(to) && peer.matchIndex() > bestIndex) {
                best = each.getKey();
                bestIndex = peer.matchIndex();
            }
        }
        FollowerProgress receiver = peers.get(to);
        return receiver == null || receiver.hasSnapshotFailed() ? self : best;
    }

    private long matchIndex(MemberId id) {
        if (id.equals(self)) {
            return log.durableIndex();
        }
        FollowerProgress peer = peers.get(id);
        return peer == null ? 0 : peer.matchIndex();
    }

    /// Returns the index of the first entry that at least one peer may lack.
    long firstMissingIndex() {
        long known = log.lastIndex();
        for (FollowerProgress peer : peers.values()) {
            known = Math.min(known, peer.matchIndex());
        }
        return known + 1;
    }

    /// The highest index that is durable at a majority, or at both majorities of a joint
    /// configuration.
    long reachedIndex() {
        return reachedIndex(this::matchIndex);
    }

    /// Returns whether the leader's own writes could commit an entry without a further reply.
    boolean awaitsOwnWrites() {
        return reachedIndex(id -> id.equals(self) ? log.lastIndex() : matchIndex(id)) > log.durableIndex();
    }

    private long reachedIndex(ToLongFunction<MemberId> match) {
        Configuration configuration = log.configuration();
        return Math.min(
                Quorum.majorityIndex(configuration.voters(), match),
                Quorum.majorityIndex(configuration.outgoing(), match));
    }

    private boolean isQuorum(Predicate<MemberId> condition) {
        Predicate<MemberId> orSelf = id -> id.equals(self) || condition.test(id);
        Configuration configuration = log.configuration();
        return Quorum.isMajority(configuration.voters(), orSelf) && Quorum.isMajority(configuration.outgoing(), orSelf);
    }

    /// Returns whether a majority was active since the last check, and starts the next interval.
    boolean checkQuorum() {
        boolean isReached = isQuorum(id -> {
            FollowerProgress peer = peers.get(id);
            return peer != null && peer.isRecentlyActive();
        });
        peers.values().forEach(peer -> peer.active(false));
        return isReached;
    }

    /// Returns whether the leader and the requester together are a majority. The requester's read
    /// request then proves that no later leader had been elected when it was sent, so the read
    /// needs no round of heartbeats.
    boolean isMajorityWith(MemberId requester) {
        return isQuorum(requester::equals);
    }

    boolean isRoundConfirmed() {
        return isQuorum(id -> {
            FollowerProgress peer = peers.get(id);
            return peer != null && peer.ackedRound() >= reads.round();
        });
    }

    /// Returns whether an entry of this leader's term is committed. Only then does the leader know
    /// the true commit index (Raft §8).
    boolean hasCommittedInTerm() {
        return log.commitIndex() >= firstIndexOfTerm;
    }

    long nextDeadlineNanos() {
        long deadlineNanos = Math.min(nextHeartbeatNanos, nextQuorumCheckNanos);
        return transferTarget == null ? deadlineNanos : Math.min(deadlineNanos, transferDeadlineNanos);
    }
}
