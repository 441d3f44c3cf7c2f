package io.althing.store.encoding;

import io.althing.store.cluster.LogState;
import io.althing.store.cluster.LostWrites;
import io.althing.store.cluster.MembershipState;
import io.althing.store.cluster.SiteRole;
import io.althing.store.cluster.SiteState;
import io.althing.store.cluster.Sites;
import io.althing.store.cluster.StandbyState;
import io.althing.store.command.SiteChangeCodec;
import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.data.Flags;
import io.althing.store.engine.Column;
import io.althing.store.engine.Engine;
import io.althing.store.engine.MemoryDirectory;
import java.util.Objects;
import java.util.TreeSet;

/// Stores the role of the cluster, the progress of a standby, and the parts of a full copy in the
/// engine's meta column. A cluster that never had a standby has none of these rows.
public final class SiteRows {

    private static final byte SITE = 'X';
    private static final byte STANDBY = 'Y';
    private static final byte COPY_PART = 'Z';

    private SiteRows() {}

    public static byte[] siteKey() {
        return new byte[] {SITE};
    }

    public static byte[] standbyKey() {
        return new byte[] {STANDBY};
    }

    public static byte[] partKey(long offset) {
        return new ByteWriter(9).writeByte(COPY_PART).writeLong(offset).toByteArray();
    }

    public static void deleteParts(Engine.Batch batch) {
        batch.deleteRange(Column.META, new byte[] {COPY_PART}, new byte[] {COPY_PART + 1});
    }

    public static Sites load(Engine engine) {
        byte[] site = engine.get(Column.META, siteKey());
        byte[] standby = engine.get(Column.META, standbyKey());
        return new Sites(
                site == null ? SiteState.INITIAL : readSite(new ByteReader(site)),
                standby == null ? StandbyState.NONE : readStandby(new ByteReader(standby)));
    }

    public static byte[] encode(SiteState site) {
        return writeSite(new ByteWriter(128), site).toByteArray();
    }

    private static ByteWriter writeSite(ByteWriter out, SiteState site) {
        out.writeByte(site.role().ordinal()).writeVarint(site.history()).writeVarint(site.generation());
        out.writeLong(site.predecessor()).writeByte(Flags.of(site.isPredecessorRetired()));
        out.writeVarint(site.standbyUntilIndex());
        out.writeVarint(site.lostWrites().revision())
                .writeVarint(site.lostWrites().timeMillis());
        SiteChangeCodec.writeOptional(out, site.successor(), SiteChangeCodec::writeSuccessor);
        out.writeList(site.standbys(), SiteChangeCodec::writeReport);
        return out;
    }

    private static SiteState readSite(ByteReader in) {
        return new SiteState(
                Flags.readEnum(SiteRole.values(), in),
                in.readVarint(),
                in.readVarint(),
                in.readLong(),
                SiteChangeCodec.readFlag(in),
                in.readVarint(),
                new LostWrites(in.readVarint(), in.readVarint()),
                SiteChangeCodec.readOptional(in, SiteChangeCodec::readSuccessor),
                in.readList(SiteChangeCodec::readReport));
    }

    public static byte[] encode(StandbyState standby) {
        var out = new ByteWriter(1024).writeLong(standby.primaryId());
        SiteChangeCodec.writeOptional(out, standby.primary(), SiteRows::writePrimary);
        SiteChangeCodec.writeProgress(out, standby.progress());
        out.writeByte(standby.need().ordinal())
                .writeVarint(standby.mismatches())
                .writeText(standby.problem());
        SiteChangeCodec.writeOptional(out, standby.copy(), SiteChangeCodec::writeCopy);
        out.writeVarint(standby.receivedBytes());
        if (standby.entryCheck() != 0) {
            out.writeVarint(standby.entryCheck());
        }
        return out.toByteArray();
    }

    private static StandbyState readStandby(ByteReader in) {
        return new StandbyState(
                in.readLong(),
                SiteChangeCodec.readOptional(in, SiteRows::readPrimary),
                SiteChangeCodec.readProgress(in),
                Flags.readEnum(StandbyState.Need.values(), in),
                in.readVarint(),
                in.readText(),
                SiteChangeCodec.readOptional(in, SiteChangeCodec::readCopy),
                in.readVarint(),
                in.remaining() == 0 ? 0 : in.readVarint());
    }

    /// Writes the primary's membership as the rows that the primary itself has, so that there is
    /// only one format for it.
    private static void writePrimary(ByteWriter out, LogState primary) {
        out.writeVarint(primary.term()).writeVarint(primary.index());
        out.writeVarint(primary.timeMillis()).writeLong(primary.stateHash());
        MembershipRows.differences(
                MembershipState.NONE,
                primary.membership(),
                (key, row) -> out.writeBytes(Bytes.wrap(key)).writeBytes(Bytes.wrap(Objects.requireNonNull(row))));
        out.writeBytes(Bytes.EMPTY);
        out.writeList(primary.alarms(), (to, alarm) -> to.writeBytes(Bytes.wrap(MetaRows.alarmKey(alarm))));
        writeSite(out, primary.site());
    }

    private static LogState readPrimary(ByteReader in) {
        return new LogState(
                in.readVarint(),
                in.readVarint(),
                in.readVarint(),
                in.readLong(),
                readMembership(in),
                new TreeSet<>(in.readList(
                        from -> MetaRows.decodeAlarm(from.readBytes().array()))),
                readSite(in));
    }

    private static MembershipState readMembership(ByteReader in) {
        try (Engine rows = new MemoryDirectory().open()) {
            Engine.Batch batch = rows.newBatch();
            for (Bytes key = in.readBytes(); !key.isEmpty(); key = in.readBytes()) {
                batch.put(Column.META, key.array(), in.readBytes().array());
            }
            rows.write(batch);
            return MembershipRows.load(rows);
        }
    }
}
