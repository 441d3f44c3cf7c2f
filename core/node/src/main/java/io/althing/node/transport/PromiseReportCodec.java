package io.althing.node.transport;

import io.althing.node.environment.PeerMessage;
import io.althing.node.environment.RunPromise;
import io.althing.node.environment.Standing;
import io.althing.raft.log.LogPosition;
import io.netty.buffer.ByteBuf;

/// Encodes the fields of a [PeerMessage.PromiseReport]; see [PeerMessageCodec].
final class PromiseReportCodec {
    private static final int INTACT = 0;
    private static final int ABSTAINING = 1;
    private static final int VOTED_SINCE = 2;

    private PromiseReportCodec() {}

    static void encode(PeerMessage.PromiseReport report, ByteBuf out) {
        out.writeLong(report.nonce()).writeLong(report.echo()).writeBoolean(report.wantsReply());
        out.writeBytes(report.own().encode()).writeBytes(report.remembered().encode());
        switch (report.standing()) {
            case Standing.Intact _ -> out.writeByte(INTACT);
            case Standing.Abstaining _ -> out.writeByte(ABSTAINING);
            case Standing.VotedSince(var end) ->
                out.writeByte(VOTED_SINCE).writeLong(end.term()).writeLong(end.index());
        }
    }

    static PeerMessage.PromiseReport decode(ByteBuf in) {
        return new PeerMessage.PromiseReport(
                in.readLong(), in.readLong(), in.readBoolean(), readPromise(in), readPromise(in), readStanding(in));
    }

    private static RunPromise readPromise(ByteBuf in) {
        return RunPromise.decode(in.readSlice(RunPromise.BYTES).nioBuffer());
    }

    private static Standing readStanding(ByteBuf in) {
        int code = in.readUnsignedByte();
        return switch (code) {
            case INTACT -> new Standing.Intact();
            case ABSTAINING -> new Standing.Abstaining();
            case VOTED_SINCE -> new Standing.VotedSince(new LogPosition(in.readLong(), in.readLong()));
            default -> throw new IllegalArgumentException("unknown standing: " + code);
        };
    }
}
