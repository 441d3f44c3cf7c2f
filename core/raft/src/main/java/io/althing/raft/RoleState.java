package io.althing.raft;

import io.althing.raft.membership.MemberId;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A member's role, with the state that it needs only in that role.
sealed interface RoleState permits RoleState.Follower, RoleState.PreCandidate, RoleState.Candidate, LeaderState {
    RaftRole name();

    /// The legal changes of roles; [RaftState] refuses all others.
    List<Transition> TRANSITIONS = List.of(
            new Transition(RaftRole.FOLLOWER, RaftRole.FOLLOWER),
            new Transition(RaftRole.FOLLOWER, RaftRole.PRE_CANDIDATE),
            new Transition(RaftRole.FOLLOWER, RaftRole.CANDIDATE),
            new Transition(RaftRole.PRE_CANDIDATE, RaftRole.FOLLOWER),
            new Transition(RaftRole.PRE_CANDIDATE, RaftRole.PRE_CANDIDATE),
            new Transition(RaftRole.PRE_CANDIDATE, RaftRole.CANDIDATE),
            new Transition(RaftRole.CANDIDATE, RaftRole.FOLLOWER),
            new Transition(RaftRole.CANDIDATE, RaftRole.PRE_CANDIDATE),
            new Transition(RaftRole.CANDIDATE, RaftRole.LEADER),
            new Transition(RaftRole.LEADER, RaftRole.FOLLOWER));

    record Transition(RaftRole from, RaftRole to) {}

    /// Waits for messages from a leader.
    record Follower(@Nullable MemberId leader) implements RoleState {
        @Override
        public RaftRole name() {
            return RaftRole.FOLLOWER;
        }
    }

    /// Asks the voters whether they would elect this member, without raising any term (thesis
    /// §9.6).
    record PreCandidate(TreeMap<MemberId, Boolean> votes) implements RoleState {
        @Override
        public RaftRole name() {
            return RaftRole.PRE_CANDIDATE;
        }
    }

    /// Has voted for itself, and asks the others for their votes. Its own vote counts only once it
    /// is durable.
    ///
    /// @param ownVoteSequence the sequence number of the write that contains its own vote
    record Candidate(TreeMap<MemberId, Boolean> votes, long ownVoteSequence) implements RoleState {
        @Override
        public RaftRole name() {
            return RaftRole.CANDIDATE;
        }
    }
}
