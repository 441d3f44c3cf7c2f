package io.althing.simulation.check;

import io.althing.node.environment.PeerMessage;
import io.althing.node.environment.Standing;
import io.althing.raft.Raft;
import io.althing.raft.RaftMessage;
import io.althing.raft.RaftRole;
import io.althing.raft.log.LogEntry;
import io.althing.raft.log.LogPosition;
import io.althing.raft.membership.Configuration;
import io.althing.raft.membership.MemberId;
import io.althing.simulation.cluster.SimNetwork;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/// Checks Raft's safety guarantees, across all members and their restarts:
///
/// - A member votes for one candidate per term, and a candidate votes for itself (Raft §5.2).
/// - A member keeps every entry that it has acknowledged until it sees a later term (§5.3).
/// - A leader counts replicas only to commit entries of its own term (§5.4.2).
/// - A leader is elected by a majority.
/// - A member abstains if, and only if, it has started on an old copy of its disk.
public final class RaftSafetyCheck implements SimNetwork.Observer {
    /// Founding members start in this term without an election.
    private static final long FOUNDING_TERM = 1;

    private record Ballot(MemberId voter, long term) {}

    private record Acknowledgement(long term, long index) {}

    private record LeaderTerm(MemberId leader, long term) {}

    private record Question(MemberId candidate, MemberId voter) {}

    /// The commit index of a leader at its election, and the index of the first entry of its term.
    private static final class TermStart {
        final long commitIndex;
        long firstIndex = Long.MAX_VALUE;

        TermStart(long commitIndex) {
            this.commitIndex = commitIndex;
        }
    }

    private final Map<Ballot, MemberId> votes = new HashMap<>();
    private final Map<MemberId, Long> terms = new HashMap<>();
    private final Map<LeaderTerm, Configuration> candidacies = new HashMap<>();
    private final Map<LeaderTerm, TermStart> leaderTerms = new HashMap<>();
    private final Map<MemberId, Acknowledgement> acknowledged = new HashMap<>();

    /// The members that may have lost entries because their disk was damaged.
    private final Set<MemberId> damaged = new HashSet<>();

    /// The terms in which some member has campaigned. Only a candidate may start a term; all other
    /// members learn it from messages.
    private final Set<Long> campaigned = new HashSet<>();

    /// The terms in which a candidate has requested a member's vote.
    private final Map<Question, SortedSet<Long>> asked = new HashMap<>();

    /// The votes that members have forgotten in an old copy of their disk.
    private final Set<Ballot> forgotten = new HashSet<>();

    private final Set<MemberId> reverted = new HashSet<>();

    /// The members with an old copy for which no leader has committed a barrier yet.
    private final Set<MemberId> abstaining = new HashSet<>();

    /// The members with an old copy that have not yet reported that they abstain.
    private final Set<MemberId> unaware = new HashSet<>();

    private final Set<Long> led = new HashSet<>();

    /// The position of the last log entry of each member. The next field has that position at the
    /// time of each vote.
    private final Map<MemberId, LogPosition> ends = new HashMap<>();

    private final Map<Ballot, LogPosition> endsAtVote = new HashMap<>();
    private final MembershipCheck members;

    /// Creates the check.
    ///
    /// @param members supplies the voters of each configuration
    public RaftSafetyCheck(MembershipCheck members) {
        this.members = members;
    }

    @Override
    public void sent(MemberId from, MemberId to, PeerMessage message) {
        if (message instanceof PeerMessage.PromiseReport report && report.standing() instanceof Standing.Abstaining) {
            unaware.remove(from);
        }
        if (!(message instanceof PeerMessage.Consensus(var inner))) {
            return;
        }
        if (isBinding(inner)) {
            terms.merge(from, inner.term(), Math::max);
        }
        switch (inner) {
            case RaftMessage.VoteRequest(var term, var last, var isPreVote, var isTransfer) -> {
                if (!isPreVote) {
                    vote(from, term, from);
                    campaigned.add(term);
                    candidacies.put(new LeaderTerm(from, term), members.after(last));
                    asked.computeIfAbsent(new Question(from, to), any -> new TreeSet<>())
                            .add(term);
                }
                checkCandidateLog(from, term, last);
            }
            case RaftMessage.VoteReply reply
            when !reply.isPreVote() && reply.isGranted() -> vote(from, reply.term(), to);
            case RaftMessage.VoteReply reply when !reply.isPreVote() -> refuse(from, reply.term(), to);
            case RaftMessage.AppendRequest request -> {
                Checks.require(
                        !abstaining.contains(from), () -> "member " + from + " leads on an old copy of its disk");
                lead(new LeaderTerm(from, request.term()), request);
            }
            case RaftMessage.AppendReply reply
            when reply.isAccepted() -> acknowledge(from, reply.term(), reply.matchIndex());
            case RaftMessage.BarrierRequest _ ->
                Checks.require(
                        reverted.contains(from) || damaged.contains(from),
                        () -> "member " + from + " abstains without a reason");
            case RaftMessage.BarrierReply _ -> abstaining.remove(to);
            default -> {}
        }
    }

    /// A member with an old copy need not remember its promises, but it may make no new ones until a
    /// leader has let it rejoin.
    @Override
    public void reverted(MemberId member) {
        votes.keySet().stream().filter(ballot -> ballot.voter.equals(member)).forEach(forgotten::add);
        terms.remove(member);
        acknowledged.remove(member);
        reverted.add(member);
        abstaining.add(member);
        unaware.add(member);
    }

    /// Returns whether the sender must still know the message's term after a restart. This holds
    /// for append replies, and for vote requests and replies other than pre-votes. Rejections count
    /// too.
    private static boolean isBinding(RaftMessage raftMessage) {
        return raftMessage instanceof RaftMessage.AppendReply
                || raftMessage instanceof RaftMessage.VoteReply reply && !reply.isPreVote()
                || raftMessage instanceof RaftMessage.VoteRequest request && !request.isPreVote();
    }

    /// Checks that a restarted member still has its term, its vote and the entries that it
    /// acknowledged. A member whose disk was damaged is exempt.
    public void started(Raft.RaftStatus status, boolean isDamaged) {
        MemberId member = status.self();
        if (isDamaged) {
            damaged.add(member);
            return;
        }
        Ballot ballot = new Ballot(member, status.term());
        MemberId vote = forgotten.contains(ballot) ? null : votes.get(ballot);
        Checks.require(
                vote == null || vote.equals(status.vote()),
                () -> "member " + member + " has voted for " + vote + " and starts without that vote: " + status);
        Checks.require(
                terms.getOrDefault(member, 0L) <= status.term(),
                () -> "member " + member + " has responded in term " + terms.get(member) + " and starts with "
                        + status);
        Acknowledgement before = acknowledged.get(member);
        Checks.require(
                before == null
                        || before.term < status.term()
                        || before.term == status.term()
                                && before.index <= status.last().index(),
                () -> "member " + member + " has acknowledged " + before + " and starts with " + status);
    }

    /// Checks three rules on a member's status:
    ///
    /// - Only a candidate starts a new term; a pre-vote does not.
    /// - A leader has an entry of its own term as soon as it is elected (§8).
    /// - A member keeps the entries that it has acknowledged in this term, even when it installs a
    ///   snapshot, because the leader may have counted them.
    public void observe(Raft.RaftStatus status) {
        ends.put(status.self(), status.last());
        Acknowledgement before = acknowledged.get(status.self());
        Checks.require(
                before == null
                        || before.term != status.term()
                        || before.index <= status.last().index()
                        || damaged.contains(status.self()),
                () -> "member " + status.self() + " has acknowledged " + before + " and has lost entries: " + status);
        if (status.role() == RaftRole.CANDIDATE || status.role() == RaftRole.LEADER) {
            campaigned.add(status.term());
        }
        Checks.require(
                status.term() <= FOUNDING_TERM || campaigned.contains(status.term()),
                () -> "no candidate has started the term of " + status);
        Checks.require(
                status.role() != RaftRole.LEADER || status.last().term() == status.term(),
                () -> "a leader has no entry of its term: " + status);
    }

    /// Checks a refused vote. A member that has voted for a candidate must also grant that
    /// candidate's repeated requests (§5.2), until a leader exists or a snapshot advances the
    /// member's log. The check is skipped if the candidate also asked in an earlier term, because
    /// the refusal of that older request looks the same.
    private void refuse(MemberId voter, long term, MemberId candidate) {
        boolean isFirstQuestion = term
                == asked.getOrDefault(new Question(candidate, voter), new TreeSet<>(Set.of(term)))
                        .first();
        Ballot ballot = new Ballot(voter, term);
        boolean isLogTheSame = !forgotten.contains(ballot) && Objects.equals(endsAtVote.get(ballot), ends.get(voter));
        Checks.require(
                !isFirstQuestion || led.contains(term) || !isLogTheSame || !candidate.equals(votes.get(ballot)),
                () -> "member " + voter + " has voted for " + candidate + " in term " + term + " and refuses it now");
    }

    private void vote(MemberId voter, long term, MemberId candidate) {
        Ballot ballot = new Ballot(voter, term);
        // The chance `campaign-unasked` skips the pre-vote, and so lets a member campaign before it has heard from any
        // peer. That is harmless as long as it does not win.
        boolean isUnasked = voter.equals(candidate) && unaware.contains(voter);
        Checks.require(
                isUnasked || !abstaining.contains(voter),
                () -> "member " + voter + " votes on an old copy of its disk");
        if (forgotten.remove(ballot)) {
            votes.remove(ballot);
        }
        MemberId before = votes.putIfAbsent(ballot, candidate);
        LogPosition end = ends.get(voter);
        if (before == null && end != null) {
            endsAtVote.put(ballot, end);
        }
        Checks.require(
                before == null || before.equals(candidate),
                () -> "member " + voter + " votes for " + before + " and for " + candidate + " in term " + term);
    }

    private void acknowledge(MemberId follower, long term, long index) {
        Checks.require(
                !abstaining.contains(follower),
                () -> "member " + follower + " acknowledges entries on an old copy of its disk");
        Acknowledgement before = acknowledged.get(follower);
        boolean isLess = before != null && before.term == term && before.index >= index;
        if (!isLess) {
            acknowledged.put(follower, new Acknowledgement(term, index));
        }
    }

    /// Checks a leader's append request. The leader must have won its election, and may commit
    /// entries of earlier terms only by committing an entry of its own term (§5.4.2).
    private void lead(LeaderTerm leaderTerm, RaftMessage.AppendRequest request) {
        led.add(leaderTerm.term);
        TermStart termStart = leaderTerms.computeIfAbsent(leaderTerm, any -> {
            Configuration configuration = candidacies.getOrDefault(leaderTerm, MembershipCheck.NO_MEMBERS);
            elected(leaderTerm, configuration.voters());
            elected(leaderTerm, configuration.outgoing());
            return new TermStart(request.commitIndex());
        });
        for (LogEntry logEntry : request.entries()) {
            if (logEntry.term() == leaderTerm.term) {
                termStart.firstIndex = Math.min(termStart.firstIndex, logEntry.index());
            }
        }
        Checks.require(
                request.commitIndex() <= termStart.commitIndex || request.commitIndex() >= termStart.firstIndex,
                () -> "member " + leaderTerm.leader + " commits index " + request.commitIndex()
                        + " of an earlier term than " + leaderTerm.term + " by counting");
    }

    /// Checks that a majority of `voters` has voted for the leader. For a joint configuration, this
    /// is called for both sets of voters.
    private void elected(LeaderTerm leaderTerm, SortedSet<MemberId> voters) {
        long given = voters.stream()
                .filter(voter -> leaderTerm.leader.equals(votes.get(new Ballot(voter, leaderTerm.term))))
                .count();
        Checks.require(
                voters.isEmpty() || 2 * given > voters.size(),
                () -> "member " + leaderTerm.leader + " leads term " + leaderTerm.term + " with " + given + " votes of "
                        + voters);
    }

    /// Checks that a candidate still has the entries that it acknowledged in the previous term.
    private void checkCandidateLog(MemberId candidate, long term, LogPosition last) {
        Acknowledgement before = acknowledged.get(candidate);
        Checks.require(
                before == null || before.term != term - 1 || last.index() >= before.index,
                () -> "member " + candidate + " campaigns for term " + term + " with a log up to " + last.index()
                        + " and has acknowledged " + before);
    }
}
