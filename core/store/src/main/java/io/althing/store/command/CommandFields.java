package io.althing.store.command;

import io.althing.store.auth.RangePermission;
import io.althing.store.cluster.MemberAlarm;
import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.data.Flags;
import io.althing.store.data.KeyRange;
import java.util.List;

/// Encodes and decodes fields that several commands share, or that occur both in the log and in the
/// engine's meta column.
public final class CommandFields {
    /// Begins a permission that has features. Other permissions begin with their kind of access.
    private static final int FEATURES_FOLLOW = 64;

    private CommandFields() {}

    static void write(ByteWriter out, MemberAlarm memberAlarm) {
        out.writeLong(memberAlarm.memberId()).writeByte(memberAlarm.kind().ordinal());
    }

    static MemberAlarm readAlarm(ByteReader in) {
        return new MemberAlarm(in.readLong(), Flags.readEnum(MemberAlarm.Kind.values(), in));
    }

    public static void write(ByteWriter out, RangePermission rangePermission) {
        if (!rangePermission.features().isEmpty()) {
            out.writeByte(FEATURES_FOLLOW).writeList(rangePermission.features(), ByteWriter::writeText);
        }
        out.writeByte(rangePermission.access().ordinal());
        write(out, rangePermission.range());
    }

    public static RangePermission readPermission(ByteReader in) {
        int first = in.readByte();
        List<String> features = first == FEATURES_FOLLOW ? in.readList(ByteReader::readText) : List.of();
        int ordinal = first == FEATURES_FOLLOW ? in.readByte() : first;
        RangePermission.Access[] kinds = RangePermission.Access.values();
        if (ordinal < 0 || ordinal >= kinds.length || first == FEATURES_FOLLOW && features.isEmpty()) {
            throw new IllegalArgumentException("unknown kind of permission: " + ordinal);
        }
        return new RangePermission(kinds[ordinal], readRange(in), features);
    }

    static void write(ByteWriter out, KeyRange range) {
        boolean isSingle = range.isSingle();
        Bytes to = isSingle ? null : range.to();
        out.writeByte(Flags.of(isSingle, to == null)).writeBytes(range.from());
        if (to != null) {
            out.writeBytes(to);
        }
    }

    static KeyRange readRange(ByteReader in) {
        int flags = Flags.read(in, 2);
        Bytes from = in.readBytes();
        if (Flags.has(flags, 0)) {
            return KeyRange.single(from);
        }
        return new KeyRange(from, Flags.has(flags, 1) ? null : in.readBytes());
    }
}
