package io.althing.raft;

import io.althing.raft.log.EntryKind;
import io.althing.raft.log.LogEntry;
import io.althing.raft.log.LogPosition;
import io.althing.raft.log.RaftLog;
import io.althing.raft.membership.Configuration;
import io.althing.raft.membership.MemberId;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// One member's consensus state: Raft with pre-vote, check-quorum, ReadIndex, pipelining, learners,
/// joint configurations and leadership transfer. Used by one thread only.
///
/// This class dispatches each input. The rules are in [Elections], [ProposalAdmission],
/// [LeaderReplication], [FollowerReplication] and [Abstention], their shared state in [RaftState].
/// [EffectBuffer] orders the effects.
public final class Raft {
    private final RaftState raftState;
    private final LeaderReplication leaderReplication;
    private final ProposalAdmission proposalAdmission;
    private final Elections elections;
    private final FollowerReplication followerReplication;

    /// Creates the consensus state of the member `self` from what it has recovered from its disk.
    ///
    /// @param random a generator that nothing else uses, so that other code cannot influence the
    ///     election timeouts
    /// @param nowNanos the current time on the monotonic clock that [#step] uses
    public Raft(
            MemberId self, RaftOptions options, RandomGenerator random, RecoveredState recoveredState, long nowNanos) {
        this(self, options, random, recoveredState, nowNanos, MemberId::toString);
    }

    /// Creates an instance whose events call other members by name.
    ///
    /// @param names returns the name of a member; it affects only the reasons in a [RaftEvent]
    public Raft(
            MemberId self,
            RaftOptions options,
            RandomGenerator random,
            RecoveredState recoveredState,
            long nowNanos,
            Function<MemberId, String> names) {
        RaftLog log = new RaftLog(
                recoveredState.start(),
                recoveredState.terms(),
                recoveredState.lastIndex(),
                recoveredState.configurations(),
                recoveredState.appliedIndex(),
                recoveredState.window(),
                options.windowMaxBytes());
        this.raftState = new RaftState(self, options, random, log, recoveredState.hardState(), nowNanos, names);
        this.leaderReplication = new LeaderReplication(raftState);
        this.proposalAdmission = new ProposalAdmission(raftState, leaderReplication);
        this.elections = new Elections(raftState, leaderReplication::becomeLeader);
        this.followerReplication = new FollowerReplication(raftState, recoveredState.committedIndex());
    }

    /// Handles one input and returns the effects to execute. Touches nothing outside this object.
    ///
    /// @param nowNanos monotonic time; never less than in an earlier call
    public List<RaftEffect> step(long nowNanos, RaftInput raftInput) {
        RaftInvariant.check(nowNanos - raftState.nowNanos >= 0, "time never decreases", nowNanos, raftState.nowNanos);
        raftState.nowNanos = nowNanos;
        long termBefore = raftState.term();
        RoleState roleBefore = raftState.role();
        MemberId leaderBefore = raftState.leader();
        handle(raftInput);
        if (termBefore != raftState.term() || !Objects.equals(leaderBefore, raftState.leader())) {
            followerReplication.refuseReads();
        }
        if (roleBefore instanceof LeaderState leaderState && raftState.role() != leaderState) {
            abandonReads(leaderState);
        }
        if (raftState.abstention.endIfCaughtUp(raftState.log) instanceof LogPosition barrier) {
            raftState.report(new RaftEvent.Rejoined(barrier));
        }
        raftState.announceConfiguration();
        return raftState.out.finishStep();
    }

    private void handle(RaftInput raftInput) {
        switch (raftInput) {
            case RaftInput.Tick tick -> tick();
            case RaftInput.Received(var from, var raftMessage) -> receive(from, raftMessage);
            case RaftInput.Propose(var proposals) -> proposalAdmission.propose(proposals);
            case RaftInput.Read(var readId) -> read(readId);
            case RaftInput.Persisted(var sequence) -> persisted(sequence);
            case RaftInput.Applied(var index) -> raftState.log.applied(index, firstMissingIndex());
            case RaftInput.EntriesFetched fetched -> {
                if (raftState.role() instanceof LeaderState leaderState) {
                    leaderReplication.fetched(leaderState, fetched);
                }
            }
            case RaftInput.Compacted(var point) -> raftState.log.compacted(point);
            case RaftInput.SnapshotSent sent -> snapshotSent(sent);
            case RaftInput.SnapshotReceived received -> snapshotReceived(received);
            case RaftInput.SnapshotInstalled(var point) -> followerReplication.onInstalled(point, raftState.leader());
            case RaftInput.ChangeConfiguration(var proposalId, var target) ->
                proposalAdmission.changeConfiguration(proposalId, target);
            case RaftInput.TransferLeadership(var to) -> {
                if (raftState.role() instanceof LeaderState leaderState) {
                    leaderReplication.transfer(leaderState, to);
                }
            }
            case RaftInput.DeferElections(var isDeferring) -> elections.defer(isDeferring);
            case RaftInput.YieldElections(var isYielding) -> elections.yieldToOthers(isYielding);
            case RaftInput.Abstain(var barrierId) -> {
                raftState.abstention.begin(barrierId);
                stepDown(null, "this member has started on old data");
            }
            case RaftInput.Unreachable(var peer) -> unreachable(peer);
            case RaftInput.PeerDown(var peer) -> elections.peerDown(peer);
        }
    }

    private void tick() {
        if (raftState.role() instanceof LeaderState leaderState) {
            leaderReplication.tick(leaderState);
        } else if (raftState.electionDeadlineNanos <= raftState.nowNanos) {
            elections.timeout();
        }
    }

    private void receive(MemberId from, RaftMessage raftMessage) {
        if (raftMessage instanceof RaftMessage.VoteRequest request) {
            onVoteRequest(from, request);
            return;
        }
        boolean isPreVoteGranted = raftMessage instanceof RaftMessage.VoteReply(var term, var isPreVote, var isGranted)
                && isPreVote
                && isGranted;
        if (raftMessage.term() > raftState.term() && !isPreVoteGranted) {
            raftState.enterTerm(raftMessage.term());
            stepDown(isFromLeader(raftMessage) ? from : null, "message of a higher term");
        }
        if (raftMessage.term() < raftState.term()) {
            rejectLowerTerm(from, raftMessage);
            return;
        }
        if (raftState.abstention.isSilent() && isFromLeader(raftMessage)) {
            followLeader(from);
            raftState.onLeaderContact();
            raftState.out.send(from, raftState.abstention.request(raftState.term()));
            return;
        }
        receiveInTerm(from, raftMessage);
    }

    private void receiveInTerm(MemberId from, RaftMessage raftMessage) {
        switch (raftMessage) {
            case RaftMessage.VoteRequest request -> throw new AssertionError("handled before");
            case RaftMessage.VoteReply reply -> elections.onReply(from, reply);
            case RaftMessage.AppendRequest request -> {
                followLeader(from);
                followerReplication.onAppend(from, request);
            }
            case RaftMessage.Heartbeat heartbeat -> {
                followLeader(from);
                followerReplication.onHeartbeat(from, heartbeat);
            }
            case RaftMessage.Committed committed -> {
                followLeader(from);
                followerReplication.onCommitted(committed);
            }
            case RaftMessage.AppendReply reply -> {
                if (raftState.role() instanceof LeaderState leaderState) {
                    leaderReplication.onAppendReply(leaderState, from, reply);
                }
            }
            case RaftMessage.HeartbeatReply reply -> {
                if (raftState.role() instanceof LeaderState leaderState) {
                    leaderReplication.onHeartbeatReply(leaderState, from, reply);
                }
            }
            case RaftMessage.TimeoutNow timeoutNow -> elections.timeoutNow();
            case RaftMessage.ReadIndexRequest(var term, var readId) -> onReadIndexRequest(from, readId);
            case RaftMessage.ReadIndexReply reply -> followerReplication.onReadIndexReply(from, reply);
            case RaftMessage.BarrierRequest request -> {
                if (raftState.role() instanceof LeaderState leaderState) {
                    leaderReplication.onBarrierRequest(leaderState, from, request);
                }
            }
            case RaftMessage.BarrierReply reply -> {
                if (raftState.abstention.accept(reply)) {
                    // The requests of these reads were not sent.
                    followerReplication.refuseReads();
                }
            }
        }
    }

    private static boolean isFromLeader(RaftMessage raftMessage) {
        return raftMessage instanceof RaftMessage.AppendRequest
                || raftMessage instanceof RaftMessage.Heartbeat
                || raftMessage instanceof RaftMessage.Committed;
    }

    private void followLeader(MemberId leader) {
        RaftInvariant.check(!(raftState.role() instanceof LeaderState), "at most one leader per term");
        raftState.becomeFollower(leader, "message from the leader");
    }

    private void stepDown(@Nullable MemberId leader, String reason) {
        raftState.become(new RoleState.Follower(leader), reason);
        if (leader == null) {
            raftState.resetElectionTimeout();
        }
    }

    private void onVoteRequest(MemberId from, RaftMessage.VoteRequest request) {
        if (request.term() < raftState.term()) {
            elections.reject(from, request, "this member is in term " + raftState.term() + " already");
            return;
        }
        if (elections.hasActiveLeader(from, request)) {
            // Reject a pre-vote openly, so that its sender learns the current term. Ignore a real vote request of a
            // higher term, because it must not change this member's term.
            if (request.isPreVote() || request.term() == raftState.term()) {
                elections.reject(from, request, activeLeaderReason());
            } else {
                raftState.report(new RaftEvent.VoteAnswered(from, request.term(), false, false, activeLeaderReason()));
            }
            return;
        }
        if (!request.isPreVote() && request.term() > raftState.term()) {
            raftState.enterTerm(request.term());
            stepDown(null, "a candidate of a higher term");
        }
        elections.onRequest(from, request);
    }

    private String activeLeaderReason() {
        return raftState.role() instanceof LeaderState
                ? "is the leader"
                : "leader " + raftState.nameOf(raftState.leader()) + " is alive";
    }

    /// Replies to a message from an earlier term, so that its sender learns the current term.
    /// Otherwise, with pre-vote and check-quorum, the old leader could stay in office without this
    /// member, while this member could not win an election either.
    private void rejectLowerTerm(MemberId from, RaftMessage raftMessage) {
        switch (raftMessage) {
            case RaftMessage.AppendRequest(var term, var previous, var entries, var commitIndex, var round) ->
                raftState.out.sendWhenDurable(
                        from,
                        new RaftMessage.AppendReply(raftState.term(), false, previous.index(), LogPosition.ZERO, 0));
            case RaftMessage.Heartbeat heartbeat ->
                raftState.out.sendWhenDurable(from, new RaftMessage.HeartbeatReply(raftState.term(), 0));
            case RaftMessage.VoteRequest request -> throw new AssertionError("handled before");
            case RaftMessage.ReadIndexRequest(var term, var readId) ->
                raftState.out.send(from, new RaftMessage.ReadIndexReply(raftState.term(), readId, -1));
            case RaftMessage.VoteReply reply -> {}
            case RaftMessage.AppendReply reply -> {}
            case RaftMessage.HeartbeatReply reply -> {}
            case RaftMessage.Committed committed -> {}
            case RaftMessage.TimeoutNow timeoutNow -> {}
            case RaftMessage.ReadIndexReply reply -> {}
            case RaftMessage.BarrierRequest _, RaftMessage.BarrierReply _ -> {}
        }
    }

    private void read(long readId) {
        if (raftState.role() instanceof LeaderState leaderState) {
            leaderReplication.read(leaderState, new PendingReads.PendingRead(null, readId));
        } else {
            followerReplication.read(readId);
        }
    }

    private void onReadIndexRequest(MemberId from, long readId) {
        if (raftState.role() instanceof LeaderState leaderState) {
            leaderReplication.read(leaderState, new PendingReads.PendingRead(from, readId));
        } else {
            raftState.out.send(from, new RaftMessage.ReadIndexReply(raftState.term(), readId, -1));
        }
    }

    private void abandonReads(LeaderState leaderState) {
        for (PendingReads.PendingRead read : leaderState.reads.abandon()) {
            if (read.requester() == null) {
                raftState.out.add(new RaftEffect.ReadRefused(read.readId(), RefusalReason.LEADERSHIP_LOST));
            }
        }
    }

    private void persisted(long sequence) {
        raftState.log.persisted(sequence);
        elections.persisted(sequence);
        if (raftState.role() instanceof LeaderState leaderState) {
            leaderReplication.commit(leaderState);
        }
    }

    private void snapshotSent(RaftInput.SnapshotSent sent) {
        if (raftState.role() instanceof LeaderState leaderState && leaderState.peers.containsKey(sent.to())) {
            leaderState.peers.get(sent.to()).snapshotEnded(sent.index(), sent.isDelivered());
        }
    }

    private void snapshotReceived(RaftInput.SnapshotReceived received) {
        if (raftState.abstention.isSilent()) {
            // A silent member must not acknowledge the snapshot. The leader sends it again.
            return;
        }
        long term = received.point().position().term();
        if (term > raftState.term()) {
            raftState.enterTerm(term);
            stepDown(null, "a snapshot of a higher term");
        }
        if (raftState.role() instanceof LeaderState) {
            // Ignore the snapshot. It was sent before this member was elected, and a leader's log already contains
            // everything in it.
            return;
        }
        if (!(raftState.role() instanceof RoleState.Follower)) {
            stepDown(null, "a snapshot replaces the log");
        }
        followerReplication.onSnapshot(received.point(), raftState.leader());
    }

    private void unreachable(MemberId peer) {
        if (raftState.role() instanceof LeaderState leaderState && leaderState.peers.containsKey(peer)) {
            leaderState.peers.get(peer).disconnected();
        }
    }

    /// Returns the latest time at which the next [RaftInput.Tick] is needed. Earlier ticks are
    /// harmless.
    public long nextDeadlineNanos() {
        if (raftState.role() instanceof LeaderState leaderState) {
            return leaderState.nextDeadlineNanos();
        }
        return raftState.electionDeadlineNanos;
    }

    /// Returns whether the next [RaftInput.Persisted] is needed at once. If not, it may wait until
    /// just before the next other input. A follower's replies do not wait for it, and a leader can
    /// commit nothing before a follower has replied.
    public boolean awaitsOwnWrites() {
        if (raftState.role() instanceof LeaderState leaderState) {
            return leaderState.awaitsOwnWrites();
        }
        return raftState.role() instanceof RoleState.Candidate
                || raftState.log.commitIndex() > raftState.log.durableIndex();
    }

    /// Returns the size of the log entries in memory. Another thread may call this for a metric,
    /// and then gets a recent value.
    public long entryBytes() {
        return raftState.log.memoryBytes();
    }

    public RaftStatus status() {
        return new RaftStatus(
                raftState.self,
                raftState.role().name(),
                raftState.term(),
                raftState.leader(),
                raftState.vote(),
                raftState.log.last(),
                raftState.log.durableIndex(),
                raftState.log.commitIndex(),
                raftState.log.configuration(),
                raftState.log.configurationIndex());
    }

    /// Returns what the sender of a message has made durable before it sent the message, as far as
    /// the message shows that.
    public Promise promiseIn(RaftMessage message) {
        return switch (message) {
            case RaftMessage.AppendReply(var term, var isAccepted, var index, var _, var _)
            when isAccepted -> new Promise(term, false, raftState.log.term(index) == term ? index : 0);
            case RaftMessage.VoteReply reply
            when reply.isGranted() && !reply.isPreVote() -> new Promise(reply.term(), true, 0);
            case RaftMessage.VoteRequest request when !request.isPreVote() -> new Promise(request.term(), true, 0);
            // A leader sends its entries before they are durable, so they show only its vote for itself.
            case RaftMessage.AppendRequest request -> new Promise(request.term(), true, 0);
            default -> Promise.NONE;
        };
    }

    /// Returns the last entry with a command; null if there is none, or if it is applied and no
    /// longer in memory.
    public @Nullable LogEntry lastCommand() {
        for (long index = raftState.log.lastIndex(); raftState.log.isInWindow(index); index--) {
            if (raftState.log.entry(index).kind() == EntryKind.COMMAND) {
                return raftState.log.entry(index);
            }
        }
        return null;
    }

    /// Returns the index of the first entry that a peer may still need from this member, or
    /// `Long.MAX_VALUE` if this member does not lead.
    private long firstMissingIndex() {
        return raftState.role() instanceof LeaderState leaderState ? leaderState.firstMissingIndex() : Long.MAX_VALUE;
    }

    /// The replication progress of each peer by id; empty unless this member leads.
    public SortedMap<MemberId, PeerProgress> progress() {
        SortedMap<MemberId, PeerProgress> all = new TreeMap<>();
        if (raftState.role() instanceof LeaderState leaderState) {
            leaderState.peers.forEach(
                    (id, peer) -> all.put(id, new PeerProgress(peer.matchIndex(), peer.isRecentlyActive())));
        }
        return all;
    }

    /// What the leader knows about one peer.
    ///
    /// @param matchIndex the index of the last entry that the peer is known to hold
    /// @param isActive whether the peer has been active since the last quorum check
    public record PeerProgress(long matchIndex, boolean isActive) {}

    /// A snapshot of this member's consensus state.
    ///
    /// @param leader the current leader; null if none is known
    /// @param vote the member that this one has voted for in this term; null if it has not voted
    /// @param durableIndex the index of the last entry that is durable on this member
    /// @param configurationIndex the index of the entry that contains `configuration`, whether or
    ///     not it is committed
    public record RaftStatus(
            MemberId self,
            RaftRole role,
            long term,
            @Nullable MemberId leader,
            @Nullable MemberId vote,
            LogPosition last,
            long durableIndex,
            long commitIndex,
            Configuration configuration,
            long configurationIndex) {}
}
