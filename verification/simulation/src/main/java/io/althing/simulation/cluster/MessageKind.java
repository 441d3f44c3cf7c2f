package io.althing.simulation.cluster;

import io.althing.node.environment.PeerMessage;
import io.althing.raft.RaftMessage;
import java.util.Locale;

/// Kinds of messages that a fault can select.
public enum MessageKind {
    VOTE_REQUEST,
    VOTE,
    ENTRIES,
    ACKNOWLEDGEMENT,
    HEARTBEAT_REPLY,
    READ_INDEX,
    FORWARD,
    SNAPSHOT_VERDICT;

    public static MessageKind of(long number) {
        return values()[(int) (number % values().length)];
    }

    public String words() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    boolean matches(PeerMessage message) {
        return switch (message) {
            case PeerMessage.Consensus(var inner) -> this == of(inner);
            case PeerMessage.Forward _, PeerMessage.ForwardBulk _, PeerMessage.ForwardRefused _ -> this == FORWARD;
            case PeerMessage.SnapshotAck _, PeerMessage.SnapshotProgress _ -> this == SNAPSHOT_VERDICT;
            default -> false;
        };
    }

    private static MessageKind of(RaftMessage raftMessage) {
        return switch (raftMessage) {
            case RaftMessage.VoteRequest request -> VOTE_REQUEST;
            case RaftMessage.VoteReply reply -> VOTE;
            case RaftMessage.AppendRequest _, RaftMessage.BarrierReply _ -> ENTRIES;
            case RaftMessage.AppendReply _, RaftMessage.BarrierRequest _ -> ACKNOWLEDGEMENT;
            case RaftMessage.Heartbeat _, RaftMessage.HeartbeatReply _, RaftMessage.Committed _ -> HEARTBEAT_REPLY;
            case RaftMessage.TimeoutNow timeoutNow -> VOTE_REQUEST;
            case RaftMessage.ReadIndexRequest _, RaftMessage.ReadIndexReply _ -> READ_INDEX;
        };
    }
}
