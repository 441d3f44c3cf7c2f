package io.althing.store.encoding;

import io.althing.store.cluster.AuditRecord;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.cluster.MemberRecord;
import io.althing.store.cluster.MembershipState;
import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Flags;
import io.althing.store.engine.Column;
import io.althing.store.engine.Engine;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;

/// Stores the membership in the engine's meta column. There is one row for each member, one for
/// each removed id, and one for the feature level.
public final class MembershipRows {
    private static final byte MEMBER = 'M';
    private static final byte REMOVED = 'N';
    private static final byte FEATURE_LEVEL = 'F';
    private static final byte[] PRESENT = {1};

    private MembershipRows() {}

    public static void differences(MembershipState before, MembershipState after, RowWriter difference) {
        after.members().forEach((id, member) -> {
            if (!Objects.equals(before.members().get(id), member)) {
                difference.write(key(MEMBER, id), encode(member));
            }
        });
        for (long id : before.members().keySet()) {
            if (!after.members().containsKey(id)) {
                difference.write(key(MEMBER, id), null);
            }
        }
        if (after.featureLevel() != before.featureLevel()) {
            byte[] row = new ByteWriter(1).writeByte(after.featureLevel()).toByteArray();
            difference.write(new byte[] {FEATURE_LEVEL}, row);
        }
        for (long id : after.removed()) {
            if (!before.removed().contains(id)) {
                difference.write(key(REMOVED, id), PRESENT);
            }
        }
    }

    /// Deletes all rows of the membership.
    public static void delete(Engine.Batch batch) {
        for (byte kind : new byte[] {MEMBER, REMOVED, FEATURE_LEVEL}) {
            batch.deleteRange(Column.META, new byte[] {kind}, new byte[] {(byte) (kind + 1)});
        }
    }

    /// Reads only the row that holds the feature level. The format of that row is the same at every
    /// level.
    public static int loadFeatureLevel(Engine engine) {
        byte[] row = engine.get(Column.META, new byte[] {FEATURE_LEVEL});
        return row == null ? FeatureLevel.FIRST : new ByteReader(row).readByte();
    }

    public static MembershipState load(Engine engine) {
        var members = new TreeMap<Long, MemberRecord>();
        var removed = new TreeSet<Long>();
        try (var cursor = engine.scan(Column.META, new byte[] {MEMBER}, new byte[] {MEMBER + 1})) {
            while (cursor.next()) {
                var member = decode(cursor.key(), cursor.value());
                members.put(member.id(), member);
            }
        }
        try (var cursor = engine.scan(Column.META, new byte[] {REMOVED}, new byte[] {REMOVED + 1})) {
            while (cursor.next()) {
                removed.add(MetaRows.idOf(cursor.key()));
            }
        }
        return new MembershipState(members, removed, loadFeatureLevel(engine));
    }

    private static byte[] key(byte kind, long id) {
        return new ByteWriter(9).writeByte(kind).writeLong(id).toByteArray();
    }

    private static byte[] encode(MemberRecord member) {
        var out = new ByteWriter(128).writeText(member.name());
        out.writeList(member.peerUrls(), ByteWriter::writeText);
        out.writeList(member.clientUrls(), ByteWriter::writeText);
        out.writeText(member.directory())
                .writeByte(member.votingStatus().ordinal())
                .writeLong(member.replaces())
                .writeByte(member.featureLevel());
        out.writeList(member.modules(), ByteWriter::writeByte);
        if (member.auditRetentionMillis() != AuditRecord.RETENTION_MILLIS_DEFAULT) {
            out.writeLong(member.auditRetentionMillis());
        }
        return out.toByteArray();
    }

    private static MemberRecord decode(byte[] key, byte[] row) {
        var in = new ByteReader(row);
        var member = new MemberRecord(
                MetaRows.idOf(key),
                in.readText(),
                in.readList(ByteReader::readText),
                in.readList(ByteReader::readText),
                in.readText(),
                Flags.readEnum(MemberRecord.VotingStatus.values(), in),
                in.readLong(),
                in.readByte(),
                in.readList(ByteReader::readByte),
                in.remaining() == 0 ? AuditRecord.RETENTION_MILLIS_DEFAULT : in.readLong());
        in.requireEnd();
        return member;
    }
}
