package io.althing.raft;

import io.althing.raft.membership.Configuration;
import io.althing.raft.membership.MemberId;
import io.althing.raft.membership.Quorum;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Elections: campaigns of this member, and its votes for others (Raft §5.2, §5.4.1; pre-vote and
/// check-quorum: thesis §9.6, §6.2).
final class Elections {
    /// Called when this member has won an election.
    interface WinHandler {
        void becomeLeader();
    }

    /// For how many election timeouts without a leader a deferring member does not campaign. That
    /// leaves the other members time for two attempts.
    private static final int DEFERRED_TIMEOUTS = 4;

    private final RaftState raftState;
    private final WinHandler winHandler;
    private boolean isDeferring;
    private boolean isYielding;

    /// The last time that this member let the others go first; null if it never has.
    private @Nullable Yield lastYield;

    /// One wait for the campaigns of the other members.
    ///
    /// @param leaderContactNanos identifies the loss of the leader. A member yields only once for
    ///     each loss
    private record Yield(long leaderContactNanos, long untilNanos) {}

    Elections(RaftState raftState, WinHandler winHandler) {
        this.raftState = raftState;
        this.winHandler = winHandler;
    }

    /// Handles an election timeout: starts a pre-vote, if this member may campaign. The only voter
    /// of a cluster skips the pre-vote.
    void timeout() {
        raftState.resetElectionTimeout();
        if (!mayCampaign()) {
            return;
        }
        if (raftState.isSoleVoter()) {
            if (!(raftState.role() instanceof RoleState.Candidate)) {
                campaign(false, "the only voter");
            }
            // A member that is already a candidate starts no new election here. It only waits for its own vote to
            // become durable.
            return;
        }
        long leaderlessNanos = raftState.nowNanos - raftState.leaderContactNanos;
        if (isDeferring && leaderlessNanos < DEFERRED_TIMEOUTS * raftState.options.electionTimeoutNanos()) {
            return;
        }
        if (isYielding && !hasYielded()) {
            letOthersGoFirst();
            return;
        }
        TreeMap<MemberId, Boolean> votes = new TreeMap<>();
        votes.put(raftState.self, true);
        raftState.become(new RoleState.PreCandidate(votes), campaignReason());
        broadcast(new RaftMessage.VoteRequest(raftState.term() + 1, raftState.log.last(), true, false), false);
    }

    void defer(boolean isDeferring) {
        this.isDeferring = isDeferring;
    }

    void yieldToOthers(boolean isYielding) {
        this.isYielding = isYielding;
        if (!isYielding && lastYield != null && lastYield.untilNanos == raftState.electionDeadlineNanos) {
            raftState.electionDeadlineNanos = raftState.nowNanos;
        }
    }

    private boolean hasYielded() {
        return lastYield != null && lastYield.leaderContactNanos == raftState.leaderContactNanos;
    }

    /// Moves the election deadline behind the latest deadline that another member can have. That is
    /// two election timeouts after the leader's last message, or two heartbeat intervals after its
    /// port has refused a connection.
    private void letOthersGoFirst() {
        long latestNanos = raftState.isLeaderDown
                ? raftState.nowNanos + raftState.options.heartbeatNanos()
                : raftState.leaderContactNanos + 2 * raftState.options.electionTimeoutNanos();
        raftState.electionDeadlineNanos =
                Math.max(raftState.nowNanos, latestNanos) + raftState.options.heartbeatNanos();
        lastYield = new Yield(raftState.leaderContactNanos, raftState.electionDeadlineNanos);
    }

    /// Stops yielding to a candidate whose log is too short to get this member's vote.
    private void campaignInstead() {
        lastYield = new Yield(raftState.leaderContactNanos, raftState.nowNanos);
        raftState.electionDeadlineNanos = raftState.nowNanos;
    }

    /// Handles the report that a peer's port refuses connections. If that peer is the leader, this
    /// member no longer rejects other candidates because of it, and shortens its own election
    /// timeout to one or two heartbeat intervals. A heartbeat from the leader undoes both.
    void peerDown(MemberId peer) {
        if (peer.equals(raftState.leader())) {
            raftState.isLeaderDown = true;
            raftState.shortenElectionTimeout();
        }
    }

    private String campaignReason() {
        if (raftState.leader() != null && raftState.isLeaderDown) {
            return "the leader refuses connections";
        }
        long silentMillis = (raftState.nowNanos - raftState.leaderContactNanos) / 1_000_000;
        return raftState.leader() == null
                ? "no leader is known"
                : "no message from the leader for " + silentMillis + " ms";
    }

    /// Returns whether this member may start an election. A learner may not, and neither may a
    /// member that abstains or is installing a snapshot.
    ///
    /// A voter of the committed configuration may campaign even if its newest, uncommitted
    /// configuration leaves it out, because it may be the only member whose log can win (thesis
    /// §4.2.2). It then leads until that configuration is committed.
    private boolean mayCampaign() {
        boolean isVoter =
                raftState.isVoter() || raftState.log.committedConfiguration().isVoter(raftState.self);
        if (raftState.abstention.isActive()) {
            return false;
        }
        return isVoter && !raftState.isInstalling && !(raftState.role() instanceof LeaderState);
    }

    /// Starts an election at once, because the leader is transferring its leadership to this member
    /// (thesis §3.10).
    void timeoutNow() {
        if (mayCampaign() && !(raftState.role() instanceof RoleState.Candidate)) {
            campaign(true, "leadership transfer");
        }
    }

    private void campaign(boolean isTransfer, String reason) {
        raftState.enterTerm(raftState.term() + 1);
        raftState.voteFor(raftState.self);
        raftState.resetElectionTimeout();
        // This member's own vote counts, and the vote requests are sent, only after this step's write is durable.
        // So a crash cannot lose the term, the vote, or the end of the log that the requests report.
        raftState.become(new RoleState.Candidate(new TreeMap<>(), raftState.out.sequence()), reason);
        broadcast(new RaftMessage.VoteRequest(raftState.term(), raftState.log.last(), false, isTransfer), true);
    }

    private void broadcast(RaftMessage.VoteRequest request, boolean isWhenDurable) {
        Configuration configuration = raftState.log.configuration();
        for (MemberId id : configuration.members()) {
            if (id.equals(raftState.self) || !configuration.isVoter(id)) {
                continue;
            }
            if (isWhenDurable) {
                raftState.out.sendWhenDurable(id, request);
            } else {
                raftState.out.send(id, request);
            }
        }
    }

    /// Handles the report that all writes up to this sequence number are durable. If they include
    /// this member's vote for itself, that vote is now counted.
    void persisted(long sequence) {
        if (raftState.role() instanceof RoleState.Candidate(var votes, var ownVoteSequence)
                && sequence >= ownVoteSequence) {
            votes.put(raftState.self, true);
            count();
        }
    }

    /// Handles a vote request for the current term, or a pre-vote request for any term. If a real
    /// vote request has a higher term, the caller has already entered that term.
    void onRequest(MemberId from, RaftMessage.VoteRequest request) {
        if (raftState.abstention.isActive()) {
            reject(from, request, "this member has started on old data, and has not rejoined yet");
            return;
        }
        boolean isVoteFree = request.isPreVote()
                ? request.term() > raftState.term()
                : raftState.vote() == null ? raftState.leader() == null : from.equals(raftState.vote());
        boolean isUpToDate = request.last().isAtLeastAsUpToDateAs(raftState.log.last());
        if (!isVoteFree || !isUpToDate || isTieForSelf(from, request)) {
            reject(from, request, refusalReason(request, isVoteFree, isUpToDate));
            if (isYielding && !isUpToDate && raftState.role() instanceof RoleState.Follower) {
                campaignInstead();
            }
            return;
        }
        raftState.report(new RaftEvent.VoteAnswered(from, request.term(), request.isPreVote(), true, ""));
        if (request.isPreVote()) {
            raftState.out.send(from, new RaftMessage.VoteReply(request.term(), true, true));
            return;
        }
        raftState.voteFor(from);
        raftState.resetElectionTimeout();
        raftState.out.sendWhenDurable(from, new RaftMessage.VoteReply(raftState.term(), false, true));
    }

    private String refusalReason(RaftMessage.VoteRequest request, boolean isVoteFree, boolean isUpToDate) {
        if (isVoteFree) {
            return isUpToDate
                    ? "equal logs, and this member's smaller id goes first"
                    : "its log ends at " + request.last() + ", before this member's at " + raftState.log.last();
        }
        if (request.isPreVote()) {
            return "this member is in term " + raftState.term() + " already";
        }
        return raftState.vote() == null
                ? "follows leader " + raftState.nameOf(raftState.leader())
                : "has voted for " + raftState.nameOf(raftState.vote());
    }

    /// Returns whether to reject a pre-vote in order to break a tie. Two members with equal logs
    /// that lose their leader at the same moment would grant each other's pre-vote. Each would then
    /// vote for itself, and both would lose. So the member with the smaller id goes first. This
    /// does not affect safety, because a pre-vote is not binding.
    private boolean isTieForSelf(MemberId from, RaftMessage.VoteRequest request) {
        return request.isPreVote()
                && raftState.role() instanceof RoleState.PreCandidate
                && request.term() == raftState.term() + 1
                && request.last().equals(raftState.log.last())
                && raftState.self.compareTo(from) < 0;
    }

    void reject(MemberId from, RaftMessage.VoteRequest request, String reason) {
        raftState.report(new RaftEvent.VoteAnswered(from, request.term(), request.isPreVote(), false, reason));
        RaftMessage.VoteReply reply = new RaftMessage.VoteReply(raftState.term(), request.isPreVote(), false);
        if (request.isPreVote()) {
            raftState.out.send(from, reply);
        } else {
            raftState.out.sendWhenDurable(from, reply);
        }
    }

    /// Returns whether to refuse a candidate because a leader is active: this member leads, or has
    /// heard from the leader within an election timeout. The refusal does not apply to a leadership
    /// transfer, or to a request from that leader itself.
    boolean hasActiveLeader(MemberId from, RaftMessage.VoteRequest request) {
        boolean isFresh = !raftState.isLeaderDown
                && raftState.nowNanos - raftState.leaderContactNanos < raftState.options.electionTimeoutNanos();
        boolean isLed = raftState.role() instanceof LeaderState || (raftState.leader() != null && isFresh);
        return isLed && !request.isTransfer() && !from.equals(raftState.leader());
    }

    void onReply(MemberId from, RaftMessage.VoteReply reply) {
        switch (raftState.role()) {
            case RoleState.PreCandidate(var votes) -> {
                if (reply.isPreVote() && (!reply.isGranted() || reply.term() == raftState.term() + 1)) {
                    raftState.report(new RaftEvent.VoteReceived(from, raftState.term() + 1, true, reply.isGranted()));
                    votes.putIfAbsent(from, reply.isGranted());
                    count();
                }
            }
            case RoleState.Candidate(var votes, var sequence) -> {
                if (!reply.isPreVote() && reply.term() == raftState.term()) {
                    raftState.report(new RaftEvent.VoteReceived(from, raftState.term(), false, reply.isGranted()));
                    votes.putIfAbsent(from, reply.isGranted());
                    count();
                }
            }
            case RoleState.Follower _, LeaderState _ -> {}
        }
    }

    private void count() {
        switch (raftState.role()) {
            case RoleState.PreCandidate(var votes) -> {
                if (isWon(votes, true)) {
                    campaign(false, "a majority granted the pre-vote");
                } else if (isWon(votes, false)) {
                    raftState.becomeFollower(null, "a majority refused the pre-vote");
                }
            }
            case RoleState.Candidate(var votes, var sequence) -> {
                if (isWon(votes, true)) {
                    winHandler.becomeLeader();
                } else if (isWon(votes, false)) {
                    raftState.becomeFollower(null, "a majority refused the vote");
                }
            }
            case RoleState.Follower _, LeaderState _ -> {}
        }
    }

    private boolean isWon(TreeMap<MemberId, Boolean> votes, boolean wanted) {
        Configuration configuration = raftState.log.configuration();
        boolean isIncoming = Quorum.isMajority(configuration.voters(), id -> isVote(votes, id, wanted));
        boolean isOutgoing = Quorum.isMajority(configuration.outgoing(), id -> isVote(votes, id, wanted));
        // In a joint configuration, winning needs both majorities, while a refusal by either majority loses the
        // election.
        return wanted ? isIncoming && isOutgoing : isIncoming || (isOutgoing && configuration.isJoint());
    }

    private static boolean isVote(TreeMap<MemberId, Boolean> votes, MemberId id, boolean wanted) {
        Boolean vote = votes.get(id);
        return vote != null && vote == wanted;
    }
}
