package io.althing.simulation.cluster;

import io.althing.node.environment.PeerMessage;
import io.althing.raft.RaftMessage;

/// Describes messages in the trace.
final class MessageText {
    private MessageText() {}

    static String of(PeerMessage message) {
        return switch (message) {
            case PeerMessage.Consensus(var inner) -> of(inner);
            case PeerMessage.Forward(var term, var id, var payload) ->
                "forwards a batch of writes to the leader of term " + term;
            case PeerMessage.ForwardBulk(var user, var forward) -> of(forward) + ", as bulk";
            case PeerMessage.ForwardRefused(var term, var id) -> "did not take the batch in term " + term;
            case PeerMessage.KeepAlive(var id, var leases) -> "asks to keep leases alive: " + leases;
            case PeerMessage.KeepAliveReply(var id, var isLeader, var seconds) ->
                isLeader ? "keeps the leases for seconds: " + seconds : "is not the leader that keeps leases";
            case PeerMessage.LeaseQuery(var id, var lease) -> "asks how long lease " + lease + " lives";
            case PeerMessage.LeaseQueryReply answer -> "says how long the lease lives";
            case PeerMessage.ClockQuery _ -> "asks for the time";
            case PeerMessage.ClockReport report -> "says that its wall clock shows " + report.wallMillis();
            case PeerMessage.DiskQuery _ -> "asks how slow your disk is";
            case PeerMessage.CommitDelay(var isAllowed) -> isAllowed ? "allows late commits" : "needs each commit";
            case PeerMessage.DiskReport(var nanos) -> "says that its slowest write took " + nanos + " ns";
            case PeerMessage.StreamFrame frame -> "stream frame " + frame.sequence();
            case PeerMessage.WarmthReport(var state, var isBusy) ->
                "says that it is " + state + (isBusy ? ", and busy" : "");
            case PeerMessage.PromiseReport report ->
                "has promised " + report.own() + ", is " + report.standing() + ", and remembers " + report.remembered();
            case PeerMessage.SkipQuery(var step) -> "asks whether the command " + step + " blocks you";
            case PeerMessage.SkipReport(var step, var state) -> "says of the command " + step + ": " + state;
            case PeerMessage.HealthQuery query -> "asks which members are healthy";
            case PeerMessage.HealthReply reply -> "says which members are healthy";
            case PeerMessage.StateHashReport(var index, var _, var _) -> "says what its state was at " + index;
            case PeerMessage.StateHashReply(var index, var _) -> "says what the majority's state was at " + index;
            case PeerMessage.SnapshotBegin begin ->
                "begins to send a snapshot at index " + begin.point().position().index();
            case PeerMessage.SnapshotChunk chunk -> "sends part " + chunk.sequence() + " of the snapshot";
            case PeerMessage.SnapshotEnd end -> "has sent the whole snapshot";
            case PeerMessage.SnapshotAck(var id, var sequence, var verdict) ->
                "says to the snapshot: " + verdict + " after part " + sequence;
            case PeerMessage.SnapshotRequest(var _, var to, var _, var indexMin) ->
                "wants a snapshot sent to " + to + ", at index " + indexMin + " or later";
            case PeerMessage.SnapshotProgress(var _, var to, var index, var standing) ->
                "says of the snapshot for " + to + " at index " + index + ": " + standing;
        };
    }

    private static String of(RaftMessage raftMessage) {
        return switch (raftMessage) {
            case RaftMessage.VoteRequest(var term, var last, var isPreVote, var isTransfer) ->
                (isPreVote ? "would I get your vote in term " : "asks for a vote in term ") + term
                        + (isPreVote ? "?" : "") + " My log ends at index " + last.index() + " of term " + last.term()
                        + (isTransfer ? "; the leader asked me to" : "");
            case RaftMessage.VoteReply(var term, var isPreVote, var isGranted) ->
                isPreVote
                        ? (isGranted ? "would vote for you in term " : "would not vote for you, being in term ") + term
                        : (isGranted ? "votes for you in term " : "does not vote for you, being in term ") + term;
            case RaftMessage.AppendRequest(var term, var previous, var entries, var commitIndex, var round) ->
                "leader of term " + term + ": "
                        + (entries.isEmpty()
                                ? "do you hold index " + previous.index() + "?"
                                : "append " + (previous.index() + 1) + " to "
                                        + entries.getLast().index())
                        + " Committed is " + commitIndex;
            case RaftMessage.AppendReply(var term, var isAccepted, var matchIndex, var hint, var round) ->
                isAccepted
                        ? "holds everything up to index " + matchIndex
                        : "does not match at index " + matchIndex + "; perhaps at " + hint.index();
            case RaftMessage.Heartbeat(var term, var commitIndex, var round) ->
                "leader of term " + term + " is alive; committed is " + commitIndex;
            case RaftMessage.HeartbeatReply(var term, var round) -> "follows in term " + term;
            case RaftMessage.Committed(var term, var commitIndex) ->
                "leader of term " + term + ": committed is " + commitIndex;
            case RaftMessage.BarrierRequest _ -> "abstains, and asks for an entry that is committed without it";
            case RaftMessage.BarrierReply reply -> "has committed index " + reply.index() + " without you";
            case RaftMessage.TimeoutNow(var term) -> "take over from me, the leader of term " + term;
            case RaftMessage.ReadIndexRequest(var term, var id) -> "asks the leader how far a read must see";
            case RaftMessage.ReadIndexReply(var term, var id, var index) ->
                index < 0 ? "cannot tell how far a read must see" : "a read must see index " + index;
        };
    }
}
