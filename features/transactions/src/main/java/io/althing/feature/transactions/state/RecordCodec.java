package io.althing.feature.transactions.state;

import io.althing.feature.transactions.state.model.BranchCall;
import io.althing.feature.transactions.state.model.BranchSpec;
import io.althing.feature.transactions.state.model.BranchState;
import io.althing.feature.transactions.state.model.RetryPolicy;
import io.althing.feature.transactions.state.model.Transaction;
import io.althing.feature.transactions.state.model.TransactionKind;
import io.althing.feature.transactions.state.model.TransactionState;
import io.althing.feature.transactions.state.model.TryState;
import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.data.Flags;
import io.althing.store.data.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Records as bytes, in values of the keyspace and in requests. Each value begins with the number
/// of its format: changed fields get a new number, and the old one stays readable.
final class RecordCodec {
    private static final int FORMAT = 1;

    private static final TransactionKind[] KINDS = TransactionKind.values();
    private static final TransactionState[] STATES = TransactionState.values();
    private static final BranchEntry.Stage[] STAGES = BranchEntry.Stage.values();
    private static final BranchState[] BRANCH_STATES = BranchState.values();
    private static final TryState[] TRY_STATES = TryState.values();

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
            throw new IllegalArgumentException("unknown format of a record of a transaction: " + format);
        }
        return in;
    }

    static Bytes encode(TransactionEntry entry) {
        var stored = entry.stored();
        var out = begin().writeByte(stored.kind().ordinal())
                .writeText(stored.application())
                .writeText(stored.user())
                .writeVarint(stored.beganMillis())
                .writeVarint(stored.deadlineMillis());
        writeCall(write(out, stored.retry()), stored.check());
        return end(out.writeByte(entry.state.ordinal())
                .writeVarint(entry.checks)
                .writeVarint(entry.branches)
                .writeVarint(entry.stuck)
                .writeVarint(entry.endedMillis)
                .writeText(entry.reason)
                .writeVarint(entry.called)
                .writeVarint(entry.open)
                .writeVarint(entry.next)
                .writeVarint(entry.checkMillis)
                .writeVarint(entry.timerMillis));
    }

    static TransactionEntry transaction(String id, KeyValue pair) {
        var in = open(pair);
        var kind = readKind(in);
        String application = in.readText();
        String user = in.readText();
        long beganMillis = in.readVarint();
        long deadlineMillis = in.readVarint();
        var retry = readRetry(in);
        var check = readCall(in);
        var entry = new TransactionEntry(new Transaction(
                id,
                kind,
                Flags.readEnum(STATES, in),
                application,
                user,
                beganMillis,
                deadlineMillis,
                retry,
                check,
                (int) in.readVarint(),
                (int) in.readVarint(),
                (int) in.readVarint(),
                in.readVarint(),
                in.readText()));
        entry.called = (int) in.readVarint();
        entry.open = (int) in.readVarint();
        entry.next = (int) in.readVarint();
        entry.checkMillis = in.readVarint();
        entry.timerMillis = in.readVarint();
        entry.savedKeys = entry.indexKeys();
        return entry;
    }

    static Bytes encode(BranchEntry entry) {
        var out = begin().writeText(entry.name).writeText(entry.forwardTo).writeText(entry.backwardTo);
        writeAll(out, entry.before, each -> out.writeVarint(each));
        writeAll(out, entry.after, each -> out.writeVarint(each));
        return end(out.writeByte(entry.stage.ordinal())
                .writeByte(entry.state.ordinal())
                .writeByte(entry.tried.ordinal())
                .writeVarint(entry.failures)
                .writeVarint(entry.dueMillis)
                .writeText(entry.answer));
    }

    static BranchEntry branch(TransactionEntry transaction, KeyValue pair) {
        var in = open(pair);
        var entry = new BranchEntry(
                TransactionKeys.number(pair.key()),
                in.readText(),
                in.readText(),
                in.readText(),
                readAll(in, each -> (int) each.readVarint()),
                readAll(in, each -> (int) each.readVarint()));
        entry.stage = Flags.readEnum(STAGES, in);
        entry.state = Flags.readEnum(BRANCH_STATES, in);
        entry.tried = Flags.readEnum(TRY_STATES, in);
        entry.failures = (int) in.readVarint();
        entry.dueMillis = in.readVarint();
        entry.answer = in.readText();
        entry.savedKeys = entry.indexKeys(transaction);
        return entry;
    }

    static Bytes encode(BranchSpec spec) {
        return end(write(begin(), spec));
    }

    static BranchSpec spec(KeyValue pair) {
        return readSpec(open(pair));
    }

    static TransactionKind readKind(ByteReader in) {
        return Flags.readEnum(KINDS, in);
    }

    static ByteWriter write(ByteWriter out, RetryPolicy retry) {
        return out.writeVarint(retry.firstDelayMillis())
                .writeVarint(retry.maxDelayMillis())
                .writeVarint(retry.stuckAfter())
                .writeVarint(retry.forwardAttempts());
    }

    static RetryPolicy readRetry(ByteReader in) {
        return new RetryPolicy(
                (int) in.readVarint(), (int) in.readVarint(), (int) in.readVarint(), (int) in.readVarint());
    }

    static ByteWriter writeCall(ByteWriter out, @Nullable BranchCall call) {
        out.writeByte(Flags.of(call != null, call != null && !call.orderKey().isEmpty()));
        if (call != null) {
            out.writeText(call.target()).writeText(call.action()).writeVarint(call.timeoutMillis());
            if (!call.orderKey().isEmpty()) {
                out.writeText(call.orderKey());
            }
        }
        return out;
    }

    static @Nullable BranchCall readCall(ByteReader in) {
        int flags = Flags.read(in, 2);
        return Flags.has(flags, 0)
                ? new BranchCall(
                        in.readText(), in.readText(), (int) in.readVarint(), Flags.has(flags, 1) ? in.readText() : "")
                : null;
    }

    static ByteWriter write(ByteWriter out, BranchSpec spec) {
        writeAll(out.writeText(spec.name()), spec.after(), out::writeText);
        writeCall(writeCall(out, spec.forward()), spec.backward()).writeBytes(spec.input());
        writeAll(out, spec.locks(), out::writeText);
        return out;
    }

    static BranchSpec readSpec(ByteReader in) {
        return new BranchSpec(
                in.readText(),
                readAll(in, ByteReader::readText),
                readCall(in),
                readCall(in),
                in.readBytes(),
                readAll(in, ByteReader::readText));
    }

    private static <T> void writeAll(ByteWriter out, List<T> all, Consumer<T> write) {
        out.writeVarint(all.size());
        all.forEach(write);
    }

    static <T> List<T> readAll(ByteReader in, Function<ByteReader, T> read) {
        int count = in.readCount();
        var all = new ArrayList<T>(count);
        for (int i = 0; i < count; i++) {
            all.add(read.apply(in));
        }
        return all;
    }
}
