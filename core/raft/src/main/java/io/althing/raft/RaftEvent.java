package io.althing.raft;

import io.althing.raft.log.LogPosition;
import io.althing.raft.membership.MemberId;
import org.jspecify.annotations.Nullable;

/// An event that Raft reports for the operator's log and for metrics. No part of the protocol
/// depends on these events.
public sealed interface RaftEvent {
    /// The role or the known leader has changed, or another pre-vote was started.
    ///
    /// @param leaderBefore the leader that this member knew until now
    record RoleChange(
            RaftRole from,
            RaftRole to,
            long term,
            @Nullable MemberId leaderBefore,
            @Nullable MemberId leader,
            String reason)
            implements RaftEvent {}

    /// This member answered a vote request.
    ///
    /// @param term the term that the candidate wants to lead
    /// @param reason empty if granted
    record VoteAnswered(MemberId candidate, long term, boolean isPreVote, boolean isGranted, String reason)
            implements RaftEvent {}

    /// This member received an answer to its vote request.
    record VoteReceived(MemberId voter, long term, boolean isPreVote, boolean isGranted) implements RaftEvent {}

    /// A requested leadership transfer failed.
    record TransferFailed(MemberId to, long term, String reason) implements RaftEvent {}

    /// The abstention that [RaftInput.Abstain] began has ended, because this member has stored the
    /// entry at `barrier`. It votes again.
    record Rejoined(LogPosition barrier) implements RaftEvent {}

    /// The leader lacks the entry that this member has committed at `index`, so its message is ignored.
    /// That is impossible unless members have lost durable writes. The caller should stop the member.
    record HistoryDiffers(MemberId leader, long term, long index) implements RaftEvent {}
}
