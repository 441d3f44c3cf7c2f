package io.althing.store.command;

import io.althing.store.cluster.FullCopy;
import io.althing.store.cluster.StandbyReport;
import io.althing.store.cluster.StandbyState;
import io.althing.store.cluster.Successor;
import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Flags;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Encodes [SiteChange] commands, and the records that they share with stored rows and with the
/// messages between sites.
public final class SiteChangeCodec {

    private static final int BEGIN = 70;
    private static final int REJOIN = 71;
    private static final int FOLLOW = 72;
    private static final int BEGIN_COPY = 73;
    private static final int COPY_PART = 74;
    private static final int PROBLEM = 75;
    private static final int REPORT = 76;
    private static final int RETIRE = 77;
    private static final int PROMOTE = 78;
    private static final int PREDECESSOR_RETIRED = 79;

    private SiteChangeCodec() {}

    static boolean isKind(int kind) {
        return kind >= BEGIN && kind <= PREDECESSOR_RETIRED;
    }

    static void write(ByteWriter out, SiteChange change) {
        switch (change) {
            case SiteChange.Begin() -> out.writeByte(BEGIN);
            case SiteChange.Rejoin() -> out.writeByte(REJOIN);
            case SiteChange.Follow follow -> writeFollow(out.writeByte(FOLLOW), follow);
            case SiteChange.BeginCopy(var copy) -> writeCopy(out.writeByte(BEGIN_COPY), copy);
            case SiteChange.CopyPart(var id, var offset, var bytes) ->
                out.writeByte(COPY_PART).writeLong(id).writeVarint(offset).writeBytes(bytes);
            case SiteChange.Problem(var text) -> out.writeByte(PROBLEM).writeText(text);
            case SiteChange.Report(var report) -> writeReport(out.writeByte(REPORT), report);
            case SiteChange.Retire(var successor) -> writeSuccessor(out.writeByte(RETIRE), successor);
            case SiteChange.Promote(var id, var generation, var mayLose) ->
                out.writeByte(PROMOTE).writeLong(id).writeVarint(generation).writeByte(Flags.of(mayLose));
            case SiteChange.PredecessorRetired() -> out.writeByte(PREDECESSOR_RETIRED);
        }
    }

    static SiteChange read(int kind, ByteReader in) {
        return switch (kind) {
            case BEGIN -> new SiteChange.Begin();
            case REJOIN -> new SiteChange.Rejoin();
            case FOLLOW -> readFollow(in);
            case BEGIN_COPY -> new SiteChange.BeginCopy(readCopy(in));
            case COPY_PART -> new SiteChange.CopyPart(in.readLong(), in.readVarint(), in.readBytes());
            case PROBLEM -> new SiteChange.Problem(in.readText());
            case REPORT -> new SiteChange.Report(readReport(in));
            case RETIRE -> new SiteChange.Retire(readSuccessor(in));
            case PROMOTE -> new SiteChange.Promote(in.readLong(), in.readVarint(), readFlag(in));
            case PREDECESSOR_RETIRED -> new SiteChange.PredecessorRetired();
            default -> throw new IllegalArgumentException("unknown kind of command: " + kind);
        };
    }

    public static boolean readFlag(ByteReader in) {
        return Flags.has(Flags.read(in, 1), 0);
    }

    public static <T> void writeOptional(ByteWriter out, @Nullable T value, BiConsumer<ByteWriter, T> writer) {
        out.writeByte(Flags.of(value != null));
        if (value != null) {
            writer.accept(out, value);
        }
    }

    public static <T> @Nullable T readOptional(ByteReader in, Function<ByteReader, T> reader) {
        return readFlag(in) ? reader.apply(in) : null;
    }

    public static void writeFollow(ByteWriter out, SiteChange.Follow follow) {
        out.writeVarint(follow.afterIndex());
        out.writeList(
                follow.entries(),
                (to, entry) ->
                        to.writeVarint(entry.term()).writeByte(entry.kind()).writeBytes(entry.payload()));
        out.writeByte(Flags.of(follow.stateHash().isPresent()));
        follow.stateHash().ifPresent(out::writeLong);
        writeProgress(out, follow.progress());
    }

    public static SiteChange.Follow readFollow(ByteReader in) {
        return new SiteChange.Follow(
                in.readVarint(),
                in.readList(from -> new SiteChange.Entry(from.readVarint(), from.readByte(), from.readBytes())),
                readFlag(in) ? OptionalLong.of(in.readLong()) : OptionalLong.empty(),
                readProgress(in));
    }

    public static void writeProgress(ByteWriter out, StandbyState.Progress progress) {
        out.writeVarint(progress.endRevision()).writeVarint(progress.completeMillis());
        out.writeVarint(progress.caughtUpMillis()).writeVarint(progress.checkedIndex());
    }

    public static StandbyState.Progress readProgress(ByteReader in) {
        return new StandbyState.Progress(in.readVarint(), in.readVarint(), in.readVarint(), in.readVarint());
    }

    public static void writeCopy(ByteWriter out, FullCopy copy) {
        out.writeLong(copy.id()).writeLong(copy.clusterId()).writeVarint(copy.index());
        out.writeLong(copy.stateHash());
        out.writeList(copy.files(), (to, file) -> to.writeText(file.name()).writeVarint(file.sizeBytes()));
    }

    public static FullCopy readCopy(ByteReader in) {
        return new FullCopy(
                in.readLong(),
                in.readLong(),
                in.readVarint(),
                in.readLong(),
                in.readList(from -> new FullCopy.File(from.readText(), from.readVarint())));
    }

    public static void writeReport(ByteWriter out, StandbyReport report) {
        out.writeLong(report.clusterId()).writeList(report.clientUrls(), ByteWriter::writeText);
        out.writeVarint(report.index()).writeLong(report.lagMillis()).writeVarint(report.timeMillis());
    }

    public static StandbyReport readReport(ByteReader in) {
        return new StandbyReport(
                in.readLong(), in.readList(ByteReader::readText), in.readVarint(), in.readLong(), in.readVarint());
    }

    public static void writeSuccessor(ByteWriter out, Successor successor) {
        out.writeLong(successor.clusterId()).writeVarint(successor.generation()).writeVarint(successor.revision());
        out.writeList(successor.clientUrls(), ByteWriter::writeText);
    }

    public static Successor readSuccessor(ByteReader in) {
        return new Successor(in.readLong(), in.readVarint(), in.readVarint(), in.readList(ByteReader::readText));
    }
}
