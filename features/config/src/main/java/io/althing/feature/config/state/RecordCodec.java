package io.althing.feature.config.state;

import io.althing.feature.config.state.model.Canary;
import io.althing.feature.config.state.model.CanaryRule;
import io.althing.feature.config.state.model.ChangeNote;
import io.althing.feature.config.state.model.ClientReport;
import io.althing.feature.config.state.model.ConfigClient;
import io.althing.feature.config.state.model.CurrentReleases;
import io.althing.feature.config.state.model.DataKey;
import io.althing.feature.config.state.model.Draft;
import io.althing.feature.config.state.model.DraftReview;
import io.althing.feature.config.state.model.FileFormat;
import io.althing.feature.config.state.model.NamespaceFile;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.feature.config.state.model.NamespaceSettings;
import io.althing.feature.config.state.model.Release;
import io.althing.feature.config.state.model.ReleaseKind;
import io.althing.feature.config.state.model.ReportStatus;
import io.althing.feature.config.state.model.ScheduledRelease;
import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.data.Flags;
import io.althing.store.data.KeyValue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/// Records as bytes, in values of the keyspace and in requests. Each value begins with the number
/// of its format: changed fields get a new number, and the old one stays readable.
final class RecordCodec {
    private static final int FORMAT = 1;

    private static final FileFormat[] FILE_FORMATS = FileFormat.values();
    private static final ReleaseKind[] RELEASE_KINDS = ReleaseKind.values();
    private static final ReportStatus[] REPORT_STATUSES = ReportStatus.values();

    private RecordCodec() {}

    private static ByteWriter begin() {
        return new ByteWriter(256).writeByte(FORMAT);
    }

    private static Bytes end(ByteWriter out) {
        return Bytes.wrap(out.toByteArray());
    }

    private static ByteReader open(KeyValue pair) {
        var in = new ByteReader(pair.value().array());
        int format = in.readByte();
        if (format != FORMAT) {
            throw new IllegalArgumentException("unknown format of a configuration record: " + format);
        }
        return in;
    }

    static Bytes encode(CurrentReleases current) {
        var out = begin().writeLong(current.release());
        out.writeVarint(current.canaries().size());
        for (Canary canary : current.canaries()) {
            out.writeText(canary.name()).writeLong(canary.release()).writeLong(canary.base());
            write(out, canary.rule());
            out.writeVarint(canary.haltAfterFailures())
                    .writeLong(canary.promoteAtMillis())
                    .writeText(canary.haltReason());
        }
        return end(out);
    }

    static CurrentReleases current(KeyValue pair) {
        var in = open(pair);
        long release = in.readLong();
        return new CurrentReleases(
                release,
                readAll(
                        in,
                        each -> new Canary(
                                each.readText(),
                                each.readLong(),
                                each.readLong(),
                                readRule(each),
                                (int) each.readVarint(),
                                each.readLong(),
                                each.readText())));
    }

    static Bytes encode(Release release) {
        var out = begin().writeLong(release.revision())
                .writeByte(release.kind().ordinal())
                .writeLong(release.source());
        writeTexts(out, release.authors());
        write(out, release.note());
        write(out, release.file());
        return end(out);
    }

    static Release release(KeyValue pair) {
        var in = open(pair);
        long revision = in.readLong();
        var kind = Flags.readEnum(RELEASE_KINDS, in);
        long source = in.readLong();
        var authors = readTexts(in);
        var note = readNote(in);
        return new Release(ConfigKeys.namespace(pair.key()), revision, kind, source, readFile(in), authors, note);
    }

    static Bytes encode(Draft draft) {
        var out = begin().writeLong(draft.revision()).writeLong(draft.base());
        writeTexts(out, draft.authors());
        write(out, draft.note());
        out.writeVarint(draft.reviews().size());
        for (DraftReview review : draft.reviews()) {
            write(out.writeByte(Flags.of(review.isApproval())), review.note());
        }
        var schedule = draft.schedule();
        out.writeByte(Flags.of(schedule != null)).writeText(draft.problem());
        if (schedule != null) {
            write(out.writeLong(schedule.atMillis()).writeLong(schedule.checkedSettings()), schedule.note());
        }
        write(out, draft.file());
        return end(out);
    }

    static Draft draft(KeyValue pair) {
        var in = open(pair);
        long revision = in.readLong();
        long base = in.readLong();
        var authors = readTexts(in);
        var note = readNote(in);
        var reviews = readAll(in, each -> new DraftReview(Flags.has(each.readByte(), 0), readNote(each)));
        boolean isScheduled = Flags.has(in.readByte(), 0);
        String problem = in.readText();
        var schedule = isScheduled ? new ScheduledRelease(in.readLong(), in.readLong(), readNote(in)) : null;
        return new Draft(
                ConfigKeys.namespace(pair.key()),
                revision,
                readFile(in),
                base,
                authors,
                note,
                reviews,
                schedule,
                problem);
    }

    static Bytes encode(NamespaceSettings settings) {
        return end(write(begin(), settings));
    }

    static NamespaceSettings settings(KeyValue pair) {
        return readSettings(open(pair));
    }

    static Bytes encode(ClientReport report) {
        return end(write(begin(), report));
    }

    static ClientReport report(KeyValue pair) {
        return readReport(open(pair));
    }

    static Bytes encode(DataKey key) {
        return end(write(begin(), key));
    }

    static DataKey dataKey(KeyValue pair) {
        return readDataKey(open(pair));
    }

    static ByteWriter write(ByteWriter out, NamespaceId id) {
        return out.writeText(id.organisation())
                .writeText(id.application())
                .writeText(id.environment())
                .writeText(id.cluster())
                .writeText(id.name());
    }

    static NamespaceId readNamespace(ByteReader in) {
        return new NamespaceId(in.readText(), in.readText(), in.readText(), in.readText(), in.readText());
    }

    static ByteWriter write(ByteWriter out, NamespaceFile file) {
        out.writeByte(file.format().ordinal()).writeText(file.text());
        out.writeVarint(file.labels().size());
        file.labels().forEach((name, text) -> out.writeText(name).writeText(text));
        return out;
    }

    static NamespaceFile readFile(ByteReader in) {
        var format = Flags.readEnum(FILE_FORMATS, in);
        String text = in.readText();
        SortedMap<String, String> labels = new TreeMap<>();
        for (int i = in.readCount(); i > 0; i--) {
            labels.put(in.readText(), in.readText());
        }
        return new NamespaceFile(format, text, labels);
    }

    static ByteWriter write(ByteWriter out, ChangeNote note) {
        return out.writeText(note.user()).writeLong(note.millis()).writeText(note.reason());
    }

    static ChangeNote readNote(ByteReader in) {
        return new ChangeNote(in.readText(), in.readLong(), in.readText());
    }

    static ByteWriter write(ByteWriter out, CanaryRule rule) {
        writeTexts(out, rule.ips());
        writeTexts(out, rule.labels());
        writeTexts(out, rule.zones());
        return out.writeVarint(rule.percent());
    }

    static CanaryRule readRule(ByteReader in) {
        return new CanaryRule(
                new TreeSet<>(readTexts(in)), new TreeSet<>(readTexts(in)), new TreeSet<>(readTexts(in)), (int)
                        in.readVarint());
    }

    static ByteWriter write(ByteWriter out, NamespaceSettings settings) {
        var parent = settings.parent();
        out.writeByte(Flags.of(settings.isPublic(), parent != null)).writeText(settings.description());
        if (parent != null) {
            write(out, parent);
        }
        return out.writeVarint(settings.approvals())
                .writeVarint(settings.releasesKept())
                .writeText(settings.schema());
    }

    static NamespaceSettings readSettings(ByteReader in) {
        int flags = in.readByte();
        return new NamespaceSettings(
                in.readText(),
                Flags.has(flags, 0),
                Flags.has(flags, 1) ? readNamespace(in) : null,
                (int) in.readVarint(),
                (int) in.readVarint(),
                in.readText());
    }

    static ByteWriter write(ByteWriter out, ClientReport report) {
        var client = report.client();
        out.writeText(client.id()).writeText(client.ip()).writeText(client.zone());
        writeTexts(out, client.labels());
        return out.writeLong(report.release())
                .writeByte(report.status().ordinal())
                .writeText(report.message())
                .writeLong(report.millis());
    }

    static ClientReport readReport(ByteReader in) {
        var client = new ConfigClient(in.readText(), in.readText(), in.readText(), new TreeSet<>(readTexts(in)));
        return new ClientReport(
                client, in.readLong(), Flags.readEnum(REPORT_STATUSES, in), in.readText(), in.readLong());
    }

    static ByteWriter write(ByteWriter out, DataKey key) {
        return out.writeLong(key.number()).writeText(key.masterKey()).writeBytes(key.wrapped());
    }

    static DataKey readDataKey(ByteReader in) {
        return new DataKey(in.readLong(), in.readText(), in.readBytes());
    }

    private static void writeTexts(ByteWriter out, Collection<String> texts) {
        out.writeVarint(texts.size());
        texts.forEach(out::writeText);
    }

    private static List<String> readTexts(ByteReader in) {
        return readAll(in, ByteReader::readText);
    }

    private static <T> List<T> readAll(ByteReader in, Function<ByteReader, T> read) {
        int count = in.readCount();
        var all = new ArrayList<T>(count);
        for (int i = 0; i < count; i++) {
            all.add(read.apply(in));
        }
        return all;
    }
}
