package io.althing.feature.transactions.state;

import io.althing.feature.transactions.state.TransactionOperation.AddBranch;
import io.althing.feature.transactions.state.TransactionOperation.Begin;
import io.althing.feature.transactions.state.TransactionOperation.Decide;
import io.althing.feature.transactions.state.TransactionOperation.EnterBarrier;
import io.althing.feature.transactions.state.TransactionOperation.ReplaceInput;
import io.althing.feature.transactions.state.TransactionOperation.ReportCall;
import io.althing.feature.transactions.state.TransactionOperation.ReportSaga;
import io.althing.feature.transactions.state.TransactionOperation.ReportTry;
import io.althing.feature.transactions.state.TransactionOperation.Resolve;
import io.althing.feature.transactions.state.TransactionOperation.RetryNow;
import io.althing.feature.transactions.state.TransactionOperation.RunDue;
import io.althing.feature.transactions.state.model.CallOutcome;
import io.althing.feature.transactions.state.model.DueCall;
import io.althing.feature.transactions.state.model.TransactionState;
import io.althing.store.command.Command;
import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.data.Flags;
import java.util.List;

/// Requests as bytes in the log. The format is on disk: numbers are never reused, a changed set of
/// fields gets a new number, and an unknown one is an error.
final class TransactionCodec {
    private static final int BEGIN = 1;
    private static final int ADD_BRANCH = 2;
    private static final int REPORT_TRY = 3;
    private static final int DECIDE = 4;
    private static final int REPORT_CALL = 5;
    private static final int RUN_DUE = 6;
    private static final int RETRY_NOW = 7;
    private static final int RESOLVE = 8;
    private static final int ENTER_BARRIER = 9;
    private static final int REPLACE_INPUT = 10;
    private static final int ADD_REPORTED_BRANCH = 11;
    private static final int REPORT_SAGA = 12;

    private static final DueCall.Direction[] DIRECTIONS = DueCall.Direction.values();
    private static final TransactionState[] STATES = TransactionState.values();
    private static final CallOutcome.Kind[] OUTCOMES = CallOutcome.Kind.values();

    private TransactionCodec() {}

    static Command.ModuleRequest command(TransactionRequest request) {
        var out = new ByteWriter(256).writeText(request.user()).writeVarint(request.nowMillis());
        out.writeVarint(request.operations().size());
        request.operations().forEach(operation -> write(out, operation));
        // What ends transactions is possible while there is no space for new ones.
        boolean takesSpace = request.operations().stream()
                .anyMatch(each -> each instanceof Begin || each instanceof AddBranch || each instanceof ReplaceInput);
        return new Command.ModuleRequest(
                TransactionsModule.NUMBER, List.of(), takesSpace, Bytes.wrap(out.toByteArray()));
    }

    private static void write(ByteWriter out, TransactionOperation operation) {
        switch (operation) {
            case Begin begin -> write(out, begin);
            case AddBranch(var id, var spec, var isReported) ->
                RecordCodec.write(
                        out.writeByte(isReported ? ADD_REPORTED_BRANCH : ADD_BRANCH)
                                .writeText(id),
                        spec);
            case ReportTry(var id, var branch, var isDone, var answer) ->
                out.writeByte(REPORT_TRY)
                        .writeText(id)
                        .writeText(branch)
                        .writeByte(Flags.of(isDone))
                        .writeText(answer);
            case ReplaceInput(var id, var branch, var input) ->
                out.writeByte(REPLACE_INPUT).writeText(id).writeText(branch).writeBytes(input);
            case Decide(var id, var isCommit, var reason) ->
                out.writeByte(DECIDE)
                        .writeText(id)
                        .writeByte(Flags.of(isCommit))
                        .writeText(reason);
            case ReportCall(var id, var branch, var direction, var attempt, var outcome) ->
                out.writeByte(REPORT_CALL)
                        .writeText(id)
                        .writeText(branch)
                        .writeByte(direction.ordinal())
                        .writeVarint(attempt)
                        .writeByte(outcome.kind().ordinal())
                        .writeText(outcome.answer())
                        .writeBytes(outcome.result());
            case ReportSaga(var id, var state, var reason) ->
                out.writeByte(REPORT_SAGA)
                        .writeText(id)
                        .writeByte(state.ordinal())
                        .writeText(reason);
            case RunDue(var deleteBeforeMillis) -> out.writeByte(RUN_DUE).writeVarint(deleteBeforeMillis);
            case RetryNow(var id, var branch) ->
                out.writeByte(RETRY_NOW).writeText(id).writeText(branch);
            case Resolve(var id, var branch, var reason) ->
                out.writeByte(RESOLVE).writeText(id).writeText(branch).writeText(reason);
            case EnterBarrier(var id, var branch, var action, var isUndo) ->
                out.writeByte(ENTER_BARRIER)
                        .writeText(id)
                        .writeText(branch)
                        .writeText(action)
                        .writeByte(Flags.of(isUndo));
        }
    }

    private static void write(ByteWriter out, Begin begin) {
        out.writeByte(BEGIN)
                .writeText(begin.transaction())
                .writeByte(begin.kind().ordinal())
                .writeText(begin.application())
                .writeVarint(begin.timeoutMillis());
        RecordCodec.writeCall(RecordCodec.write(out, begin.retry()), begin.check())
                .writeVarint(begin.branches().size());
        begin.branches().forEach(branch -> RecordCodec.write(out, branch));
        out.writeByte(Flags.of(begin.isSubmitted()));
    }

    static TransactionRequest decode(Command.ModuleRequest moduleRequest) {
        var in = new ByteReader(moduleRequest.request().array());
        String user = in.readText();
        long nowMillis = in.readVarint();
        var operations = RecordCodec.readAll(in, TransactionCodec::readOperation);
        in.requireEnd();
        return new TransactionRequest(user, nowMillis, operations);
    }

    private static TransactionOperation readOperation(ByteReader in) {
        int number = in.readByte();
        return switch (number) {
            case BEGIN ->
                new Begin(
                        in.readText(),
                        RecordCodec.readKind(in),
                        in.readText(),
                        in.readVarint(),
                        RecordCodec.readRetry(in),
                        RecordCodec.readCall(in),
                        RecordCodec.readAll(in, RecordCodec::readSpec),
                        readFlag(in));
            case ADD_BRANCH, ADD_REPORTED_BRANCH ->
                new AddBranch(in.readText(), RecordCodec.readSpec(in), number == ADD_REPORTED_BRANCH);
            case REPORT_TRY -> new ReportTry(in.readText(), in.readText(), readFlag(in), in.readText());
            case REPLACE_INPUT -> new ReplaceInput(in.readText(), in.readText(), in.readBytes());
            case DECIDE -> new Decide(in.readText(), readFlag(in), in.readText());
            case REPORT_CALL ->
                new ReportCall(
                        in.readText(),
                        in.readText(),
                        Flags.readEnum(DIRECTIONS, in),
                        (int) in.readVarint(),
                        new CallOutcome(Flags.readEnum(OUTCOMES, in), in.readText(), in.readBytes()));
            case REPORT_SAGA -> new ReportSaga(in.readText(), Flags.readEnum(STATES, in), in.readText());
            case RUN_DUE -> new RunDue(in.readVarint());
            case RETRY_NOW -> new RetryNow(in.readText(), in.readText());
            case RESOLVE -> new Resolve(in.readText(), in.readText(), in.readText());
            case ENTER_BARRIER -> new EnterBarrier(in.readText(), in.readText(), in.readText(), readFlag(in));
            default -> throw new IllegalArgumentException("unknown operation of transactions: " + number);
        };
    }

    private static boolean readFlag(ByteReader in) {
        return Flags.has(Flags.read(in, 1), 0);
    }
}
