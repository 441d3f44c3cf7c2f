package io.althing.golden;

import static io.althing.store.data.Bytes.utf8;

import io.althing.feature.transactions.state.TransactionOperation;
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
import io.althing.feature.transactions.state.TransactionRequest;
import io.althing.feature.transactions.state.TransactionsModule;
import io.althing.feature.transactions.state.model.BranchCall;
import io.althing.feature.transactions.state.model.BranchSpec;
import io.althing.feature.transactions.state.model.CallOutcome;
import io.althing.feature.transactions.state.model.DueCall;
import io.althing.feature.transactions.state.model.IssuedIds;
import io.althing.feature.transactions.state.model.RetryPolicy;
import io.althing.feature.transactions.state.model.TransactionKind;
import io.althing.feature.transactions.state.model.TransactionState;
import io.althing.store.data.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Every operation and table of the feature `transactions`. No worker is connected, so the scenario
/// reports all calls.

record TransactionsScenario(Recording log) {
    private static final BranchCall CALL = new BranchCall("worker:shop", "reserve", BranchCall.TIMEOUT_MILLIS_MAX);

    void run() {
        for (int number = 1; number <= 2; number++) {
            String quick = IssuedIds.of("member:8091", log.member.clusterClock().millis(), number);
            var locked = new BranchSpec("row", List.of(), CALL, CALL, Bytes.EMPTY, List.of("order:1"));
            write(begin(quick, TransactionKind.AT, null, false), new AddBranch(quick, locked));
            write(new Decide(quick, true, ""), report(quick, "row", CallOutcome.Kind.SUCCEEDED));
        }
        write(begin("only an outcome", TransactionKind.SAGA, null, true));
        write(begin("with details", TransactionKind.SAGA, null, true));
        write(new RunDue(Recording.LONG.toMillis(), 1));

        write(
                begin("saga", TransactionKind.SAGA, null, true, branch("first"), branch("second", "first")),
                report("saga", "first", CallOutcome.Kind.SUCCEEDED),
                report("saga", "second", CallOutcome.Kind.FAILED));

        var inCommit = begin("of-a-commit", TransactionKind.SAGA, null, true, branch("first"));
        log.write(TransactionsModule.MACHINE, new TransactionRequest("ada", false, List.of(inCommit), true));

        write(begin("tcc", TransactionKind.TCC, null, false));
        write(new AddBranch("tcc", branch("stock"), true));
        write(new EnterBarrier("tcc", "stock", "try", false));
        write(new ReplaceInput("tcc", "stock", utf8("other input")));
        write(new ReportTry("tcc", "stock", true, "reserved"));
        write(new Decide("tcc", true, "paid"), report("tcc", "stock", CallOutcome.Kind.FAILED));
        write(new RetryNow("tcc", "stock"), new Resolve("tcc", "stock", "done by hand"));
        write(begin("by hand", TransactionKind.SAGA, null, true, branch("first")));
        write(new Decide("by hand", false, "stuck"), new Resolve("by hand", "first", "undone by hand", true));

        write(begin("undone", TransactionKind.TCC, null, false, branch("stock")));
        write(new EnterBarrier("undone", "stock", "try", false), new Decide("undone", false, "not paid"));
        write(new EnterBarrier("undone", "stock", "cancel", true));
        write(begin("at", TransactionKind.AT, null, false));
        write(new AddBranch("at", new BranchSpec("row", List.of(), CALL, CALL, Bytes.EMPTY, List.of("stock:1"))));
        for (String name : List.of("second", "third", "fourth", "with its own row")) {
            write(new AddBranch("at", branch(name)));
        }
        write(begin("message", TransactionKind.MESSAGE, CALL, false, branch("send")));
        write(begin("seata", TransactionKind.SEATA_SAGA, null, false, branch("machine")));
        write(new ReportSaga("seata", TransactionState.ROLLED_BACK, "out of stock"));
        write(new RunDue(Recording.LONG.toMillis()));
    }

    /// Needs the team `shop`.
    void ofATeam() {
        var begin = begin("shop-message", TransactionKind.MESSAGE, CALL, false, branch("send"));
        log.write(TransactionsModule.MACHINE.command(
                CoreScenario.ROOT, new TransactionRequest("root", false, List.of(begin))));
    }

    private void write(TransactionOperation... operations) {
        log.write(TransactionsModule.MACHINE, new TransactionRequest("ada", false, List.of(operations)));
    }

    private static Begin begin(
            String id, TransactionKind kind, @Nullable BranchCall check, boolean isSubmitted, BranchSpec... branches) {
        var retry = new RetryPolicy(RetryPolicy.DELAY_MILLIS_MAX, RetryPolicy.DELAY_MILLIS_MAX, 1, 5);
        return new Begin(id, kind, "shop", Recording.LONG.toMillis(), retry, check, List.of(branches), isSubmitted);
    }

    private static BranchSpec branch(String name, String... after) {
        return new BranchSpec(name, List.of(after), CALL, CALL, utf8("input"), List.of());
    }

    private static ReportCall report(String id, String branch, CallOutcome.Kind kind) {
        return new ReportCall(
                id, branch, DueCall.Direction.FORWARD, 1, new CallOutcome(kind, "answer", utf8("result")));
    }
}
