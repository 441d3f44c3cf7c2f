package io.althing.acceptance.transaction;

import io.althing.feature.transactions.state.TransactionOperation;
import io.althing.feature.transactions.state.TransactionReader;
import io.althing.feature.transactions.state.TransactionRequest;
import io.althing.feature.transactions.state.TransactionsModule;
import io.althing.feature.transactions.state.model.BranchCall;
import io.althing.feature.transactions.state.model.BranchSpec;
import io.althing.feature.transactions.state.model.CallOutcome;
import io.althing.feature.transactions.state.model.DueCall;
import io.althing.feature.transactions.state.model.RetryPolicy;
import io.althing.feature.transactions.state.model.TransactionKind;
import io.althing.store.Store;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import io.althing.store.engine.RocksDbDirectory;
import io.althing.store.module.StateMachineModules;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// Applies transactions to the real state machine and RocksDB, and does the upkeep of a member
/// between the log entries. There is no journal and no network: they cost the same however much is
/// stored, and so could only bring the rates of two stores closer together.
final class FinishedTransactions implements AutoCloseable {
    /// The transactions in one log entry.
    static final int GROUP = 100;

    private static final long KEEP_MILLIS = 86_400_000;
    private static final int TRANSACTIONS_PER_COMPACTION = 10_000;
    private static final RetryPolicy RETRY = new RetryPolicy(500, 60_000, 10, 0);
    private static final BranchCall CALL = new BranchCall("http://bank/account", "", 10_000);
    private static final Bytes INPUT = Bytes.utf8("{\"amount\": 30}");
    private static final List<BranchSpec> STEPS = List.of(
            new BranchSpec("withdraw", List.of(), CALL, CALL, INPUT, List.of()),
            new BranchSpec("deposit", List.of("withdraw"), CALL, CALL, INPUT, List.of()));

    private final Store store;
    private long index;
    private long compactedNext;

    /// The number of transactions so far. The cluster's time follows it, at 10,000 a second.
    long count;

    FinishedTransactions(Path directory) {
        store = Store.open(new RocksDbDirectory(directory).open(), StateMachineModules.of(TransactionsModule.MACHINE));
        apply(List.of(new Command.RaiseFeatureLevel(FeatureLevel.SECOND)));
    }

    /// Returns an id that begins with the time, as those of the SDK do.
    static String id(long number) {
        return new UUID(number / 10 << 16, number * 0x9E3779B97F4A7C15L).toString();
    }

    /// Ends a group of sagas in the cheapest way: they have no steps, and lose their details in the
    /// request that begins them. So only their outcomes reach the disk, as those of all sagas do.
    void fill() {
        var sagas = group(number -> saga(number, List.of()));
        var reduce = new TransactionOperation.RunDue(KEEP_MILLIS, 1);
        apply(Stream.of(sagas.subList(0, GROUP / 2), sagas.subList(GROUP / 2, GROUP))
                .map(half ->
                        command(Stream.concat(half.stream(), Stream.of(reduce)).toList()))
                .toList());
        finishGroup();
    }

    /// Runs a group of sagas with two steps, with the requests that clients and the coordinator
    /// send.
    void transfer() {
        apply(group(number -> saga(number, STEPS)).stream()
                .map(begin -> command(List.of(begin)))
                .toList());
        var done = new CallOutcome(CallOutcome.Kind.SUCCEEDED, "HTTP 200 OK", Bytes.EMPTY);
        for (BranchSpec step : STEPS) {
            apply(List.of(command(group(number -> new TransactionOperation.ReportCall(
                    id(number), step.name(), DueCall.Direction.FORWARD, 1, done)))));
        }
        finishGroup();
    }

    /// Sends the request that begins the first transfer.
    ModuleResponse beginFirst() {
        var result = apply(List.of(command(List.of(saga(0, STEPS))))).getFirst();
        return ((CommandResult.ModuleResult) result).response();
    }

    TransactionReader reader() {
        return new TransactionReader(store.keys(TransactionsModule.NUMBER));
    }

    long liveBytes() {
        return store.usage().of(TransactionsModule.NUMBER).liveBytes();
    }

    private static TransactionOperation saga(long number, List<BranchSpec> steps) {
        return new TransactionOperation.Begin(
                id(number), TransactionKind.SAGA, "bank", 60_000, RETRY, null, steps, true);
    }

    private List<TransactionOperation> group(LongFunction<TransactionOperation> operation) {
        return LongStream.range(count, count + GROUP).mapToObj(operation).toList();
    }

    private static Command command(List<TransactionOperation> operations) {
        return TransactionsModule.MACHINE.command(TransactionRequest.of(operations));
    }

    private void finishGroup() {
        count += GROUP;
        while (reader().runDueMillis(KEEP_MILLIS) <= nowMillis()) {
            apply(List.of(command(List.of(new TransactionOperation.RunDue(KEEP_MILLIS)))));
        }
        if (count % TRANSACTIONS_PER_COMPACTION == 0) {
            if (compactedNext > 0) {
                apply(List.of(new Command.Compact(compactedNext, TransactionsModule.NUMBER)));
            }
            compactedNext = store.revision();
        }
        while (store.maintenance().isIndexMaintenanceDue(false)) {
            store.maintenance().maintainIndex(false);
        }
        while (store.maintenance().isCompactionDue()) {
            store.maintenance().compactStep();
        }
    }

    private long nowMillis() {
        return 1_800_000_000_000L + count / 10;
    }

    private List<CommandResult> apply(List<Command> commands) {
        List<CommandResult> results = store.apply(1, ++index, nowMillis(), commands);
        store.publish();
        for (CommandResult result : results) {
            if (result instanceof CommandResult.Failed
                    || result instanceof CommandResult.ModuleResult own
                            && own.response().isRefusal()) {
                throw new IllegalStateException("after " + count + " transactions: " + result);
            }
        }
        return results;
    }

    @Override
    public void close() {
        store.close();
    }
}
