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
            case PeerMessage.Forward forward -> this == FORWARD;
            case PeerMessage.ForwardBulk bulk -> this == FORWARD;
            case PeerMessage.ForwardRefused refused -> this == FORWARD;
            case PeerMessage.SnapshotAck ack -> this == SNAPSHOT_VERDICT;
            case PeerMessage.SnapshotProgress news -> this == SNAPSHOT_VERDICT;
            default -> false;
        };
    }

    private static MessageKind of(RaftMessage raftMessage) {
        return switch (raftMessage) {
            case RaftMessage.VoteRequest request -> VOTE_REQUEST;
            case RaftMessage.VoteReply reply -> VOTE;
            case RaftMessage.AppendRequest request -> ENTRIES;
            case RaftMessage.AppendReply reply -> ACKNOWLEDGEMENT;
            case RaftMessage.Heartbeat heartbeat -> HEARTBEAT_REPLY;
            case RaftMessage.HeartbeatReply reply -> HEARTBEAT_REPLY;
            case RaftMessage.Committed committed -> HEARTBEAT_REPLY;
            case RaftMessage.TimeoutNow timeoutNow -> VOTE_REQUEST;
            case RaftMessage.ReadIndexRequest request -> READ_INDEX;
            case RaftMessage.ReadIndexReply reply -> READ_INDEX;
        };
    }
}
