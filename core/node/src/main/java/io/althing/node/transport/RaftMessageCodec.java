package io.althing.node.transport;

import io.althing.raft.RaftMessage;
import io.althing.raft.log.EntryKind;
import io.althing.raft.log.LogEntry;
import io.althing.raft.log.LogPosition;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;

/// Encodes Raft messages; see [PeerMessageCodec].
final class RaftMessageCodec {
    private static final int VOTE_REQUEST = 1;
    private static final int VOTE_REPLY = 2;
    private static final int APPEND_REQUEST = 3;
    private static final int APPEND_REPLY = 4;
    private static final int HEARTBEAT = 5;
    private static final int HEARTBEAT_REPLY = 6;
    private static final int TIMEOUT_NOW = 7;
    private static final int READ_INDEX_REQUEST = 8;
    private static final int READ_INDEX_REPLY = 9;
    private static final int COMMITTED = 10;
    private static final int BARRIER_REQUEST = 11;
    private static final int BARRIER_REPLY = 12;
    private static final int ENTRY_HEAD_BYTES = 8 + 8 + 1 + 4;

    private RaftMessageCodec() {}

    static void encode(RaftMessage raftMessage, ByteBuf out) {
        switch (raftMessage) {
            case RaftMessage.VoteRequest(var term, var last, var isPreVote, var isTransfer) -> {
                head(out, VOTE_REQUEST, term);
                writePosition(out, last);
                out.writeBoolean(isPreVote).writeBoolean(isTransfer);
            }
            case RaftMessage.VoteReply(var term, var isPreVote, var isGranted) ->
                head(out, VOTE_REPLY, term).writeBoolean(isPreVote).writeBoolean(isGranted);
            case RaftMessage.AppendRequest(var term, var previous, var entries, var commitIndex, var round) -> {
                head(out, APPEND_REQUEST, term);
                writePosition(out, previous);
                out.writeLong(commitIndex).writeLong(round).writeInt(entries.size());
                for (LogEntry logEntry : entries) {
                    out.writeLong(logEntry.term()).writeLong(logEntry.index());
                    out.writeByte(logEntry.kind().code());
                    PeerMessageCodec.writeBytes(out, logEntry.payload());
                }
            }
            case RaftMessage.AppendReply(var term, var isAccepted, var matchIndex, var hint, var round) -> {
                head(out, APPEND_REPLY, term).writeBoolean(isAccepted).writeLong(matchIndex);
                writePosition(out, hint);
                out.writeLong(round);
            }
            case RaftMessage.Heartbeat(var term, var commitIndex, var round) ->
                head(out, HEARTBEAT, term).writeLong(commitIndex).writeLong(round);
            case RaftMessage.HeartbeatReply(var term, var round) ->
                head(out, HEARTBEAT_REPLY, term).writeLong(round);
            case RaftMessage.Committed(var term, var commitIndex) ->
                head(out, COMMITTED, term).writeLong(commitIndex);
            case RaftMessage.TimeoutNow(var term) -> head(out, TIMEOUT_NOW, term);
            case RaftMessage.ReadIndexRequest(var term, var readId) ->
                head(out, READ_INDEX_REQUEST, term).writeLong(readId);
            case RaftMessage.ReadIndexReply(var term, var readId, var index) ->
                head(out, READ_INDEX_REPLY, term).writeLong(readId).writeLong(index);
            case RaftMessage.BarrierRequest(var term, var barrierId) ->
                head(out, BARRIER_REQUEST, term).writeLong(barrierId);
            case RaftMessage.BarrierReply(var term, var barrierId, var index) ->
                head(out, BARRIER_REPLY, term).writeLong(barrierId).writeLong(index);
        }
    }

    static RaftMessage decode(int kind, ByteBuf in) {
        long term = in.readLong();
        return switch (kind) {
            case VOTE_REQUEST ->
                new RaftMessage.VoteRequest(term, readPosition(in), in.readBoolean(), in.readBoolean());
            case VOTE_REPLY -> new RaftMessage.VoteReply(term, in.readBoolean(), in.readBoolean());
            case APPEND_REQUEST -> appendRequest(term, in);
            case APPEND_REPLY ->
                new RaftMessage.AppendReply(term, in.readBoolean(), in.readLong(), readPosition(in), in.readLong());
            case HEARTBEAT -> new RaftMessage.Heartbeat(term, in.readLong(), in.readLong());
            case HEARTBEAT_REPLY -> new RaftMessage.HeartbeatReply(term, in.readLong());
            case COMMITTED -> new RaftMessage.Committed(term, in.readLong());
            case TIMEOUT_NOW -> new RaftMessage.TimeoutNow(term);
            case READ_INDEX_REQUEST -> new RaftMessage.ReadIndexRequest(term, in.readLong());
            case READ_INDEX_REPLY -> new RaftMessage.ReadIndexReply(term, in.readLong(), in.readLong());
            case BARRIER_REQUEST -> new RaftMessage.BarrierRequest(term, in.readLong());
            case BARRIER_REPLY -> new RaftMessage.BarrierReply(term, in.readLong(), in.readLong());
            default -> throw new IllegalArgumentException("unknown message kind: " + kind);
        };
    }

    private static RaftMessage appendRequest(long term, ByteBuf in) {
        LogPosition previous = readPosition(in);
        long commitIndex = in.readLong();
        long round = in.readLong();
        int count = PeerMessageCodec.readCount(in, ENTRY_HEAD_BYTES);
        List<LogEntry> entries = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            LogEntry logEntry = new LogEntry(
                    in.readLong(), in.readLong(), EntryKind.of(in.readUnsignedByte()), PeerMessageCodec.readBytes(in));
            if (logEntry.index() != previous.index() + 1 + i) {
                throw new IllegalArgumentException("entries of an append are not consecutive");
            }
            entries.add(logEntry);
        }
        return new RaftMessage.AppendRequest(term, previous, entries, commitIndex, round);
    }

    private static ByteBuf head(ByteBuf out, int kind, long term) {
        return out.writeByte(kind).writeLong(term);
    }

    private static void writePosition(ByteBuf out, LogPosition position) {
        out.writeLong(position.term()).writeLong(position.index());
    }

    private static LogPosition readPosition(ByteBuf in) {
        return new LogPosition(in.readLong(), in.readLong());
    }
}
