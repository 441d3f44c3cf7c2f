package io.althing.raft;

import io.althing.raft.log.LogEntry;
import io.althing.raft.log.LogPosition;
import java.util.List;

/// Messages between members. Each carries its sender's term; a pre-vote carries the term that the
/// candidate would enter.
public sealed interface RaftMessage {
    long term();

    /// Requests a vote. A pre-vote only asks whether the receiver would grant its vote in `term`,
    /// and changes nothing (thesis §9.6).
    ///
    /// @param last the end of the candidate's log. For a real vote, it is durable before this
    ///     message is sent
    /// @param isTransfer whether the leader has asked for this election. Voters then do not refuse
    ///     it just because they still hear from the leader (thesis §4.2.3)
    record VoteRequest(long term, LogPosition last, boolean isPreVote, boolean isTransfer) implements RaftMessage {}

    /// Answers a [VoteRequest]. If the vote is granted, `term` is the requested term. If it is
    /// refused, `term` is the voter's own term.
    record VoteReply(long term, boolean isPreVote, boolean isGranted) implements RaftMessage {}

    /// Asks a follower to append `entries` after the position `previous`. Without entries, it only
    /// tests whether the follower's log contains that position.
    ///
    /// @param round the leader's current round of read confirmation, which the reply acknowledges;
    ///     see [PendingReads]
    record AppendRequest(long term, LogPosition previous, List<LogEntry> entries, long commitIndex, long round)
            implements RaftMessage {
        public AppendRequest {
            entries = List.copyOf(entries);
        }
    }

    /// Answers an [AppendRequest], and reports how far the follower's log durably matches the
    /// leader's.
    ///
    /// @param matchIndex if the append is accepted, the last index that is known to match.
    ///     Otherwise, the index of the `previous` position that was rejected
    /// @param hint if the append is rejected, the follower's best guess of a position that both
    ///     logs share
    record AppendReply(long term, boolean isAccepted, long matchIndex, LogPosition hint, long round)
            implements RaftMessage {}

    /// Tells a follower that the leader is alive, and how far the log is committed.
    ///
    /// @param commitIndex never higher than the index up to which the receiver's log is known to
    ///     match
    record Heartbeat(long term, long commitIndex, long round) implements RaftMessage {}

    record HeartbeatReply(long term, long round) implements RaftMessage {}

    /// Announces a new commit index at once, so that requests that wait on a follower need not wait
    /// for the next heartbeat. It has no reply; if it is lost, the next heartbeat carries the
    /// index.
    ///
    /// @param commitIndex never higher than the index up to which the receiver's log is known to
    ///     match
    record Committed(long term, long commitIndex) implements RaftMessage {}

    /// Requests the receiver to start an election at once (leadership transfer).
    record TimeoutNow(long term) implements RaftMessage {}

    /// A follower requests the index at which a linearizable read may be served.
    ///
    /// @param readId new for every request, also for a retry
    record ReadIndexRequest(long term, long readId) implements RaftMessage {}

    /// Answers a [ReadIndexRequest].
    ///
    /// @param index the index that the follower must have applied before it reads; -1 if the sender
    ///     is not the leader of the request's term
    record ReadIndexReply(long term, long readId, long index) implements RaftMessage {}

    /// Asks the leader to commit a new entry without the sender: see [Abstention]. The sender repeats
    /// the request until it gets a reply. It needs feature level 3.
    ///
    /// @param barrierId the same in each repetition, and never used for another barrier
    record BarrierRequest(long term, long barrierId) implements RaftMessage {}

    /// Reports that the entry for a [BarrierRequest] is committed at `index`.
    record BarrierReply(long term, long barrierId, long index) implements RaftMessage {}
}
