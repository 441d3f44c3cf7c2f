package io.althing.node.transport;

import io.althing.node.ApplyStep;
import io.althing.node.ClusterHealth;
import io.althing.node.ClusterHealth.MemberHealth;
import io.althing.node.SkipState;
import io.althing.node.condition.Warmth;
import io.althing.node.environment.PeerMessage;
import io.althing.node.environment.PeerMessage.FileInfo;
import io.althing.node.environment.PeerMessage.SnapshotAckStatus;
import io.althing.node.environment.PeerMessage.SnapshotStatus;
import io.althing.raft.log.LogPosition;
import io.althing.raft.log.SnapshotMetadata;
import io.althing.raft.membership.Configuration;
import io.althing.raft.membership.MemberId;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// Encodes peer messages: a kind, then fixed fields, big-endian. Kinds are never renumbered.
///
/// For any input, decoding either succeeds or throws [IllegalArgumentException]. It never allocates
/// more memory than the input justifies.
public final class PeerMessageCodec {
    private static final int FORWARD = 20;
    private static final int FORWARD_REFUSED = 21;
    private static final int FORWARD_BULK = 40;
    private static final int KEEP_ALIVE = 22;
    private static final int KEEP_ALIVE_REPLY = 23;
    private static final int LEASE_QUERY = 24;
    private static final int LEASE_ANSWER = 25;
    private static final int SNAPSHOT_BEGIN = 26;
    private static final int SNAPSHOT_CHUNK = 27;
    private static final int SNAPSHOT_END = 28;
    private static final int SNAPSHOT_ACK = 29;
    private static final int STATE_REPORT = 30;
    private static final int SNAPSHOT_REQUEST = 31;
    private static final int SNAPSHOT_PROGRESS = 32;
    private static final int HEALTH_QUERY = 33;
    private static final int HEALTH_REPLY = 34;
    private static final int CLOCK_QUERY = 35;
    private static final int CLOCK_REPORT = 36;
    private static final int STATE_REPLY = 37;
    private static final int DISK_QUERY = 38;
    private static final int DISK_REPORT = 39;
    private static final int SKIP_QUERY = 41;
    private static final int SKIP_REPORT = 42;
    private static final int WARMTH_REPORT = 43;
    private static final int STREAM_FRAME = 44;
    private static final int PROMISE_REPORT = 45;
    private static final int COMMIT_DELAY = 46;

    /// The position in this list is the code of a state.
    private static final List<Warmth.State> WARMTH_STATES =
            List.of(Warmth.State.WARMING_UP, Warmth.State.COLD, Warmth.State.WARM, Warmth.State.STOPPING);

    /// The position in this list is the code of a state.
    private static final List<SkipState> SKIP_STATES = List.of(
            SkipState.BLOCKED,
            SkipState.BLOCKED_NEARBY,
            SkipState.BEHIND,
            SkipState.APPLIED,
            SkipState.SKIPS,
            SkipState.SKIPS_AFTER_RESTART);

    private PeerMessageCodec() {}

    public static void encode(PeerMessage message, ByteBuf out) {
        switch (message) {
            case PeerMessage.Consensus(var inner) -> RaftMessageCodec.encode(inner, out);
            case PeerMessage.Forward forward -> writeForward(out.writeByte(FORWARD), forward);
            case PeerMessage.ForwardBulk(var user, var forward) ->
                writeForward(out.writeByte(FORWARD_BULK).writeInt(user), forward);
            case PeerMessage.ForwardRefused(var term, var batchId) ->
                out.writeByte(FORWARD_REFUSED).writeLong(term).writeLong(batchId);
            case PeerMessage.KeepAlive(var requestId, var leaseIds) -> {
                out.writeByte(KEEP_ALIVE).writeLong(requestId);
                writeLongs(out, leaseIds);
            }
            case PeerMessage.KeepAliveReply(var requestId, var isLeader, var ttlSeconds) -> {
                out.writeByte(KEEP_ALIVE_REPLY).writeLong(requestId).writeBoolean(isLeader);
                writeLongs(out, ttlSeconds);
            }
            case PeerMessage.LeaseQuery(var requestId, var leaseId) ->
                out.writeByte(LEASE_QUERY).writeLong(requestId).writeLong(leaseId);
            case PeerMessage.LeaseQueryReply answer ->
                out.writeByte(LEASE_ANSWER)
                        .writeLong(answer.requestId())
                        .writeBoolean(answer.isLeader())
                        .writeLong(answer.grantedSeconds())
                        .writeLong(answer.remainingMillis());
            case PeerMessage.StateHashReport report -> writeStateHash(out.writeByte(STATE_REPORT), report);
            case PeerMessage.StateHashReply(var index, var stateHash) ->
                out.writeByte(STATE_REPLY).writeLong(index).writeLong(stateHash);
            case PeerMessage.ClockQuery query -> writeQuery(out.writeByte(CLOCK_QUERY), query);
            case PeerMessage.ClockReport report -> writeReport(out.writeByte(CLOCK_REPORT), report);
            case PeerMessage.DiskQuery _ -> out.writeByte(DISK_QUERY);
            case PeerMessage.DiskReport(var slowestNanos) ->
                out.writeByte(DISK_REPORT).writeLong(slowestNanos);
            case PeerMessage.SkipQuery(var step) -> writeStep(out.writeByte(SKIP_QUERY), step);
            case PeerMessage.SkipReport(var step, var state) ->
                writeStep(out.writeByte(SKIP_REPORT), step).writeByte(SKIP_STATES.indexOf(state));
            case PeerMessage.WarmthReport(var state, var isBusy) ->
                out.writeByte(WARMTH_REPORT)
                        .writeByte(WARMTH_STATES.indexOf(state))
                        .writeBoolean(isBusy);
            case PeerMessage.HealthQuery(var requestId) ->
                out.writeByte(HEALTH_QUERY).writeLong(requestId);
            case PeerMessage.HealthReply(var requestId, var health) ->
                writeHealth(out.writeByte(HEALTH_REPLY).writeLong(requestId), health);
            case PeerMessage.StreamFrame(var stream, var module, var sequence, var payload) ->
                writeBytes(
                        out.writeByte(STREAM_FRAME)
                                .writeLong(stream)
                                .writeInt(module)
                                .writeLong(sequence),
                        payload);
            case PeerMessage.PromiseReport report -> PromiseReportCodec.encode(report, out.writeByte(PROMISE_REPORT));
            case PeerMessage.CommitDelay(var isAllowed) ->
                out.writeByte(COMMIT_DELAY).writeBoolean(isAllowed);
            case PeerMessage.SnapshotTransfer transfer -> encodeTransfer(transfer, out);
        }
    }

    private static void encodeTransfer(PeerMessage.SnapshotTransfer message, ByteBuf out) {
        switch (message) {
            case PeerMessage.SnapshotBegin begin -> encode(begin, out);
            case PeerMessage.SnapshotChunk chunk -> {
                out.writeByte(SNAPSHOT_CHUNK).writeLong(chunk.transferId()).writeLong(chunk.sequence());
                writeText(out, chunk.file());
                out.writeLong(chunk.offset());
                writeBytes(out, chunk.bytes());
            }
            case PeerMessage.SnapshotEnd(var transferId, var sha256) -> {
                out.writeByte(SNAPSHOT_END).writeLong(transferId);
                writeBytes(out, sha256);
            }
            case PeerMessage.SnapshotAck(var transferId, var sequence, var ackStatus) ->
                out.writeByte(SNAPSHOT_ACK)
                        .writeLong(transferId)
                        .writeLong(sequence)
                        .writeByte(ackStatus.ordinal());
            case PeerMessage.SnapshotRequest(var requestId, var to, var term, var indexMin) ->
                out.writeByte(SNAPSHOT_REQUEST)
                        .writeLong(requestId)
                        .writeLong(to.value())
                        .writeLong(term)
                        .writeLong(indexMin);
            case PeerMessage.SnapshotProgress(var requestId, var to, var index, var snapshotStatus) ->
                out.writeByte(SNAPSHOT_PROGRESS)
                        .writeLong(requestId)
                        .writeLong(to.value())
                        .writeLong(index)
                        .writeByte(snapshotStatus.ordinal());
        }
    }

    private static void writeStateHash(ByteBuf out, PeerMessage.StateHashReport report) {
        out.writeLong(report.index()).writeLong(report.stateHash()).writeBoolean(report.wantsReply());
    }

    private static void writeForward(ByteBuf out, PeerMessage.Forward forward) {
        writeBytes(out.writeLong(forward.term()).writeLong(forward.batchId()), forward.payload());
    }

    private static void encode(PeerMessage.SnapshotBegin begin, ByteBuf out) {
        LogPosition position = begin.point().position();
        out.writeByte(SNAPSHOT_BEGIN).writeLong(begin.transferId()).writeLong(begin.term());
        out.writeLong(position.term()).writeLong(position.index());
        writeBytes(out, begin.point().configuration().encode());
        out.writeInt(begin.files().size());
        for (FileInfo file : begin.files()) {
            writeText(out, file.name());
            out.writeLong(file.sizeBytes());
        }
    }

    /// Reads one message that takes all the readable bytes.
    ///
    /// @throws IllegalArgumentException if they are not exactly one message of this version
    public static PeerMessage decode(ByteBuf in) {
        PeerMessage message;
        try {
            int kind = in.readUnsignedByte();
            message = kind < FORWARD ? new PeerMessage.Consensus(RaftMessageCodec.decode(kind, in)) : decode(kind, in);
        } catch (IndexOutOfBoundsException e) {
            throw new IllegalArgumentException("message is incomplete", e);
        }
        if (in.isReadable()) {
            throw new IllegalArgumentException("message has " + in.readableBytes() + " bytes too many");
        }
        return message;
    }

    private static PeerMessage decode(int kind, ByteBuf in) {
        return switch (kind) {
            case FORWARD -> new PeerMessage.Forward(in.readLong(), in.readLong(), readBytes(in));
            case FORWARD_BULK -> new PeerMessage.ForwardBulk(in.readInt(), (PeerMessage.Forward) decode(FORWARD, in));
            case FORWARD_REFUSED -> new PeerMessage.ForwardRefused(in.readLong(), in.readLong());
            case KEEP_ALIVE -> new PeerMessage.KeepAlive(in.readLong(), readLongs(in));
            case KEEP_ALIVE_REPLY -> new PeerMessage.KeepAliveReply(in.readLong(), in.readBoolean(), readLongs(in));
            case LEASE_QUERY -> new PeerMessage.LeaseQuery(in.readLong(), in.readLong());
            case LEASE_ANSWER ->
                new PeerMessage.LeaseQueryReply(in.readLong(), in.readBoolean(), in.readLong(), in.readLong());
            case SNAPSHOT_BEGIN -> begin(in);
            case SNAPSHOT_CHUNK ->
                new PeerMessage.SnapshotChunk(in.readLong(), in.readLong(), readText(in), in.readLong(), readBytes(in));
            case SNAPSHOT_END -> new PeerMessage.SnapshotEnd(in.readLong(), readBytes(in));
            case SNAPSHOT_ACK -> new PeerMessage.SnapshotAck(in.readLong(), in.readLong(), ackStatus(in));
            case SNAPSHOT_REQUEST ->
                new PeerMessage.SnapshotRequest(
                        in.readLong(), new MemberId(in.readLong()), in.readLong(), in.readLong());
            case SNAPSHOT_PROGRESS ->
                new PeerMessage.SnapshotProgress(
                        in.readLong(), new MemberId(in.readLong()), in.readLong(), snapshotStatus(in));
            case HEALTH_QUERY -> new PeerMessage.HealthQuery(in.readLong());
            case HEALTH_REPLY -> new PeerMessage.HealthReply(in.readLong(), readHealth(in));
            case DISK_QUERY -> new PeerMessage.DiskQuery();
            case DISK_REPORT -> new PeerMessage.DiskReport(in.readLong());
            case SKIP_QUERY -> new PeerMessage.SkipQuery(readStep(in));
            case SKIP_REPORT -> new PeerMessage.SkipReport(readStep(in), SKIP_STATES.get(in.readUnsignedByte()));
            case WARMTH_REPORT ->
                new PeerMessage.WarmthReport(WARMTH_STATES.get(in.readUnsignedByte()), in.readBoolean());
            case STREAM_FRAME -> new PeerMessage.StreamFrame(in.readLong(), in.readInt(), in.readLong(), readBytes(in));
            case COMMIT_DELAY -> new PeerMessage.CommitDelay(in.readBoolean());
            case PROMISE_REPORT -> PromiseReportCodec.decode(in);
            case CLOCK_QUERY -> readQuery(in);
            case CLOCK_REPORT ->
                new PeerMessage.ClockReport(
                        readQuery(in), in.readLong(), in.readBoolean(), in.readLong(), in.readLong(), in.readLong());
            case STATE_REPORT -> new PeerMessage.StateHashReport(in.readLong(), in.readLong(), in.readBoolean());
            case STATE_REPLY -> new PeerMessage.StateHashReply(in.readLong(), in.readLong());
            default -> throw new IllegalArgumentException("unknown message kind: " + kind);
        };
    }

    private static ByteBuf writeStep(ByteBuf out, ApplyStep step) {
        out.writeLong(step.index()).writeInt(step.position()).writeInt(step.check());
        return out.writeByte(step.module()).writeLong(step.lease());
    }

    private static ApplyStep readStep(ByteBuf in) {
        var step = new ApplyStep(in.readLong(), in.readInt(), in.readInt(), in.readUnsignedByte(), in.readLong());
        // The step may be saved as text, which the next start must be able to parse.
        if (!ApplyStep.parse(step.toString()).equals(step)) {
            throw new IllegalArgumentException("invalid step of the log: " + step);
        }
        return step;
    }

    private static void writeQuery(ByteBuf out, PeerMessage.ClockQuery query) {
        out.writeLong(query.incarnation()).writeLong(query.sentNanos());
    }

    private static PeerMessage.ClockQuery readQuery(ByteBuf in) {
        return new PeerMessage.ClockQuery(in.readLong(), in.readLong());
    }

    private static void writeReport(ByteBuf out, PeerMessage.ClockReport report) {
        writeQuery(out, report.query());
        out.writeLong(report.term()).writeBoolean(report.isLeader());
        out.writeLong(report.wallMillis()).writeLong(report.clusterMillis()).writeLong(report.holdMillis());
    }

    private static SnapshotAckStatus ackStatus(ByteBuf in) {
        int code = in.readUnsignedByte();
        return switch (code) {
            case 0 -> SnapshotAckStatus.CONTINUE;
            case 1 -> SnapshotAckStatus.DONE;
            case 2 -> SnapshotAckStatus.REJECTED;
            default -> throw new IllegalArgumentException("unknown acknowledgement: " + code);
        };
    }

    private static SnapshotStatus snapshotStatus(ByteBuf in) {
        int code = in.readUnsignedByte();
        return switch (code) {
            case 0 -> SnapshotStatus.UNDER_WAY;
            case 1 -> SnapshotStatus.DELIVERED;
            case 2 -> SnapshotStatus.FAILED;
            default -> throw new IllegalArgumentException("unknown snapshot status: " + code);
        };
    }

    private static PeerMessage begin(ByteBuf in) {
        long transferId = in.readLong();
        long term = in.readLong();
        LogPosition position = new LogPosition(in.readLong(), in.readLong());
        SnapshotMetadata point = new SnapshotMetadata(position, Configuration.decode(readBytes(in)));
        int count = readCount(in, Integer.BYTES + Long.BYTES);
        List<FileInfo> files = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            files.add(new FileInfo(readText(in), in.readLong()));
        }
        return new PeerMessage.SnapshotBegin(transferId, term, point, files);
    }

    private static void writeHealth(ByteBuf out, ClusterHealth health) {
        out.writeLong(health.leaderId()).writeLong(health.term());
        out.writeInt(health.members().size());
        for (MemberHealth member : health.members()) {
            out.writeLong(member.id()).writeBoolean(member.isVoter());
            out.writeBoolean(member.isAlive()).writeBoolean(member.isCaughtUp());
            out.writeLong(member.lastContactMillis()).writeLong(member.matchIndex());
        }
    }

    private static ClusterHealth readHealth(ByteBuf in) {
        long leaderId = in.readLong();
        long term = in.readLong();
        int count = readCount(in, 3 * Long.BYTES + 3);
        List<MemberHealth> members = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            members.add(new MemberHealth(
                    in.readLong(), in.readBoolean(), in.readBoolean(), in.readBoolean(), in.readLong(), in.readLong()));
        }
        return new ClusterHealth(leaderId, term, members);
    }

    static void writeBytes(ByteBuf out, byte[] bytes) {
        out.writeInt(bytes.length).writeBytes(bytes);
    }

    static byte[] readBytes(ByteBuf in) {
        byte[] bytes = new byte[readCount(in, 1)];
        in.readBytes(bytes);
        return bytes;
    }

    /// Reads the number of items that follow, each of at least `itemBytes`; rejects a number that
    /// does not fit into the message.
    static int readCount(ByteBuf in, int itemBytes) {
        int count = in.readInt();
        if (count < 0 || count > in.readableBytes() / itemBytes) {
            throw new IllegalArgumentException("message with an invalid number of items: " + count);
        }
        return count;
    }

    private static void writeText(ByteBuf out, String text) {
        writeBytes(out, text.getBytes(StandardCharsets.UTF_8));
    }

    private static String readText(ByteBuf in) {
        return new String(readBytes(in), StandardCharsets.UTF_8);
    }

    private static void writeLongs(ByteBuf out, List<Long> values) {
        out.writeInt(values.size());
        for (long value : values) {
            out.writeLong(value);
        }
    }

    private static List<Long> readLongs(ByteBuf in) {
        int count = readCount(in, Long.BYTES);
        List<Long> values = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            values.add(in.readLong());
        }
        return values;
    }
}
