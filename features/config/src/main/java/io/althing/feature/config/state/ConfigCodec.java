package io.althing.feature.config.state;

import io.althing.store.command.Command;
import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.data.Flags;
import java.util.ArrayList;
import java.util.List;

/// Requests as bytes in the log. The format is on disk: numbers are never reused, a changed set of
/// fields gets a new number, and an unknown one is an error.
final class ConfigCodec {
    private static final int PUBLISH = 1;
    private static final int ROLL_BACK = 2;
    private static final int REMOVE = 3;
    private static final int SAVE_DRAFT = 4;
    private static final int DELETE_DRAFT = 5;
    private static final int REVIEW_DRAFT = 6;
    private static final int RELEASE_DRAFT = 7;
    private static final int START_CANARY = 8;
    private static final int CHANGE_CANARY_RULE = 9;
    private static final int END_CANARY = 10;
    private static final int REPORT = 11;
    private static final int PUT_SETTINGS = 12;
    private static final int PUT_DATA_KEY = 13;
    private static final int RUN_DUE = 14;

    private ConfigCodec() {}

    static Command.ModuleRequest command(ConfigRequest request) {
        var out = RecordCodec.write(new ByteWriter(512), request.note());
        out.writeVarint(request.operations().size());
        request.operations().forEach(operation -> write(out, operation));
        if (request.number() != 0) {
            out.writeLong(request.number());
        }
        boolean takesSpace = request.operations().stream().anyMatch(ConfigCodec::takesSpace);
        return new Command.ModuleRequest(ConfigModule.NUMBER, List.of(), takesSpace, Bytes.wrap(out.toByteArray()));
    }

    private static boolean takesSpace(ConfigOperation operation) {
        return operation instanceof ConfigOperation.Publish
                || operation instanceof ConfigOperation.SaveDraft
                || operation instanceof ConfigOperation.StartCanary
                || operation instanceof ConfigOperation.PutSettings;
    }

    private static void write(ByteWriter out, ConfigOperation operation) {
        switch (operation) {
            case ConfigOperation.Publish(var id, var file, var ifRelease, var checkedSettings) -> {
                RecordCodec.write(out.writeByte(PUBLISH), id)
                        .writeLong(ifRelease)
                        .writeLong(checkedSettings);
                RecordCodec.write(out, file);
            }
            case ConfigOperation.RollBack(var id, var release, var ifRelease) ->
                RecordCodec.write(out.writeByte(ROLL_BACK), id)
                        .writeLong(release)
                        .writeLong(ifRelease);
            case ConfigOperation.Remove(var id, var ifRelease) ->
                RecordCodec.write(out.writeByte(REMOVE), id).writeLong(ifRelease);
            case ConfigOperation.SaveDraft(var id, var file, var base, var ifDraft) -> {
                RecordCodec.write(out.writeByte(SAVE_DRAFT), id).writeLong(base).writeLong(ifDraft);
                RecordCodec.write(out, file);
            }
            case ConfigOperation.DeleteDraft(var id, var ifDraft) ->
                RecordCodec.write(out.writeByte(DELETE_DRAFT), id).writeLong(ifDraft);
            case ConfigOperation.ReviewDraft(var id, var draft, var isApproval) ->
                RecordCodec.write(out.writeByte(REVIEW_DRAFT), id)
                        .writeLong(draft)
                        .writeByte(Flags.of(isApproval));
            case ConfigOperation.ReleaseDraft(var id, var draft, var atMillis, var checkedSettings) ->
                RecordCodec.write(out.writeByte(RELEASE_DRAFT), id)
                        .writeLong(draft)
                        .writeLong(atMillis)
                        .writeLong(checkedSettings);
            case ConfigOperation.StartCanary start -> write(out, start);
            case ConfigOperation.ChangeCanaryRule(var id, var name, var rule) ->
                RecordCodec.write(
                        RecordCodec.write(out.writeByte(CHANGE_CANARY_RULE), id).writeText(name), rule);
            case ConfigOperation.EndCanary(var id, var name, var isPromoted) ->
                RecordCodec.write(out.writeByte(END_CANARY), id).writeText(name).writeByte(Flags.of(isPromoted));
            case ConfigOperation.Report(var id, var report, var lease) ->
                RecordCodec.write(RecordCodec.write(out.writeByte(REPORT), id).writeLong(lease), report);
            case ConfigOperation.PutSettings(var id, var settings, var ifRevision) ->
                RecordCodec.write(
                        RecordCodec.write(out.writeByte(PUT_SETTINGS), id).writeLong(ifRevision), settings);
            case ConfigOperation.PutDataKey(var id, var key, var ifRevision) ->
                RecordCodec.write(
                        RecordCodec.write(out.writeByte(PUT_DATA_KEY), id).writeLong(ifRevision), key);
            case ConfigOperation.RunDue _ -> out.writeByte(RUN_DUE);
        }
    }

    private static void write(ByteWriter out, ConfigOperation.StartCanary start) {
        RecordCodec.write(out.writeByte(START_CANARY), start.namespace()).writeText(start.name());
        RecordCodec.write(out, start.rule())
                .writeVarint(start.haltAfterFailures())
                .writeLong(start.promoteAtMillis())
                .writeLong(start.checkedSettings());
        RecordCodec.write(out, start.file());
    }

    static ConfigRequest decode(Command.ModuleRequest moduleRequest) {
        var in = new ByteReader(moduleRequest.request().array());
        var note = RecordCodec.readNote(in);
        int count = in.readCount();
        var operations = new ArrayList<ConfigOperation>(count);
        for (int i = 0; i < count; i++) {
            operations.add(readOperation(in));
        }
        long requestNumber = in.remaining() > 0 ? in.readLong() : 0;
        in.requireEnd();
        return new ConfigRequest(note, operations, requestNumber);
    }

    private static ConfigOperation readOperation(ByteReader in) {
        int number = in.readByte();
        if (number == RUN_DUE) {
            return new ConfigOperation.RunDue();
        }
        var id = RecordCodec.readNamespace(in);
        return switch (number) {
            case PUBLISH -> {
                long ifRelease = in.readLong();
                long checkedSettings = in.readLong();
                yield new ConfigOperation.Publish(id, RecordCodec.readFile(in), ifRelease, checkedSettings);
            }
            case ROLL_BACK -> new ConfigOperation.RollBack(id, in.readLong(), in.readLong());
            case REMOVE -> new ConfigOperation.Remove(id, in.readLong());
            case SAVE_DRAFT -> {
                long base = in.readLong();
                long ifDraft = in.readLong();
                yield new ConfigOperation.SaveDraft(id, RecordCodec.readFile(in), base, ifDraft);
            }
            case DELETE_DRAFT -> new ConfigOperation.DeleteDraft(id, in.readLong());
            case REVIEW_DRAFT -> new ConfigOperation.ReviewDraft(id, in.readLong(), readFlag(in));
            case RELEASE_DRAFT -> new ConfigOperation.ReleaseDraft(id, in.readLong(), in.readLong(), in.readLong());
            case START_CANARY -> {
                String name = in.readText();
                var rule = RecordCodec.readRule(in);
                int haltAfterFailures = (int) in.readVarint();
                long promoteAtMillis = in.readLong();
                long checkedSettings = in.readLong();
                yield new ConfigOperation.StartCanary(
                        id, name, RecordCodec.readFile(in), rule, haltAfterFailures, promoteAtMillis, checkedSettings);
            }
            case CHANGE_CANARY_RULE ->
                new ConfigOperation.ChangeCanaryRule(id, in.readText(), RecordCodec.readRule(in));
            case END_CANARY -> new ConfigOperation.EndCanary(id, in.readText(), readFlag(in));
            case REPORT -> {
                long lease = in.readLong();
                yield new ConfigOperation.Report(id, RecordCodec.readReport(in), lease);
            }
            case PUT_SETTINGS -> {
                long ifRevision = in.readLong();
                yield new ConfigOperation.PutSettings(id, RecordCodec.readSettings(in), ifRevision);
            }
            case PUT_DATA_KEY -> {
                long ifRevision = in.readLong();
                yield new ConfigOperation.PutDataKey(id, RecordCodec.readDataKey(in), ifRevision);
            }
            default -> throw new IllegalArgumentException("unknown operation of the configuration: " + number);
        };
    }

    private static boolean readFlag(ByteReader in) {
        return Flags.has(Flags.read(in, 1), 0);
    }
}
