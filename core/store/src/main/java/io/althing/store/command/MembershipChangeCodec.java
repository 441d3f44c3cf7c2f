package io.althing.store.command;

import io.althing.store.cluster.AuditRecord;
import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Flags;

/// Encodes and decodes membership changes for the log; see [CommandCodec].
final class MembershipChangeCodec {
    private static final int PUBLISH = 8;
    private static final int ADD = 40;
    private static final int REMOVE = 41;
    private static final int UPDATE = 42;
    private static final int PROMOTE = 43;
    private static final int CANCEL_PROMOTION = 44;
    private static final int REPLACE = 45;
    private static final int PUBLISH_WITH_RETENTION = 46;

    private MembershipChangeCodec() {}

    static boolean isKind(int kind) {
        return kind == PUBLISH || kind >= ADD && kind <= PUBLISH_WITH_RETENTION;
    }

    static void write(ByteWriter out, MembershipChange command) {
        switch (command) {
            case MembershipChange.Publish publish -> writePublish(out, publish);
            case MembershipChange.Add(var id, var peerUrls, var isLearner, var learnersMax) -> {
                out.writeByte(ADD).writeLong(id);
                out.writeList(peerUrls, ByteWriter::writeText);
                out.writeByte(Flags.of(isLearner)).writeVarint(learnersMax);
            }
            case MembershipChange.Remove(var id) -> out.writeByte(REMOVE).writeLong(id);
            case MembershipChange.Replace(var id, var successor, var peerUrls) ->
                out.writeByte(REPLACE).writeLong(id).writeLong(successor).writeList(peerUrls, ByteWriter::writeText);
            case MembershipChange.Update(var id, var peerUrls) ->
                out.writeByte(UPDATE).writeLong(id).writeList(peerUrls, ByteWriter::writeText);
            case MembershipChange.Promote(var id) -> out.writeByte(PROMOTE).writeLong(id);
            case MembershipChange.CancelPromotion(var id) ->
                out.writeByte(CANCEL_PROMOTION).writeLong(id);
        }
    }

    private static void writePublish(ByteWriter out, MembershipChange.Publish publish) {
        boolean hasRetention = publish.auditRetentionMillis() != AuditRecord.RETENTION_MILLIS_DEFAULT;
        out.writeByte(hasRetention ? PUBLISH_WITH_RETENTION : PUBLISH)
                .writeLong(publish.id())
                .writeText(publish.name());
        out.writeList(publish.peerUrls(), ByteWriter::writeText);
        out.writeList(publish.clientUrls(), ByteWriter::writeText);
        out.writeText(publish.directory()).writeByte(publish.featureLevel());
        out.writeList(publish.modules(), ByteWriter::writeByte);
        if (hasRetention) {
            out.writeLong(publish.auditRetentionMillis());
        }
    }

    private static MembershipChange.Publish readPublish(int kind, ByteReader in) {
        return new MembershipChange.Publish(
                in.readLong(),
                in.readText(),
                in.readList(ByteReader::readText),
                in.readList(ByteReader::readText),
                in.readText(),
                in.readByte(),
                in.readList(ByteReader::readByte),
                kind == PUBLISH ? AuditRecord.RETENTION_MILLIS_DEFAULT : in.readLong());
    }

    static MembershipChange read(int kind, ByteReader in) {
        return switch (kind) {
            case PUBLISH, PUBLISH_WITH_RETENTION -> readPublish(kind, in);
            case ADD ->
                new MembershipChange.Add(
                        in.readLong(),
                        in.readList(ByteReader::readText),
                        Flags.has(Flags.read(in, 1), 0),
                        in.readInt());
            case REMOVE -> new MembershipChange.Remove(in.readLong());
            case UPDATE -> new MembershipChange.Update(in.readLong(), in.readList(ByteReader::readText));
            case PROMOTE -> new MembershipChange.Promote(in.readLong());
            case REPLACE ->
                new MembershipChange.Replace(in.readLong(), in.readLong(), in.readList(ByteReader::readText));
            case CANCEL_PROMOTION -> new MembershipChange.CancelPromotion(in.readLong());
            default -> throw new IllegalArgumentException("unknown kind of change of members: " + kind);
        };
    }
}
