package io.althing.raft;

import io.althing.raft.log.RaftLog;
import io.althing.raft.membership.Configuration;
import io.althing.raft.membership.MemberId;
import java.util.Objects;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// State that all rules share: term, vote, role, log, and the time of the current step.
final class RaftState {
    final MemberId self;
    final RaftOptions options;
    final RaftLog log;
    final EffectBuffer out;
    final Abstention abstention = new Abstention();
    private final RandomGenerator random;
    private final Function<MemberId, String> names;
    private long term;
    private @Nullable MemberId vote;
    private RoleState roleState = new RoleState.Follower(null);
    private Configuration announced;

    /// The monotonic time of the current step.
    long nowNanos;

    long electionDeadlineNanos;

    /// When a leader of this or an earlier term last sent a message. For one election timeout from
    /// then on, this member refuses other candidates.
    long leaderContactNanos;

    /// Whether the leader's port has refused a connection, and no message has come from the leader
    /// since.
    boolean isLeaderDown;

    boolean isInstalling;

    RaftState(
            MemberId self,
            RaftOptions options,
            RandomGenerator random,
            RaftLog log,
            HardState hardState,
            long nowNanos,
            Function<MemberId, String> names) {
        this.self = self;
        this.names = names;
        this.options = options;
        this.random = random;
        this.log = log;
        this.out = new EffectBuffer(log);
        // The store can be flushed with entries whose term this member's journal does not hold yet. This member
        // cannot have voted in that term, because its vote would be in the journal.
        boolean isTermAhead = log.last().term() > hardState.term();
        this.term = isTermAhead ? log.last().term() : hardState.term();
        this.vote = isTermAhead ? null : hardState.vote();
        this.nowNanos = nowNanos;
        this.leaderContactNanos = nowNanos - options.electionTimeoutNanos();
        this.announced = log.configuration();
        long firstWaitNanos = options.electionTimeoutNanos() / (options.isFreshStart() ? 10 : 1);
        this.electionDeadlineNanos = isSoleVoter() ? nowNanos : nowNanos + firstWaitNanos + random(firstWaitNanos);
    }

    private long random(long boundNanos) {
        return random.nextLong(boundNanos);
    }

    /// Returns the name of a member, for the reasons in events.
    String nameOf(@Nullable MemberId id) {
        return id == null ? "(unknown)" : names.apply(id);
    }

    long term() {
        return term;
    }

    @Nullable
    MemberId vote() {
        return vote;
    }

    RoleState role() {
        return roleState;
    }

    @Nullable
    MemberId leader() {
        return switch (roleState) {
            case RoleState.Follower(var leader) -> leader;
            case RoleState.PreCandidate _, RoleState.Candidate _ -> null;
            case LeaderState leaderState -> self;
        };
    }

    /// Enters a higher term, in which this member has not voted yet (Raft §5.1).
    void enterTerm(long newTerm) {
        RaftInvariant.check(newTerm > term, "terms only rise", term, newTerm);
        term = newTerm;
        vote = null;
        out.write(new HardState(term, null));
    }

    void voteFor(MemberId candidate) {
        RaftInvariant.check(vote == null || vote.equals(candidate), "one vote per term");
        if (vote == null) {
            vote = candidate;
            out.write(new HardState(term, vote));
        }
    }

    /// Changes the role, and reports the change. No other method may change the role.
    void become(RoleState next, String reason) {
        RaftRole from = roleState.name();
        RaftInvariant.check(
                RoleState.TRANSITIONS.contains(new RoleState.Transition(from, next.name())),
                "no transition from " + from + " to " + next.name());
        MemberId leaderBefore = leader();
        roleState = next;
        boolean isChange =
                from != next.name() || !Objects.equals(leaderBefore, leader()) || next.name() == RaftRole.PRE_CANDIDATE;
        if (isChange) {
            report(new RaftEvent.RoleChange(from, next.name(), term, leaderBefore, leader(), reason));
        }
        out.add(new RaftEffect.RoleChanged(next.name(), term, leader()));
    }

    void report(RaftEvent raftEvent) {
        out.add(new RaftEffect.Report(raftEvent));
    }

    /// Becomes a follower of this leader, or a follower without a leader if `leader` is null.
    void becomeFollower(@Nullable MemberId leader, String reason) {
        boolean isSame = roleState instanceof RoleState.Follower(var known) && Objects.equals(known, leader);
        if (!isSame) {
            become(new RoleState.Follower(leader), reason);
        }
    }

    /// Restarts the election timer with a random timeout from T to 2T. Without randomness, split
    /// votes would repeat (Raft §9.3, thesis §3.4).
    void resetElectionTimeout() {
        long timeoutNanos = options.electionTimeoutNanos();
        electionDeadlineNanos = nowNanos + timeoutNanos + random(timeoutNanos);
    }

    void onLeaderContact() {
        leaderContactNanos = nowNanos;
        isLeaderDown = false;
        resetElectionTimeout();
    }

    /// Shortens the election timeout to between one and two heartbeat intervals, which is long
    /// enough for a live leader to send a heartbeat.
    void shortenElectionTimeout() {
        long heartbeatNanos = options.heartbeatNanos();
        electionDeadlineNanos = Math.min(electionDeadlineNanos, nowNanos + heartbeatNanos + random(heartbeatNanos));
    }

    boolean isSoleVoter() {
        Configuration configuration = log.configuration();
        return !configuration.isJoint() && configuration.voters().size() == 1 && configuration.isVoter(self);
    }

    boolean isVoter() {
        return log.configuration().isVoter(self);
    }

    /// Reports the configuration if it differs from the one reported last.
    void announceConfiguration() {
        if (!announced.equals(log.configuration())) {
            announced = log.configuration();
            out.add(new RaftEffect.ConfigurationChanged(log.configurationIndex(), announced));
        }
    }
}
